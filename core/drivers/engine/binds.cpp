#include "core/drivers/engine/binds.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace core::drivers::engine {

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

std::optional<Bind> Bind::parse(std::string_view written) {
  if (!written.contains(':')) return std::nullopt;
  const auto take = [&] {
    const std::string_view part = written.substr(0, written.find(':'));
    written.remove_prefix(std::min(written.size(), part.size() + 1));
    return std::string(part);
  };
  Bind out;
  out.source = take();
  out.target = take();
  out.options = take();
  return out;
}

void Bind::add_selinux_label(const std::string& label) {
  const std::string all = ',' + options + ',';
  if (!label.empty() && !all.contains(",z,") && !all.contains(",Z,")) options += (options.empty() ? "" : ",") + label;
}

Bind bind_of(const TaskOrder& order, const world::TaskMount& mount, bool with_label) {
  Bind out{mount.source, mount.target, (mount.read_only ? "ro," : "") + propagation_of(mount)};
  if (const auto label = order.selinux_labels.find(mount.target); with_label && label != order.selinux_labels.end())
    out.add_selinux_label(label->second);
  return out;
}

std::string propagation_of(const world::TaskMount& mount) {
  if (mount.propagation == "host-to-task") return "rslave";
  return mount.propagation == "bidirectional" ? "rshared" : "rprivate";
}

bool is_name_file(const world::TaskMount& mount) {
  return mount.target == "/etc/hosts" || mount.target == "/etc/resolv.conf";
}

bool binds_to(const Words& volumes, const std::string& target) {
  return std::ranges::any_of(volumes, [&](const std::string& one) { return (one + ':').contains(':' + target + ':'); });
}

std::string HostPaths::task_folder() const { return fmt::format("{}/{}", order_.alloc_dir, order_.task.name); }

std::string HostPaths::resolve(const std::string& written) const {
  return clean_path(written.starts_with('/') ? written : fmt::format("{}/{}", task_folder(), written));
}

std::optional<std::string> HostPaths::in_allocation(const std::string& path) const {
  const std::string root = clean_path(order_.alloc_dir);
  if (path == root) return "";
  return path.starts_with(root + '/') ? std::optional(path.substr(root.size() + 1)) : std::nullopt;
}

bool HostPaths::allow(const std::string& path, const std::string& written) {
  if (volumes_enabled_) return true;
  const auto within = in_allocation(path);
  if (within)
    checks_.push_back(
        {*within, false, fmt::format("volumes are not enabled; cannot mount host path: \"{}\"", written)});
  return within.has_value();
}

void HostPaths::guard_own(const std::string& path) {
  if (const auto within = in_allocation(clean_path(path)))
    checks_.push_back({*within, true, fmt::format("cannot mount \"{}\": it is a symlink", *within)});
}

std::array<Bind, 3> HostPaths::task_binds() {
  std::array<Bind, 3> out{Bind{order_.alloc_dir + "/alloc", "/alloc", ""}, Bind{task_folder() + "/local", "/local", ""},
                          Bind{task_folder() + "/secrets", "/secrets", ""}};
  for (const Bind& bind : out) guard_own(bind.source);
  return out;
}

}  // namespace core::drivers::engine
