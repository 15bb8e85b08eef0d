// Finds where a group keeps data that outlives its tasks. The scheduler, job warnings, `try`, rehearsals and migrations
// share these answers.
#pragma once

#include <compare>
#include <set>
#include <string>
#include <vector>

#include "core/model/job.hpp"

namespace core::model {

/// An entry of `volumes`, `mount` or `mounts` in a task's `config`, or its `image_path`. A tmpfs is left out.
struct ConfigMount {
  std::string source;
  bool is_volume = false;  // `source` names a volume of the container engine
  bool is_remote = false;  // a volume plugin provides it
  bool read_only = false;

  /// False for a relative path, which lies in the allocation's directory.
  bool is_host_path() const;
};
std::vector<ConfigMount> mounts_of(const Task& task);

struct KeptData {
  enum class Kind { host_volume, mount, sticky_disk, migrating_disk, remote_volume };
  Kind kind = Kind::host_volume;
  std::string what;  // such as `the host volume "data"`
  /// Two allocations on one node would write to the same files, and the job does not say that they may.
  bool is_unguarded = false;
  friend auto operator<=>(const KeptData&, const KeptData&) = default;
};

/// Returns the group's writable volumes and mounts, and its sticky or migrating disk.
std::set<KeptData> data_of(const TaskGroup& group);

}  // namespace core::model
