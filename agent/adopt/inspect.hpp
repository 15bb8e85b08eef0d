// Gathers the facts about this machine. Nothing here changes it.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "agent/daemon/host_config.hpp"
#include "core/adoption/machine.hpp"
#include "core/adoption/nomad_log.hpp"
#include "core/adoption/undo.hpp"
#include "io-real/host/system/fd.hpp"

namespace agent::adopt {

/// While these locks are held, neither Nomad nor our agent nor another adoption can use the data directory.
struct Locks {
  std::vector<io_real::host::Fd> held;
  bool nomad_runs = false;
  bool agent_runs = false;
};
/// With `keeps` unset, each lock is only tried.
Locks take_locks(const core::adoption::Folders& folders, bool keeps);

/// Returns why this user cannot do the adoption, or "".
std::string refusal_of_user(const core::adoption::Folders& folders);

std::expected<core::adoption::Machine, std::string> inspect_machine(const daemon::HostConfig& host, core::WallTime now);
/// Lists the processes, and asks the executors of tasks that have exited.
void inspect_processes(core::adoption::Machine& machine);

std::expected<core::adoption::OwnState, std::string> inspect_own_state(const core::adoption::Machine& machine);

/// The log is empty if the machine was no server.
std::expected<core::adoption::NomadLog, std::string> inspect_nomad_log(const core::adoption::Machine& machine);

}  // namespace agent::adopt
