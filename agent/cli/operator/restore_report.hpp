// Tells the operator which work may have been done since a restored state was saved.
#pragma once

#include "agent/cli/call.hpp"

namespace agent::cli {

/// Prints the result of core::server::restore_report() on standard error. Prints nothing if it names no job.
void print_restore_report(Call& call, const Json& report);

}  // namespace agent::cli
