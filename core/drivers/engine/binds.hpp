// Parses bind mounts and checks which host paths a container may mount.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/drivers/engine/creation.hpp"

namespace core::drivers::engine {

/// Normalizes "a/../b" and "./b" to "b". An absolute path stays absolute.
std::string clean_path(std::string_view path);

struct Bind {
  std::string source;
  std::string target;
  std::string options;  // comma-separated, such as "ro,z"

  /// Parses "source:target" or "source:target:options".
  static std::optional<Bind> parse(std::string_view written);
  /// Adds an SELinux label to the options, unless `label` is empty or the options already contain one.
  void add_selinux_label(const std::string& label);
};

/// Converts a task mount to a bind, with the SELinux label of its `volume_mount`.
Bind bind_of(const TaskOrder& order, const world::TaskMount& mount, bool with_label = true);
/// Returns "rprivate", "rslave" or "rshared".
std::string propagation_of(const world::TaskMount& mount);
/// True for the /etc/hosts or /etc/resolv.conf that the client generates. Drivers skip such a mount if the job mounts
/// its own file at that path, because engines reject duplicate mounts.
bool is_name_file(const world::TaskMount& mount);
bool binds_to(const Words& volumes, const std::string& target);

/// Collects in `checks` the paths that the host must verify before they are passed to the engine.
class HostPaths {
 public:
  HostPaths(const TaskOrder& order, bool volumes_enabled, std::vector<world::GivenPath>& checks)
      : order_(order), volumes_enabled_(volumes_enabled), checks_(checks) {}

  std::string task_folder() const;
  /// Resolves a relative path against the task directory.
  std::string resolve(const std::string& written) const;
  /// Returns the path relative to the allocation directory, or nullopt if it is outside.
  std::optional<std::string> in_allocation(const std::string& path) const;
  /// Returns true if the job may mount `path`. Unless volumes are enabled, only paths in its own allocation directory
  /// are allowed.
  bool allow(const std::string& path, const std::string& written);
  /// Adds a check that `path`, if it is in the allocation directory, has not been replaced by a symlink. The check
  /// applies even if volumes are enabled.
  void guard_own(const std::string& path);
  /// Returns the binds for /alloc, /local and /secrets.
  std::array<Bind, 3> task_binds();

 private:
  const TaskOrder& order_;
  bool volumes_enabled_;
  std::vector<world::GivenPath>& checks_;
};

}  // namespace core::drivers::engine
