// The control group that holds the groups of all tasks.
//
// systemd allows one writer for each group, and rewrites those of its slices whenever a unit in them starts or stops.
// So under systemd with cgroup v2 the agent asks for a scope with `Delegate=yes`, and writes only below that:
//
//   nomad.slice/nomad-tasks.scope/supervisors        the supervisors, and a shell that keeps the scope while the agent
//   runs nomad.slice/nomad-tasks.scope/ALLOC.TASK.scope   a task
//
// The scope is no part of the agent's unit, so it needs nothing in that unit's file, and outlives the agent. At a
// shutdown systemd stops it after the agent and before the network. Its kill signal reaches tasks too, so it is
// SIGCONT, which does nothing to them. A supervisor that gets it from systemd stops its task as the job says.
#pragma once

#include <chrono>
#include <expected>
#include <mutex>
#include <string>

#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// Whether systemd manages this machine.
bool has_systemd();

class TaskScope {
 public:
  struct Config {
    std::string cgroup_parent;  // Host::Config's
    CgroupMounts mounts;
    bool may_ask_systemd = false;
    std::chrono::seconds stop_timeout{};  // after which systemd kills what is left
  };
  struct Place {
    std::string parent;       // for cgroup_candidates and limit_groups
    std::string supervisors;  // the folder of their group; empty: they stay in the agent's
    std::string warning;      // why there is no scope where there should be one
  };

  explicit TaskScope(Config config);

  /// Creates the scope if it is not there, which blocks until systemd has answered. From any thread.
  Place place();

 private:
  struct Holder {
    Fd process;
    Fd input;  // it ends when this is closed
  };

  std::expected<Holder, std::string> hold() const;
  std::expected<Holder, std::string> join() const;
  std::expected<Holder, std::string> create() const;

  Config config_;
  std::string slice_;  // "nomad.slice"; empty: systemd is not asked
  std::string slice_path_;
  std::string unit_;
  std::string supervisors_;
  std::mutex mutex_;
  Holder holder_;      // guarded by mutex_, as are the next two
  std::string error_;  // of the last try
  std::chrono::steady_clock::time_point next_try_;
};

}  // namespace io_real::host
