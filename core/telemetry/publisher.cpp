#include "core/telemetry/publisher.hpp"

#include <algorithm>
#include <utility>

#include "core/telemetry/statsd.hpp"

namespace core::telemetry {
namespace {

// Returns the first tick after `now`. Ticks stay on a fixed schedule, so slow readings cause no drift.
Instant next_tick(Instant due, Instant now, Duration interval) { return due + ((now - due) / interval + 1) * interval; }

}  // namespace

Publisher::Publisher(Config config, Instant now) : config_(std::move(config)), interval_began_(now) {
  if (!config_.sinks.empty()) push_at_ = now + config_.collection_interval;
  if (config_.in_memory_interval > Duration{}) interval_ends_ = now + config_.in_memory_interval;
}

Instant Publisher::deadline() const { return std::min(push_at_, interval_ends_); }

std::vector<world::SendMetrics> Publisher::publish(Now now, const std::vector<base::Metric>& metrics) {
  Collected collected = collect(now, {{}, {}, metrics});
  if (collected.interval) keep(std::move(*collected.interval));
  return std::move(collected.packets);
}

Publisher::Collected Publisher::collect(Now now, const Summary& current) {
  Collected out;
  if (interval_ends_ <= now.instant) {
    interval_ends_ = next_tick(interval_ends_, now.instant, config_.in_memory_interval);
    const Duration span = now.instant - std::exchange(interval_began_, now.instant);
    out.interval = Summary{now.wall + -span, span, summarised_.since_last(current.metrics), current.table,
                           current.gauges_before_table};
  }
  if (push_at_ > now.instant) return out;
  push_at_ = next_tick(push_at_, now.instant, config_.collection_interval);
  const std::vector<base::Metric> deltas =
      all_metrics({{}, {}, pushed_.since_last(current.metrics), current.table, current.gauges_before_table});
  if (!deltas.empty())
    for (const Sink& sink : config_.sinks) out.packets.push_back({sink.to, statsd_packets(deltas, sink)});
  return out;
}

void Publisher::keep(Summary interval) {
  intervals_.push_back(std::move(interval));
  const auto retained = static_cast<std::size_t>(config_.in_memory_retention / config_.in_memory_interval);
  if (intervals_.size() > std::clamp<std::size_t>(retained, 1, max_intervals)) intervals_.pop_front();
}

}  // namespace core::telemetry
