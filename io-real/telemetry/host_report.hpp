// Collects the host information that /v1/agent/host returns.
#pragma once

#include <string>

namespace io_real::telemetry {

/// Returns Nomad's HostData as JSON. Environment variables that look like secrets are redacted.
std::string host_report();

}  // namespace io_real::telemetry
