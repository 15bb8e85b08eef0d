#include "core/drivers/podman/spec.hpp"
#include "core/base/text.hpp"
#include "core/world/signals.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

namespace core::drivers::podman {
namespace {

namespace json = boost::json;

std::string add_program(Spec& spec) {
  const TaskConfig& config = spec.config;
  Words entrypoint;
  if (const json::array* const words = config.entrypoint.if_array()) {
    for (const json::value& word : *words) {
      if (word.is_structured() || word.is_null()) return "entrypoint must be a list of strings";
      entrypoint.push_back(word.is_string() ? std::string(word.get_string()) : json::serialize(word));
    }
  } else if (config.entrypoint.is_string()) {
    entrypoint.emplace_back(config.entrypoint.get_string());
  } else if (!config.entrypoint.is_null()) {
    return "entrypoint must be a list of strings";
  }
  if (!entrypoint.empty()) spec.body["entrypoint"] = engine::as_list(entrypoint);
  Words command = config.args;
  if (!config.command.empty()) command.insert(command.begin(), config.command);
  spec.body["command"] = engine::as_list(command);
  spec.body["env"] = engine::as_object(engine::environment_of(spec.order, config.port_map));
  spec.body["user"] = spec.order.task.user;
  spec.body["work_dir"] = config.working_dir;
  spec.body["terminal"] = config.tty;
  // Podman passes the stop signal and timeout to systemd, which stops the container when the machine shuts down.
  if (const auto signal = world::signal_number(spec.order.stop.signal)) spec.body["stop_signal"] = *signal;
  spec.body["stop_timeout"] = engine::stop_seconds(spec.order);
  spec.body["init"] = config.init;
  spec.body["init_path"] = config.init_path;
  json::object labels = engine::labels_of(spec.order, config.labels, spec.plugin.extra_labels);
  labels[engine::driver_label] = "podman";
  spec.body["labels"] = std::move(labels);
  return "";
}

// As with Docker, the task's log files are copied from the engine's container logs.
std::string add_logging(Spec& spec) {
  constexpr std::uint64_t min_log_bytes = std::uint64_t{100} << 20;
  const Logging& own = spec.config.logging;
  const Logging& logging = own.driver.empty() && own.options.empty() ? spec.plugin.logging : own;
  const LogLimits& limits = spec.order.logs;
  json::object log{{"options", engine::as_object(logging.options)}};
  if (logging.driver == "journald") {
    log["driver"] = "journald";
  } else if (!logging.driver.empty() && logging.driver != "nomad") {
    return fmt::format("invalid logging driver \"{}\": use \"nomad\" or \"journald\"", logging.driver);
  } else if (!spec.plugin.disable_log_collection) {
    log["driver"] = limits.disabled ? "none" : "k8s-file";
    // Podman does not rotate logs. At this size it truncates the file, and unread output is lost.
    log["size"] = std::max<std::uint64_t>(limits.max_files * limits.max_file_bytes, min_log_bytes);
    // Remove the `tag` option. conmon accepts it only for journald, and otherwise fails without an error message.
    log["options"].get_object().erase("tag");
  }
  spec.body["log_configuration"] = std::move(log);
  return "";
}

std::string add_mounts(Spec& spec) {
  const TaskConfig& config = spec.config;
  engine::HostPaths paths(spec.order, allows_host_paths(spec.plugin), spec.creation.paths);
  json::array mounts;
  const auto add = [&](std::string_view type, engine::Bind bind, const std::string& label) {
    bind.add_selinux_label(label);
    mounts.push_back(json::object{{"type", type},
                                  {"source", bind.source},
                                  {"destination", bind.target},
                                  {"options", engine::as_list(split(bind.options, ','))}});
  };
  // Do not relabel the mounts of a privileged container. SELinux does not confine it, and it may mount host directories
  // that must keep their labels.
  const std::string label = config.privileged ? "" : spec.plugin.volumes.selinuxlabel;
  for (const engine::Bind& bind : paths.task_binds()) add("bind", bind, label);
  for (const std::string& written : config.volumes) {
    auto bind = engine::Bind::parse(written);
    if (!bind) return fmt::format("invalid volume \"{}\": not <src>:<destination> format", written);
    bind->source = paths.resolve(bind->source);
    if (!paths.allow(bind->source, written))
      return fmt::format("{}; cannot mount host path: \"{}\"",
                         spec.plugin.volumes.enabled ? why_unprivileged(spec.plugin) : "volumes are not enabled",
                         written);
    add("bind", *bind, "");
  }
  for (const world::TaskMount& mount : spec.order.mounts) {
    if (engine::is_name_file(mount) && engine::binds_to(config.volumes, mount.target)) continue;
    paths.guard_own(mount.source);
    // A group's tasks share the generated hosts and resolv.conf files, so these files always get the shared SELinux
    // label "z". Podman also labels the files that it generates.
    const bool is_shared = engine::is_name_file(mount) && paths.in_allocation(mount.source);
    add("bind", engine::bind_of(spec.order, mount, !config.privileged), is_shared ? "z" : label);
  }
  for (const std::string& written : config.tmpfs) {
    const std::size_t colon = std::min(written.find(':'), written.size());
    add("tmpfs", {"tmpfs", written.substr(0, colon), written.substr(std::min(colon + 1, written.size()))}, "");
  }
  spec.body["mounts"] = std::move(mounts);
  json::array devices;
  for (const std::string& device : config.devices) devices.push_back(json::object{{"path", device}});
  // The operator has installed the device plugin, so `allow_privileged` does not restrict its devices.
  for (const world::TaskDevice& device : spec.order.devices) {
    if (device.source.contains(':') || device.target.contains(':'))
      return fmt::format(R"(Podman cannot use a device with a colon in its path: "{}" at "{}")", device.source,
                         device.target);
    devices.push_back(
        json::object{{"path", fmt::format("{}:{}:{}", device.source, device.target, device.permissions)}});
  }
  spec.body["devices"] = std::move(devices);
  spec.body["read_only_filesystem"] = config.readonly_rootfs;
  return "";
}

// Parses a size such as "512m". Returns 0 for "".
std::expected<std::int64_t, std::string> bytes_of(std::string_view key, const std::string& written) {
  if (written.empty()) return 0;
  const char* const last = &written.back();
  const std::size_t unit =
      std::string_view("bkmg").find(static_cast<char>(std::tolower(static_cast<unsigned char>(*last))));
  std::int32_t number = 0;
  const auto read = std::from_chars(written.data(), last, number);
  if (unit == std::string_view::npos || read.ec != std::errc{} || read.ptr != last)
    return std::unexpected(
        fmt::format("invalid {} \"{}\": expected an integer followed by b, k, m or g", key, written));
  return number * (std::int64_t{1} << (10 * unit));
}

std::expected<json::object, std::string> memory_limits(const Spec& spec) {
  constexpr std::int64_t megabyte = std::int64_t{1024} * 1024;
  const world::TaskLimits& limits = spec.order.limits;
  const auto reservation = bytes_of("memory_reservation", spec.config.memory_reservation);
  if (!reservation) return std::unexpected(reservation.error());
  const auto swap = bytes_of("memory_swap", spec.config.memory_swap);
  if (!swap) return std::unexpected(swap.error());
  const std::int64_t memory = limits.memory_mb * megabyte;
  json::object out;
  if (limits.memory_max_mb == 0) {
    out["limit"] = memory;
    if (*reservation > 0) out["reservation"] = *reservation;
  } else {
    if (limits.memory_max_mb > 0) out["limit"] = limits.memory_max_mb * megabyte;
    out["reservation"] = *reservation > 0 ? std::min(*reservation, memory) : memory;
  }
  if (*swap != 0) out["swap"] = *swap;
  if (spec.config.memory_swappiness < 0 || spec.config.memory_swappiness > 100)
    return std::unexpected("memory_swappiness must be between 0 and 100");
  if (!spec.service.cgroup_v2) out["swappiness"] = spec.config.memory_swappiness;
  return out;
}

std::expected<json::object, std::string> cpu_limits(const Spec& spec) {
  constexpr std::int64_t shortest = 1000;  // the kernel's minimum and maximum CFS period, in microseconds
  constexpr std::int64_t longest = 1'000'000;
  json::object out{{"cpus", engine::cores_of(spec.order.limits)}};
  // Skip CPU shares for rootless containers, because unprivileged users usually cannot set them.
  if (!spec.service.rootless) out["shares"] = engine::cpu_shares(spec.order, spec.host);
  if (!spec.config.cpu_hard_limit) return out;
  const std::int64_t written = spec.config.cpu_cfs_period;
  if (written < 0 || written > longest)
    return std::unexpected(
        fmt::format("invalid value for cpu_cfs_period: {} is not between 0 and {} microseconds", written, longest));
  const std::int64_t period = written == 0 ? TaskConfig{}.cpu_cfs_period : std::max(written, shortest);
  out["period"] = period;
  out["quota"] = std::max(engine::cpu_quota(spec.order, spec.host, period), shortest);
  return out;
}

std::string add_limits(Spec& spec) {
  const TaskConfig& config = spec.config;
  const auto memory = memory_limits(spec);
  if (!memory) return memory.error();
  const auto cpu = cpu_limits(spec);
  if (!cpu) return cpu.error();
  json::object limits{{"memory", *memory}, {"cpu", *cpu}};
  if (config.pids_limit > 0) limits["pids"] = json::object{{"limit", config.pids_limit}};
  spec.body["resource_limits"] = std::move(limits);
  if (spec.service.cgroup_v2 && spec.service.systemd_cgroups) spec.body["cgroup_parent"] = "nomad.slice";
  if (config.oom_score_adj != 0) spec.body["oom_score_adj"] = config.oom_score_adj;
  const auto shm = bytes_of("shm_size", config.shm_size);
  if (!shm) return shm.error();
  if (*shm != 0) spec.body["shm_size"] = *shm;
  json::array ulimits;
  for (const auto& [name, written] : config.ulimit) {
    const auto limit = engine::parse_ulimit(name, written);
    if (!limit) return limit.error();
    // The cast turns -1 into the maximum unsigned value, which means unlimited.
    ulimits.push_back(json::object{{"type", name},
                                   {"soft", static_cast<std::uint64_t>(limit->soft)},
                                   {"hard", static_cast<std::uint64_t>(limit->hard)}});
  }
  spec.body["r_limits"] = std::move(ulimits);
  return "";
}

}  // namespace

Words split(std::string_view text, char separator) { return base::split<std::string>(text, {&separator, 1}); }

std::expected<engine::Creation, std::string> make_spec(const TaskOrder& order, const TaskConfig& config,
                                                       const PluginConfig& plugin, const engine::HostFacts& host,
                                                       const ServiceFacts& service) {
  engine::Creation creation;
  creation.rootless = service.rootless;
  Spec spec{order, config, plugin, host, service, creation, creation.body};
  for (const auto& add : {check_privileges, add_program, add_logging, add_mounts, add_limits, add_network, add_ipc,
                          add_security, add_user_namespace})
    if (std::string why = add(spec); !why.empty()) return std::unexpected(std::move(why));
  return creation;
}

}  // namespace core::drivers::podman
