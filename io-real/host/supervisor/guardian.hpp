// Stands in the scope of all tasks (task_scope.hpp) for a supervisor of release 0.3.0, which is outside it and ignores
// a shutdown. It keeps the scope, and with it the controllers of the slice around the task's group. At a shutdown it
// orders the supervisor to stop the task. It ends with the supervisor.
#pragma once

#include "io-real/host/supervisor/supervisor_spec.hpp"

namespace io_real::host {

/// For a spec that `guards` a supervisor. The calling process ends at once, and a child of it goes on, unless that
/// supervisor has a guardian already.
[[noreturn]] void guard_supervisor(const SupervisorSpec& spec);

}  // namespace io_real::host
