#include "core/agent/telemetry/publishing.hpp"

#include <utility>

#include "core/api/agent/metrics.hpp"

namespace core::agent {

void Publishing::on(Turn& turn, const Started&) {
  began_ = turn.now.instant;
  if (!telemetry::Publisher::is_needed(config_)) return;
  publisher_ = std::make_unique<telemetry::Publisher>(config_, turn.now.instant);
  publish_at_ = publisher_->deadline();
}

const telemetry::Summary* Publishing::last_interval() const {
  return publisher_ == nullptr || publisher_->intervals().empty() ? nullptr : &publisher_->intervals().back();
}

void Publishing::read(Turn& turn, std::function<void(Turn&, const std::vector<base::Metric>&)> then) {
  api::MetricsReading reading = api::read_metrics(*turn.view());
  usage_.measure(turn, {}, reading.needs,
                 [finish = std::move(reading.finish), then = std::move(then)](Turn& later, const api::Usage& usage) {
                   then(later, finish(usage));
                 });
}

void Publishing::wake(Turn& turn) {
  if (turn.now.instant < publish_at_) return;
  publish_at_ = Instant::never();
  read(turn, [this](Turn& later, const std::vector<base::Metric>& all) {
    for (world::SendMetrics& send : publisher_->publish(later.now, all)) later.out.emplace_back(std::move(send));
    publish_at_ = publisher_->deadline();
  });
}

void Publishing::on(Turn& turn, const world::MetricsDumpRequested&) {
  const auto print = [](const telemetry::Summary& summary, world::Effects& out) {
    out.emplace_back(world::SendMetrics{{world::MetricsProtocol::console, "", 0}, {telemetry::summary_text(summary)}});
  };
  if (last_interval() != nullptr) {
    for (const telemetry::Summary& interval : publisher_->intervals()) print(interval, turn.out);
    return;
  }
  read(turn, [this, print](Turn& later, const std::vector<base::Metric>& all) {
    print({later.now.wall, age(later.now.instant), all}, later.out);
  });
}

}  // namespace core::agent
