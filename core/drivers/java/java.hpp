// The java driver runs a class or JAR file with the host's Java, isolated in the same way as exec tasks.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/drivers/driver.hpp"

namespace core::drivers::java {

struct TaskConfig {
  std::string class_;  // written as `class` in a job file
  std::string class_path;
  std::string jar_path;
  std::vector<std::string> jvm_options;
  std::vector<std::string> args;
  std::string pid_mode;
  std::string ipc_mode;
  std::vector<std::string> cap_add;
  std::vector<std::string> cap_drop;
  std::string work_dir;
};
BOOST_DESCRIBE_STRUCT(TaskConfig, (),
                      (class_, class_path, jar_path, jvm_options, args, pid_mode, ipc_mode, cap_add, cap_drop,
                       work_dir))

struct PluginConfig {
  std::string default_pid_mode = "private";
  std::string default_ipc_mode = "private";
  std::optional<std::vector<std::string>> allow_caps;
};
BOOST_DESCRIBE_STRUCT(PluginConfig, (), (default_pid_mode, default_ipc_mode, allow_caps))

/// The parsed output of `java -version`.
struct Version {
  std::string version;  // such as "17.0.15"
  std::string runtime;
  std::string vm;
};
Version parse_version(std::string_view output);

std::unique_ptr<Driver> make(const Setup& setup);

}  // namespace core::drivers::java
