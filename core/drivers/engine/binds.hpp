// Which paths of the host a container may mount, and how jobs write them.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/drivers/engine/creation.hpp"

namespace core::drivers::engine {

/// "a/../b" and "./b" are "b"; an absolute path stays one.
std::string clean_path(std::string_view path);

struct Bind {
  std::string source;
  std::string target;
  std::string options;  // "ro,z"

  /// "source:target" or "source:target:options"
  static std::optional<Bind> parse(std::string_view written);
  /// Unless `label` is empty, or the options have a label already.
  void add_selinux_label(const std::string& label);
};

/// What the client has mounted for the task, with the label of its `volume_mount`.
Bind bind_of(const TaskOrder& order, const world::TaskMount& mount, bool with_label = true);
/// "rprivate", "rslave" or "rshared"
std::string propagation_of(const world::TaskMount& mount);
/// The client's own /etc/hosts or /etc/resolv.conf. A job may mount its own there, and engines refuse two mounts.
bool is_name_file(const world::TaskMount& mount);
bool binds_to(const Words& volumes, const std::string& target);

/// Notes in `checks` what the host has to look at before the engine is given a path.
class HostPaths {
 public:
  HostPaths(const TaskOrder& order, bool volumes_enabled, std::vector<world::GivenPath>& checks)
      : order_(order), volumes_enabled_(volumes_enabled), checks_(checks) {}

  std::string task_folder() const;
  /// A relative path starts at the task's folder.
  std::string resolve(const std::string& written) const;
  /// The path from the allocation's folder; nothing if it lies outside.
  std::optional<std::string> in_allocation(const std::string& path) const;
  /// Without volumes, a job reaches its own allocation's folder only.
  bool allow(const std::string& path, const std::string& written);
  /// What the agent made for the task must still be what it made, also where volumes are enabled.
  void guard_own(const std::string& path);
  /// /alloc, /local and /secrets
  std::array<Bind, 3> task_binds();

 private:
  const TaskOrder& order_;
  bool volumes_enabled_;
  std::vector<world::GivenPath>& checks_;
};

}  // namespace core::drivers::engine
