// A guardian is a process that handles host shutdown for a supervisor started by release 0.3.0. Such a supervisor runs
// outside the task scope (task_scope.hpp) and ignores shutdowns. The guardian runs inside the scope, which keeps the
// scope active and the controllers of the task's slice enabled. At shutdown, the guardian makes the supervisor stop the
// task. It exits when the supervisor exits.
#pragma once

#include "io-real/host/supervisor/supervisor_spec.hpp"

namespace io_real::host {

/// Starts a guardian for the supervisor in `spec.guards`, unless that supervisor already has one. The guardian runs in
/// a forked child, and the calling process exits immediately.
[[noreturn]] void guard_supervisor(const SupervisorSpec& spec);

}  // namespace io_real::host
