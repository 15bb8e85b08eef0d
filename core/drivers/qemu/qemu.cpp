#include "core/drivers/qemu/qemu.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/drivers/config.hpp"
#include "core/drivers/process_driver.hpp"

namespace core::drivers::qemu {
namespace {

constexpr const char* probe = "qemu";
// Prints the emulator paths in the first PATH directory that has any, followed by the last emulator's version.
constexpr const char* find_emulators =
    R"(IFS=:; for folder in $PATH; do for file in "$folder"/qemu-system-*; do )"
    R"([ -x "$file" ] && echo "$file" && found=$file; done; [ -n "$found" ] && break; done; "$found" --version)";
constexpr std::string_view program_prefix = "qemu-system-";
constexpr std::string_view monitor_socket = "qm.sock";
constexpr std::string_view agent_socket = "qa.sock";
constexpr std::size_t max_socket_path = 107;  // limit from unix(7), excluding the terminating NUL
constexpr std::array<std::string_view, 8> drive_interfaces{"ide",    "scsi",   "sd",     "mtd",
                                                           "floppy", "pflash", "virtio", "none"};

std::unexpected<Refused> refuse(std::string why) {
  return std::unexpected(Refused{.error = std::move(why), .invalid = true});
}

// Escapes a QEMU option value by doubling its commas.
std::string option_text(std::string_view text) {
  std::string out;
  for (const char byte : text) out.append(byte == ',' ? 2 : 1, byte);
  return out;
}

// Splits an absolute path into components, resolving "." and "..".
std::vector<std::string_view> parts_of(std::string_view path) {
  std::vector<std::string_view> parts;
  while (!path.empty()) {
    const auto end = std::min(path.find('/'), path.size());
    const auto part = path.substr(0, end);
    path.remove_prefix(std::min(end + 1, path.size()));
    if (part == ".." && !parts.empty()) parts.pop_back();
    if (!part.empty() && part != "." && part != "..") parts.push_back(part);
  }
  return parts;
}

bool lies_in(std::string_view path, std::string_view folder) {
  const auto parts = parts_of(path);
  const auto above = parts_of(folder);
  return parts.size() >= above.size() && std::equal(above.begin(), above.end(), parts.begin());
}

std::optional<std::int32_t> host_port(const TaskOrder& order, const std::string& label) {
  const auto& resources = order.alloc.allocated_resources;
  if (const auto task = resources.tasks.find(order.task.name); task != resources.tasks.end())
    for (const auto& network : task->second.networks)
      for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
        for (const auto& port : *ports)
          if (port.label == label) return port.value;
  for (const auto& port : resources.shared.ports)
    if (port.label == label) return port.value;
  return std::nullopt;
}

class Qemu final : public ProcessDriver {
 public:
  explicit Qemu(const Setup& setup) {
    auto plugin = read_config<PluginConfig>(setup.plugin);
    if (plugin)
      plugin_ = std::move(*plugin);
    else
      trouble_ = std::move(plugin.error());
  }
  std::vector<world::Probe> probes() const override { return {{probe, {"/bin/sh", "-c", find_emulators}}}; }

  // A VM with a monitor socket is shut down gracefully. Without one, the signal terminates QEMU without shutting down
  // the guest.
  void signal(Now, const world::TaskKey& key, const std::string& signal, Out& out) override {
    out.world.emplace_back(world::SignalTask{key, signal, std::string(monitor_socket), "system_powerdown\n"});
  }

 private:
  Found judge(const world::HostFingerprinted& host) override;
  std::expected<void, Refused> prepare(const TaskOrder& order, world::StartTask& start) override;
  std::expected<void, Refused> check_image(const TaskOrder& order, const std::string& image) const;
  std::expected<void, Refused> check_args(const std::vector<std::string>& args) const;
  static std::expected<void, Refused> add_sockets(const TaskConfig& config, const std::string& task_dir,
                                                  std::vector<std::string>& args);
  static std::expected<void, Refused> add_network(const TaskConfig& config, const TaskOrder& order,
                                                  std::vector<std::string>& args);

