// Builds the client's allocation metrics that do not require measuring the host. They use Nomad's metric names.
#pragma once

#include <vector>

#include "core/base/metric.hpp"
#include "core/client/client.hpp"
#include "core/telemetry/config.hpp"

namespace core::agent {

std::vector<base::Metric> client_metrics(const client::Client& client, const telemetry::Config& config);

}  // namespace core::agent
