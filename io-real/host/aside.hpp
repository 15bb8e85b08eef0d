// How the parts of a Host run work that blocks.
#pragma once

#include <functional>
#include <string>

namespace io_real::host {

using Then = std::move_only_function<void()>;

/// Runs the work on a worker thread, in order for each allocation. Its result runs on the loop, unless the Host has
/// been destroyed. The Host waits for running work before it destroys its parts.
using Aside = std::function<void(const std::string& alloc_id, std::function<Then()> work)>;

}  // namespace io_real::host