  PluginConfig plugin_;
  std::string trouble_;                           // the plugin configuration error, if any
  std::map<std::string, std::string> emulators_;  // maps an architecture, such as "x86_64", to its emulator's path
};

Found Qemu::judge(const world::HostFingerprinted& host) {
  const auto said = host.probes.find(probe);
  if (said == host.probes.end() || !said->second.error.empty()) return {.driver = "qemu"};
  std::string_view text = said->second.output;
  std::string version;
  while (!text.empty()) {
    const auto end = std::min(text.find('\n'), text.size());
    const auto line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    const auto name = line.substr(line.rfind('/') + 1);
    if (line.starts_with('/') && name.starts_with(program_prefix)) {
      const auto& allowed = plugin_.emulators_allowlist;
      const std::string emulator(name.substr(program_prefix.size()));
      if (allowed.empty() || std::ranges::find(allowed, emulator) != allowed.end()) emulators_.emplace(emulator, line);
    } else if (const auto at = line.find("version "); at != std::string_view::npos && version.empty()) {
      const auto number = line.substr(at + 8);
      version = number.substr(0, number.find_first_not_of("0123456789."));
    }
  }
  if (emulators_.empty()) return {.driver = "qemu"};
  if (version.empty())
    return {.driver = "qemu",
            .health_description = fmt::format("Failed to parse qemu version from {}", said->second.output)};
  if (!trouble_.empty()) return {.driver = "qemu", .detected = true, .health_description = trouble_};
  std::vector<std::string> names;
  for (const auto& [name, program] : emulators_) names.push_back(name);
  return {.driver = "qemu",
          .detected = true,
          .healthy = true,
          .health_description = "Healthy",
          .attributes = {{"driver.qemu", "1"},
                         {"driver.qemu.version", version},
                         {"driver.qemu.emulators", fmt::format("{}", fmt::join(names, ","))}}};
}

std::expected<void, Refused> Qemu::check_image(const TaskOrder& order, const std::string& image) const {
  if (image.empty()) return refuse("image_path must be set");
  const auto path = image.front() == '/' ? image : fmt::format("{}/{}/{}", order.alloc_dir, order.task.name, image);
  if (lies_in(path, order.alloc_dir)) return {};
  if (std::ranges::any_of(plugin_.image_paths, [&](const std::string& folder) { return lies_in(path, folder); }))
    return {};
  return refuse("image_path is not in the allowed paths");
}

std::expected<void, Refused> Qemu::check_args(const std::vector<std::string>& args) const {
  const auto& allowed = plugin_.args_allowlist;
  for (const auto& arg : args) {
    const auto first = arg.find_first_not_of(" \t\r\n");
    const bool is_option = first != std::string::npos && arg[first] == '-';
    if (!allowed.empty() && is_option && std::ranges::find(allowed, arg) == allowed.end())
      return refuse(fmt::format("\"{}\" is not in args_allowlist", arg));
  }
  return {};
}

std::expected<void, Refused> Qemu::add_sockets(const TaskConfig& config, const std::string& task_dir,
                                               std::vector<std::string>& args) {
  const auto path_of = [&](std::string_view name) { return fmt::format("{}/{}", task_dir, name); };
  if ((config.graceful_shutdown || config.guest_agent) && path_of(monitor_socket).size() > max_socket_path)
    return refuse(
        fmt::format("socket path {} is longer than the maximum length allowed ({}), try to reduce the task "
                    "name or Nomad's data_dir if possible.",
                    path_of(config.graceful_shutdown ? monitor_socket : agent_socket), max_socket_path));
  if (config.graceful_shutdown)
    args.insert(args.end(),
                {"-monitor", fmt::format("unix:{},server=on,wait=off", option_text(path_of(monitor_socket)))});
  if (config.guest_agent)
    args.insert(
        args.end(),
        {"-chardev", fmt::format("socket,path={},server=on,wait=off,id=qga0", option_text(path_of(agent_socket))),
         "-device", "virtio-serial", "-device", "virtserialport,chardev=qga0,name=org.qemu.guest_agent.0"});
  return {};
}

std::expected<void, Refused> Qemu::add_network(const TaskConfig& config, const TaskOrder& order,
                                               std::vector<std::string>& args) {
  std::string options;
  if (!order.dns.servers.empty()) options += ",dns=" + option_text(order.dns.servers.front());
  for (const auto& search : order.dns.searches) options += ",dnssearch=" + option_text(search);
  for (const auto& [label, guest] : config.port_map) {
    const auto host = host_port(order, label);
    if (!host) return refuse(fmt::format("Unknown port label \"{}\"", label));
    for (const char* protocol : {"udp", "tcp"}) options += fmt::format(",hostfwd={}::{}-:{}", protocol, *host, guest);
  }
  if (!options.empty())
    args.insert(args.end(), {"-netdev", "user,id=user.0" + options, "-device", "virtio-net,netdev=user.0"});
  return {};
}

std::expected<void, Refused> Qemu::prepare(const TaskOrder& order, world::StartTask& start) {
  auto config = read_config<TaskConfig>(order.config);
  if (!config) return refuse(std::move(config.error()));
  if (!config->image_path) return refuse(missing_argument("image_path"));
  if (auto checked = check_args(config->args); !checked) return checked;
  if (auto checked = check_image(order, *config->image_path); !checked) return checked;

  std::string emulator = config->emulator.empty() ? "x86_64" : config->emulator;
  if (emulator.starts_with(program_prefix)) emulator.erase(0, program_prefix.size());
  const auto& allowed = plugin_.emulators_allowlist;
  if (!allowed.empty() && std::ranges::find(allowed, emulator) == allowed.end())
    return refuse(fmt::format("'{}' is not an allowed emulator", emulator));
  const auto program = emulators_.find(emulator);
  if (program == emulators_.end())
    return refuse(
        fmt::format("failed to resolve path to \"{0}{1}\" executable: exec: \"{0}{1}\": executable file not "
                    "found in $PATH",
                    program_prefix, emulator));
  const auto memory_mb = order.limits.memory_mb;
  if (memory_mb < 128 || memory_mb > 4'000'000) return refuse("QEMU memory assignment out of bounds");
  const std::string drive = config->drive_interface.empty() ? "ide" : config->drive_interface;
  if (std::ranges::find(drive_interfaces, drive) == drive_interfaces.end())
    return refuse("Unsupported drive_interface");
  const std::string accelerator = config->accelerator.empty() ? "tcg" : config->accelerator;

  start.command = program->second;
  start.args = {"-machine",
                fmt::format("type={},accel={}", option_text(config->machine_type.empty() ? "pc" : config->machine_type),
                            option_text(accelerator)),
                "-name",
                option_text(std::string_view(*config->image_path).substr(config->image_path->rfind('/') + 1)),
                "-m",
                fmt::format("{}M", memory_mb),
                "-drive",
                fmt::format("file={},if={},id=image0", option_text(*config->image_path), drive),
                "-nographic"};
  const std::string task_dir = order.alloc_dir + '/' + order.task.name;
  if (auto added = add_sockets(*config, task_dir, start.args); !added) return added;
  start.args.insert(start.args.end(), config->args.begin(), config->args.end());
  if (auto added = add_network(*config, order, start.args); !added) return added;
  if (accelerator == "kvm") start.args.push_back("-enable-kvm");
  return {};
}

}  // namespace

std::unique_ptr<Driver> make(const Setup& setup) { return std::make_unique<Qemu>(setup); }

}  // namespace core::drivers::qemu
