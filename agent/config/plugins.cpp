#include "agent/config/plugins.hpp"

#include <unistd.h>

#include <filesystem>
#include <set>
#include <system_error>

#include <fmt/format.h>

#include "agent/config/sift.hpp"
#include "core/drivers/driver.hpp"

namespace agent::config {
namespace {

// Programs are never run from a directory that the operator has not chosen, so this is empty with -dev alone.
std::string plugin_directory(const AgentConfig& config) {
  if (!config.plugin_dir.empty()) return config.plugin_dir;
  return config.data_dir.empty() ? "" : config.data_dir + "/plugins";
}

bool names_program(const std::string& label, const PluginConfig& block) {
  return block.external || core::drivers::find_row_of_plugin(label) == nullptr;
}

bool is_file_name(const std::string& label) {
  return !label.empty() && label != "." && label != ".." && !label.contains('/') && !label.contains('\0');
}

bool is_program(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::is_regular_file(path, error) && ::access(path.c_str(), X_OK) == 0;
}

std::string place_of_plugin(const std::string& label, const std::map<std::string, std::string>& places) {
  const auto found = places.find("plugin " + label);
  return found == places.end() ? "" : found->second;
}

std::set<std::string> programs_in(const std::string& directory) {
  std::set<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator at(directory, error), end; !error && at != end; at.increment(error))
    if (is_program(at->path())) names.insert(at->path().filename().string());
  return names;
}

// Returns the rest of a sentence about the block, or "" if its program can be started.
std::string obstacle_of(const std::string& label, const std::string& directory, const std::set<std::string>& programs) {
  if (!is_file_name(label)) return "has no effect: its label must be the name of a file in plugin_dir";
  std::vector<std::string> known(programs.begin(), programs.end());
  for (const core::drivers::Row& row : core::drivers::rows())
    known.emplace_back(row.plugin_name.empty() ? row.name : row.plugin_name);
  std::erase(known, label);
  if (directory.empty()) return "has no effect: plugin_dir is not set" + did_you_mean(label, known);
  const std::string path = directory + '/' + label;
  if (is_program(path)) return "";
  if (std::error_code error; std::filesystem::exists(path, error) || error)
    return fmt::format("cannot start: {} is not an executable file", path);
  return fmt::format("cannot start: {} does not exist{}", path, did_you_mean(label, known));
}

}  // namespace

core::plugins::Settings plugin_settings(const AgentConfig& config, const std::string& alloc_dir) {
  core::plugins::Settings out{.alloc_mounts_dir = config.client.alloc_mounts_dir,
                              .dynamic_user_min = config.client.users.dynamic_user_min,
                              .dynamic_user_max = config.client.users.dynamic_user_max};
  if (out.alloc_mounts_dir.empty()) {
    // As in Nomad it is beside the data directory, which tasks' users may not be able to enter.
    std::string beside = config.data_dir.empty() ? alloc_dir : config.data_dir;
    beside.erase(beside.find_last_not_of('/') + 1);
    out.alloc_mounts_dir = beside.substr(0, beside.rfind('/')) + "/alloc_mounts";
  }
  const std::string directory = plugin_directory(config);
  for (const auto& [label, block] : config.plugin)
    if (!directory.empty() && names_program(label, block) && is_file_name(label))
      out.programs.push_back({label, fmt::format("{}/{}", directory, label), block.args, block.config});
  return out;
}

void add_places(core::plugins::Settings& settings, const std::map<std::string, std::string>& places) {
  for (core::plugins::Program& program : settings.programs) program.place = place_of_plugin(program.label, places);
}

std::vector<std::string> plugin_warnings(const AgentConfig& config, const std::map<std::string, std::string>& places) {
  std::vector<std::string> out;
  if (!config.client.enabled) return out;
  const std::string directory = plugin_directory(config);
  const std::set<std::string> programs = programs_in(directory);
  const auto warn = [&](const std::string& label, const std::string& text) {
    const std::string place = place_of_plugin(label, places);
    out.push_back(fmt::format("WARNING: {}plugin \"{}\" {}", place.empty() ? "" : place + ": ", label, text));
  };
  for (const auto& [label, block] : config.plugin) {
    if (names_program(label, block)) {
      if (const std::string obstacle = obstacle_of(label, directory, programs); !obstacle.empty())
        warn(label, obstacle);
    } else if (!block.args.empty()) {
      warn(label, "configures a built-in driver, so its args have no effect");
    }
  }
  for (const std::string& name : programs)
    if (!config.plugin.contains(name))
      out.push_back(fmt::format("WARNING: {}/{} is not started: the configuration has no plugin \"{}\" block",
                                directory, name, name));
  return out;
}

}  // namespace agent::config
