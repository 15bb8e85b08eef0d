// External plugins: what the operator configures, and what a running plugin says that it is.
//
//   supervisor.hpp   starts one plugin, configures it, and restarts it when it fails
//   channel.hpp      calls a running plugin; drivers and devices each own one
//   schema.hpp       checks a configuration against the plugin's schema and encodes it
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/json/value.hpp>

#include "core/world/plugin.hpp"

namespace core::plugins {

/// One `plugin` block that names a program.
struct Program {
  std::string label;  // of the block, which is the file's name
  std::string path;
  std::vector<std::string> args{};
  boost::json::value config{};              // null if the block has none
  std::string place{};                      // of the block, for messages: "agent.hcl:12:1"
  std::vector<std::string> name_servers{};  // see world::StartPlugin
};
BOOST_DESCRIBE_STRUCT(Program, (), (label, path, args, config, place, name_servers))

struct Settings {
  std::vector<Program> programs{};
  std::string alloc_mounts_dir{};          // for drivers that show a task only its own directories
  std::int32_t dynamic_user_min = 80'000;  // the user IDs for drivers that give each task its own
  std::int32_t dynamic_user_max = 89'999;
};
BOOST_DESCRIBE_STRUCT(Settings, (), (programs, alloc_mounts_dir, dynamic_user_min, dynamic_user_max))

enum class Kind : std::uint8_t { driver, device };

/// A running plugin. Only `id` and `version` can differ after a restart.
struct Plugin {
  world::PluginId id;  // of this process
  std::string label;
  std::string name;  // what jobs call the driver
  std::string version;
  Kind kind = Kind::driver;
};

}  // namespace core::plugins
