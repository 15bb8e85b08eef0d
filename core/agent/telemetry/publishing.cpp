#include "core/agent/telemetry/publishing.hpp"

#include <utility>
#include <vector>

#include "core/agent/world_calls.hpp"
#include "core/api/agent/metrics.hpp"

namespace core::agent {
namespace {

using CollectedMetrics = telemetry::Publisher::Collected;

class MetricsWork final : public world::Work {
 public:
  MetricsWork(std::function<CollectedMetrics(const api::Usage&)> collect, api::Usage usage)
      : collect_(std::move(collect)), usage_(std::move(usage)) {
    // Copy the allocations, because the client may change or remove them meanwhile.
    for (api::TaskUsage& task : usage_.tasks)
      task.alloc = allocs_.emplace_back(std::make_unique<const model::Allocation>(*task.alloc)).get();
  }
  void run() override { collected_ = std::exchange(collect_, nullptr)(usage_); }
  CollectedMetrics take() { return std::move(collected_); }

 private:
  std::function<CollectedMetrics(const api::Usage&)> collect_;
  api::Usage usage_;
  std::vector<std::unique_ptr<const model::Allocation>> allocs_;
  CollectedMetrics collected_;
};

world::SendMetrics to_console(const telemetry::Summary& summary) {
  return {{world::MetricsProtocol::console, "", 0}, {telemetry::summary_text(summary)}};
}

}  // namespace

void Publishing::on(Turn& turn, const Started&) {
  began_ = turn.now.instant;
  if (!telemetry::Publisher::is_needed(config_)) return;
  publisher_ = std::make_shared<telemetry::Publisher>(config_, turn.now.instant);
  publish_at_ = publisher_->deadline();
}

const telemetry::Summary* Publishing::last_interval() const {
  return publisher_ == nullptr || publisher_->intervals().empty() ? nullptr : &publisher_->intervals().back();
}

void Publishing::read(Turn& turn, Format format, Then then) {
  const api::MetricsReading reading = api::read_metrics_at(*turn.view(), turn.now.wall);
  const auto measured = [this, reading, format = std::move(format), then = std::move(then)](Turn& later,
                                                                                            const api::Usage& usage) {
    const auto collect = [summarize = reading.summarize, format, now = later.now](const api::Usage& used) {
      return format(now, summarize(used));
    };
    if (!reading.is_large) return then(later, collect(usage));
    const auto work = std::make_shared<MetricsWork>(collect, usage);
    ask(later, calls_, world::Compute{{}, "metrics", work, world::Pool::large_requests}, no_limit,
        [work, then](Turn& last, const world::Computed& /*done*/) { then(last, work->take()); });
  };
  usage_.measure(turn, {}, reading.needs, measured);
}

void Publishing::wake(Turn& turn) {
  if (turn.now.instant < publish_at_) return;
  publish_at_ = Instant::never();
  read(
      turn, [publisher = publisher_](Now now, const telemetry::Summary& all) { return publisher->collect(now, all); },
      [this](Turn& later, CollectedMetrics collected) {
        if (collected.interval) publisher_->keep(std::move(*collected.interval));
        for (world::SendMetrics& send : collected.packets) later.out.emplace_back(std::move(send));
        publish_at_ = publisher_->deadline();
      });
}

void Publishing::on(Turn& turn, const world::MetricsDumpRequested&) {
  if (last_interval() != nullptr) {
    for (const telemetry::Summary& interval : publisher_->intervals()) turn.out.emplace_back(to_console(interval));
    return;
  }
  read(
      turn,
      [began = began_](Now now, telemetry::Summary all) {
        all.at = now.wall;
        all.span = now.instant - began;
        return CollectedMetrics{{to_console(all)}, std::nullopt};
      },
      [](Turn& later, CollectedMetrics collected) { later.out.emplace_back(std::move(collected.packets.front())); });
}

}  // namespace core::agent
