// Sets a container's mounts and volumes.
#include <algorithm>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/drivers/docker/creation.hpp"

namespace core::drivers::docker {
namespace {

namespace json = boost::json;

std::string text_of(const engine::Bind& bind) {
  return fmt::format("{}:{}{}{}", bind.source, bind.target, bind.options.empty() ? "" : ":", bind.options);
}

std::string add_mount(Parts& parts, const Mount& mount, json::array& mounts) {
  const std::string type = mount.type.empty() ? "volume" : mount.type;
  std::string source = mount.source;
  json::object out{{"Type", type}, {"Target", mount.target}, {"ReadOnly", mount.readonly}};
  if (type == "bind") {
    source = parts.paths.resolve(source);
    if (!parts.paths.allow(source, mount.source))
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

// Docker creates a missing source of `volumes`, unlike that of a `mount` block.
void add_source(Parts& parts, const engine::Bind& bind, std::string written) {
  // Another user than root cannot tell a missing path from a hidden one.
  if (!parts.host.is_root && !parts.paths.in_allocation(bind.source)) return;
  const std::string own = engine::clean_path(parts.paths.task_folder()) + '/';
  const bool stays_empty = (',' + bind.options + ',').contains(",ro,") && bind.source.starts_with(own);
  parts.creation.sources.push_back({bind.source, std::move(written), bind.target, stays_empty});
}

bool is_mounted_by_job(const TaskConfig& config, const std::string& target) {
  return engine::binds_to(config.volumes, target) || std::ranges::count(config.mount, target, &Mount::target) > 0 ||
         std::ranges::count(config.mounts, target, &Mount::target) > 0;
}

}  // namespace

std::string add_binds(Parts& parts) {
  const std::string& driver = parts.config.volume_driver;
  const bool own_folders = driver.empty();
  if (!parts.plugin.volumes.enabled && !own_folders)
    return fmt::format("volumes are not enabled; cannot use volume driver \"{}\"", driver);

  json::array binds;
  const auto add = [&](engine::Bind bind) {
    bind.add_selinux_label(parts.plugin.volumes.selinuxlabel);
    binds.emplace_back(text_of(bind));
  };
  // A colon would end the bind source early and select a different directory.
  if (parts.paths.task_folder().contains(':'))
    return fmt::format("the path of the task's directory contains a colon: \"{}\"", parts.paths.task_folder());
  for (const engine::Bind& bind : parts.paths.task_binds()) add(bind);
  for (const std::string& written : parts.config.volumes) {
    auto bind = engine::Bind::parse(written);
    if (!bind) return fmt::format("invalid docker volume \"{}\": not <src>:<destination> format", written);
    bind->source = own_folders ? parts.paths.resolve(bind->source) : engine::clean_path(bind->source);
    if (!parts.paths.allow(bind->source, written))
      return fmt::format("volumes are not enabled; cannot mount host path: \"{}\"", written);
    if (own_folders) add_source(parts, *bind, written.substr(0, written.find(':')));
    add(*bind);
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
    if (engine::is_name_file(mount) && is_mounted_by_job(parts.config, mount.target)) continue;
    parts.paths.guard_own(mount.source);
    // Use `Binds` for a mount with an SELinux label, because Docker does not relabel entries in `Mounts`.
    if (parts.order.selinux_labels.contains(mount.target)) {
      if (mount.source.contains(':') || mount.target.contains(':'))
        return fmt::format("selinux_label cannot be set on a path with a colon: \"{}\" at \"{}\"", mount.source,
                           mount.target);
      parts.host_config["Binds"].get_array().emplace_back(text_of(engine::bind_of(parts.order, mount)));
      continue;
    }
    mounts.push_back({{"Type", "bind"},
                      {"Target", mount.target},
                      {"Source", mount.source},
                      {"ReadOnly", mount.read_only},
                      {"BindOptions", {{"Propagation", engine::propagation_of(mount)}}}});
  }
  parts.host_config["Mounts"] = std::move(mounts);
  return "";
}

}  // namespace core::drivers::docker
