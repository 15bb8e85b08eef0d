// A guardian runs in the task scope (task_scope.hpp) on behalf of a release 0.3.0 supervisor, which is outside the
// scope and ignores shutdowns. It keeps the scope active, and with it the controllers of the task's slice. At shutdown
// it makes the supervisor stop the task. It exits when the supervisor does.
#pragma once

#include "io-real/host/supervisor/supervisor_spec.hpp"

namespace io_real::host {

/// Runs a spec with `guards` set. The calling process exits immediately and a child continues, unless the supervisor
/// already has a guardian.
[[noreturn]] void guard_supervisor(const SupervisorSpec& spec);

}  // namespace io_real::host
