// Manages the parent cgroup of all task cgroups.
//
// systemd allows one writer per cgroup, and rewrites the settings of its slices whenever a unit in them starts or
// stops. So under systemd with cgroup v2, the agent requests a scope with `Delegate=yes` and writes only below it:
//
//   nomad.slice/nomad-tasks.scope/supervisors        the supervisors, and a shell that keeps the scope
//                                                    active while the agent runs
//   nomad.slice/nomad-tasks.scope/ALLOC.TASK.scope   a task
//
// The scope is separate from the agent's unit, so it needs no settings in the unit file and outlives the agent. At
// shutdown, systemd stops the scope after the agent and before the network. systemd sends the scope's kill signal to
// the tasks too, so that signal is set to SIGCONT, which is harmless. When a supervisor receives it, the supervisor
// stops its task as the job specifies.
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
/// Whether systemd is shutting this machine down. Blocks until it responds, for at most a second.
bool is_shutting_down();

class TaskScope {
 public:
  struct Config {
    std::string cgroup_parent;  // from Host::Config
    CgroupMounts mounts;
    bool may_ask_systemd = false;
    std::chrono::seconds stop_timeout{};  // how long systemd waits before killing the scope's processes
  };
  struct Place {
    std::string parent;       // the parent cgroup to pass to cgroup_candidates and limit_groups
    std::string supervisors;  // the supervisors' cgroup; if empty, they stay in the agent's cgroup
    std::string warning;      // set if the scope could not be created
  };

  explicit TaskScope(Config config);

  /// Creates the scope if necessary, blocking until systemd responds. Thread-safe.
  Place place();

 private:
  struct Holder {
    Fd process;
    Fd input;  // closing this makes the shell exit
  };

  std::expected<Holder, std::string> hold() const;
  std::expected<Holder, std::string> join() const;
  std::expected<Holder, std::string> create() const;

  Config config_;
  std::string slice_;  // such as "nomad.slice"; empty if systemd is not used
  std::string slice_path_;
  std::string unit_;
  std::string supervisors_;
  std::mutex mutex_;
  Holder holder_;      // mutex_ guards holder_, error_ and next_try_
  std::string error_;  // error of the last attempt
  std::chrono::steady_clock::time_point next_try_;
};

}  // namespace io_real::host
