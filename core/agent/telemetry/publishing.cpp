// Metrics that nobody asked for over HTTP: those for the sinks, and those that SIGUSR1 prints.
#include "core/agent/impl.hpp"
#include "core/api/agent/metrics.hpp"

namespace core::agent {

void Agent::Impl::begin_publishing(Now now) {
  if (!telemetry::Publisher::is_needed(config_.telemetry)) return;
  publisher_ = std::make_unique<telemetry::Publisher>(config_.telemetry, now.instant);
  publish_at_ = publisher_->deadline();
}

void Agent::Impl::read_metrics(Now now, Then<const std::vector<base::Metric>> then, world::Effects& effects) {
  api::MetricsReading reading = api::read_metrics(*view(now));
  auto done = [finish = std::move(reading.finish), then = std::move(then)](
                  Now at, const api::Usage& usage, world::Effects& out) { then(at, finish(usage), out); };
  begin_measuring(now, {}, std::move(reading.needs), effects, std::move(done));
}

// One reading at a time: a slow host delays the next one.
void Agent::Impl::publish_metrics(Now now, world::Effects& effects) {
  publish_at_ = Instant::never();
  const auto publish = [this](Now at, const std::vector<base::Metric>& all, world::Effects& out) {
    for (world::SendMetrics& send : publisher_->publish(at, all)) out.push_back(std::move(send));
    publish_at_ = publisher_->deadline();
  };
  read_metrics(now, publish, effects);
}

void Agent::Impl::dump_metrics(Now now, world::Effects& effects) {
  const auto print = [](const telemetry::Summary& summary, world::Effects& out) {
    out.push_back(world::SendMetrics{{world::MetricsProtocol::console, "", 0}, {telemetry::summary_text(summary)}});
  };
  if (publisher_ && !publisher_->intervals().empty()) {
    for (const telemetry::Summary& interval : publisher_->intervals()) print(interval, effects);
    return;
  }
  const auto print_totals = [this, print](Now at, const std::vector<base::Metric>& all, world::Effects& out) {
    print({at.wall, at.instant - began_, all}, out);
  };
  read_metrics(now, print_totals, effects);
}

}  // namespace core::agent
