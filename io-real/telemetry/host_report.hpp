// The host data for /v1/agent/host.
#pragma once

#include <string>

namespace io_real::telemetry {

/// Returns Nomad's HostData as JSON. Environment variables that look like secrets are redacted.
std::string host_report();

}  // namespace io_real::telemetry
