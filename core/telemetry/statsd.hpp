// The line protocol of statsd and statsite, and its DogStatsD dialect, which has tags.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/base/metric.hpp"
#include "core/telemetry/config.hpp"

namespace core::telemetry {

inline constexpr std::size_t max_packet_bytes = 1400;  // fits in an Ethernet frame

/// Formats `deltas` (deltas.hpp) as statsd lines and groups them into packets. A packet exceeds max_packet_bytes only
/// if it consists of a single longer line.
std::vector<std::string> statsd_packets(const std::vector<base::Metric>& deltas, const Sink& sink);

}  // namespace core::telemetry
