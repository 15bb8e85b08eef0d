// Which folders a container sees, and where.
#include <algorithm>
#include <array>
#include <optional>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/drivers/docker/creation.hpp"

namespace core::drivers::docker {
namespace {

namespace json = boost::json;

std::string task_folder(const Parts& parts) {
  return fmt::format("{}/{}", parts.order.alloc_dir, parts.order.task.name);
}

// Relative to the task's folder.
std::string host_path(const Parts& parts, const std::string& written) {
  return clean_path(written.starts_with('/') ? written : fmt::format("{}/{}", task_folder(parts), written));
}

// The path from the allocation's folder; nothing if it lies outside.
std::optional<std::string> in_allocation(const Parts& parts, const std::string& path) {
  const std::string root = clean_path(parts.order.alloc_dir);
  if (path == root) return "";
  return path.starts_with(root + '/') ? std::optional(path.substr(root.size() + 1)) : std::nullopt;
}

// Without volumes, a job reaches its own allocation's folder only. The host checks the links.
bool guard(Parts& parts, const std::string& path, const std::string& written) {
  if (parts.plugin.volumes.enabled) return true;
  const auto within = in_allocation(parts, path);
  if (within)
    parts.creation.paths.push_back(
        {*within, false, fmt::format("volumes are not enabled; cannot mount host path: \"{}\"", written)});
  return within.has_value();
}

// What the agent made for the task must still be what it made, also where volumes are enabled.
void guard_own(Parts& parts, const std::string& path) {
  if (const auto within = in_allocation(parts, clean_path(path)))
    parts.creation.paths.push_back({*within, true, fmt::format("cannot mount \"{}\": it is a symlink", *within)});
}

std::string add_mount(Parts& parts, const Mount& mount, json::array& mounts) {
  const std::string type = mount.type.empty() ? "volume" : mount.type;
  std::string source = mount.source;
  json::object out{{"Type", type}, {"Target", mount.target}, {"ReadOnly", mount.readonly}};
  if (type == "bind") {
    source = host_path(parts, source);
    if (!guard(parts, source, mount.source))
      return fmt::format("volumes are not enabled; cannot mount host path: \"{}\"", source);
    out["BindOptions"] = {{"Propagation", mount.bind_options.propagation}};
  } else if (type == "tmpfs") {
    if (!source.empty()) return "invalid source, must be \"\" for tmpfs";
    out["TmpfsOptions"] = {{"SizeBytes", mount.tmpfs_options.size}, {"Mode", mount.tmpfs_options.mode}};
  } else if (type == "volume") {
    if (!parts.plugin.volumes.enabled)
      return fmt::format("volumes are not enabled; cannot mount volume: \"{}\"", source);
    const VolumeOptions& options = mount.volume_options;
    out["VolumeOptions"] = {{"NoCopy", options.no_copy}, {"Labels", as_object(options.labels)}};
    if (!options.driver_config.name.empty() || !options.driver_config.options.empty())
      out["VolumeOptions"].get_object()["DriverConfig"] = {{"Name", options.driver_config.name},
                                                           {"Options", as_object(options.driver_config.options)}};
  } else {
    return fmt::format("invalid mount type, must be \"bind\", \"volume\", \"tmpfs\": \"{}\"", type);
  }
  if (!source.empty()) out["Source"] = source;
  mounts.emplace_back(std::move(out));
  return "";
}

// A job may mount its own /etc/hosts or /etc/resolv.conf, and the engine refuses two mounts at one place.
bool is_name_file_of_job(const TaskConfig& config, const std::string& target) {
  if (target != "/etc/hosts" && target != "/etc/resolv.conf") return false;
  const auto binds_it = [&](const std::string& volume) { return (volume + ':').contains(':' + target + ':'); };
  return std::ranges::any_of(config.volumes, binds_it) ||
         std::ranges::count(config.mount, target, &Mount::target) > 0 ||
         std::ranges::count(config.mounts, target, &Mount::target) > 0;
}

std::string docker_propagation(const std::string& ours) {
  if (ours == "host-to-task") return "rslave";
  return ours == "bidirectional" ? "rshared" : "rprivate";
}

}  // namespace

std::string clean_path(std::string_view path) {
  const bool absolute = path.starts_with('/');
  std::vector<std::string_view> kept;
  while (!path.empty()) {
    const auto slash = path.find('/');
    const auto part = path.substr(0, slash);
    path.remove_prefix(slash == std::string_view::npos ? path.size() : slash + 1);
    if (part.empty() || part == ".") continue;
    if (part != ".." || (!absolute && (kept.empty() || kept.back() == "..")))
      kept.push_back(part);
    else if (!kept.empty())
      kept.pop_back();
  }
  std::string out = absolute ? "/" : "";
  for (const auto part : kept) {
    if (!out.empty() && out.back() != '/') out += '/';
    out += part;
  }
  return out.empty() ? "." : out;
}

std::string add_binds(Parts& parts) {
  const std::string& driver = parts.config.volume_driver;
  const bool own_folders = driver.empty();
  if (!parts.plugin.volumes.enabled && !own_folders)
    return fmt::format("volumes are not enabled; cannot use volume driver \"{}\"", driver);

  const std::string& label = parts.plugin.volumes.selinuxlabel;
  const std::string root = parts.order.alloc_dir;
  json::array binds;
  const auto bind = [&](std::string_view from, std::string_view to, std::string options) {
    if (!label.empty()) options += (options.empty() ? "" : ",") + label;
    binds.emplace_back(fmt::format("{}:{}{}{}", from, to, options.empty() ? "" : ":", options));
  };
  // A colon would end the source early, and so name another folder.
  if (task_folder(parts).contains(':'))
    return fmt::format("the path of the task's directory contains a colon: \"{}\"", task_folder(parts));
  const auto bind_own = [&](const std::string& from, std::string_view to) {
    guard_own(parts, from);
    bind(from, to, "");
  };
  bind_own(root + "/alloc", "/alloc");
  bind_own(task_folder(parts) + "/local", "/local");
  bind_own(task_folder(parts) + "/secrets", "/secrets");
  for (const std::string& written : parts.config.volumes) {
    const auto first = written.find(':');
    if (first == std::string::npos)
      return fmt::format("invalid docker volume \"{}\": not <src>:<destination> format", written);
    const auto second = written.find(':', first + 1);
    const std::string from = written.substr(0, first);
    const std::string target = written.substr(first + 1, second == std::string::npos ? second : second - first - 1);
    std::string options = second == std::string::npos ? "" : written.substr(second + 1);
    options = options.substr(0, options.find(':'));
    const std::string source = own_folders ? host_path(parts, from) : clean_path(from);
    if (!guard(parts, source, written))
      return fmt::format("volumes are not enabled; cannot mount host path: \"{}\"", written);
    bind(source, target, options);
  }
  parts.host_config["Binds"] = std::move(binds);
  parts.host_config["VolumeDriver"] = driver;
  return "";
}

std::string add_mounts(Parts& parts) {
  json::array mounts;
  for (const auto* list : {&parts.config.mount, &parts.config.mounts})
    for (const Mount& mount : *list)
      if (std::string why = add_mount(parts, mount, mounts); !why.empty()) return why;
  for (const world::TaskMount& mount : parts.order.mounts) {
    if (is_name_file_of_job(parts.config, mount.target)) continue;
    guard_own(parts, mount.source);
    mounts.push_back({{"Type", "bind"},
                      {"Target", mount.target},
                      {"Source", mount.source},
                      {"ReadOnly", mount.read_only},
                      {"BindOptions", {{"Propagation", docker_propagation(mount.propagation)}}}});
  }
  parts.host_config["Mounts"] = std::move(mounts);
  return "";
}

}  // namespace core::drivers::docker
