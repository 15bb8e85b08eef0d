// The qemu driver runs a virtual machine from a disk image.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/drivers/driver.hpp"

namespace core::drivers::qemu {

struct TaskConfig {
  std::optional<std::string> image_path;
  std::string emulator;
  std::string machine_type;
  std::string drive_interface;
  std::string accelerator;
  bool graceful_shutdown = false;
  bool guest_agent = false;
  std::vector<std::string> args;
  std::map<std::string, std::int32_t> port_map;  // maps port labels to guest ports
};
BOOST_DESCRIBE_STRUCT(TaskConfig, (),
                      (image_path, emulator, machine_type, drive_interface, accelerator, graceful_shutdown, guest_agent,
                       args, port_map))

struct PluginConfig {
  std::vector<std::string> image_paths;
  std::vector<std::string> args_allowlist;
  std::vector<std::string> emulators_allowlist;
};
BOOST_DESCRIBE_STRUCT(PluginConfig, (), (image_paths, args_allowlist, emulators_allowlist))

std::unique_ptr<Driver> make(const Setup& setup);

}  // namespace core::drivers::qemu
