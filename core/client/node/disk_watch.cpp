#include "core/client/node/disk_watch.hpp"

namespace core::client {
namespace {

// Both count the time in which no write at all has ended, so a disk that is merely busy does not reach them.
constexpr Duration probe_after = 5s;
constexpr Duration impaired_after = 10s;
constexpr Duration between_probes = 5s;

}  // namespace

Instant DiskWatch::deadline() const {
  const Store::Progress& writes = store_.progress();
  if (!has_started_) return Instant::never();
  if (probe_.has_open()) return is_impaired() ? Instant::never() : writes.moved_at + impaired_after;
  if (is_impaired() || writes.failed != failures_seen_) return next_probe_;
  return writes.done == writes.sent ? Instant::never() : writes.moved_at + probe_after;
}

void DiskWatch::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  if (probe_.has_open()) return set_impairment(turn, "its disk is not responding");
  store_.write(turn, probe_, store_.probe(), [this](Turn& next, const std::string& error) {
    failures_seen_ = store_.progress().failed;
    next_probe_ = next.now.instant + between_probes;
    set_impairment(next, error.empty() ? "" : "cannot write its state: " + error);
  });
}

// A change of the reason alone is not worth a write to the servers' log.
void DiskWatch::set_impairment(Turn& turn, const std::string& reason) {
  if (reason.empty() != is_impaired()) return;
  node_.change(turn, [&](model::Node& node) { node.impairment = reason; });
  if (reason.empty()) {
    turn.log(world::LogLevel::info, "this node has recovered");
    node_.add_event(turn, "Storage", "Node has recovered");
  } else {
    turn.log(world::LogLevel::error, "this node is impaired, and takes no new work", {{"reason", reason}});
    node_.add_event(turn, "Storage", "Node is impaired: " + reason);
  }
  turn.tell(ImpairmentChanged{!reason.empty()});
}

}  // namespace core::client
