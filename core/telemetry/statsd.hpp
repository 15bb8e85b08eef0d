// The line protocol of statsd and statsite, and its DogStatsD dialect, which has tags.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/base/metric.hpp"
#include "core/telemetry/config.hpp"

namespace core::telemetry {

inline constexpr std::size_t max_packet_bytes = 1400;  // fits in an Ethernet frame

/// The lines for `deltas` (deltas.hpp). A packet is larger than max_packet_bytes only if its one line is.
std::vector<std::string> statsd_packets(const std::vector<base::Metric>& deltas, const Sink& sink);

}  // namespace core::telemetry
