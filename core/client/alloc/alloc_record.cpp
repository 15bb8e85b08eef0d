#include "core/client/alloc/alloc_record.hpp"

namespace core::client {
namespace {

constexpr Duration write_retry = 5s;

}  // namespace

void AllocRecord::write(Turn& turn, const model::Allocation& alloc, const StoredTasks& tasks) {
  check(wants_write(), "at most one write per allocation is in progress");
  store_.write(turn, calls_, store_.put(alloc.id, has_old_alloc_ ? &alloc : nullptr, tasks),
               [this, id = alloc.id](Turn& next, const std::string& error) { written(next, id, error); });
  state_ = Writing{};
  is_outdated_ = has_old_alloc_ = false;
}

void AllocRecord::skip_write() {
  check(wants_write() && !store_.keeps(), "a write is skipped only if the store is not persistent");
  is_outdated_ = false;
  exists_ = true;
  result_ = "";
}

void AllocRecord::written(Turn& turn, const std::string& alloc_id, const std::string& error) {
  check(base::holds_alternative<Writing>(state_), "a disk write completes only once");
  result_ = error;
  turn.tell(AllocProgressed{alloc_id});
  if (error.empty()) {
    exists_ = true;
    state_ = Idle{};
    return;
  }
  turn.log(world::LogLevel::error, "error persisting local allocation state",
           {{"alloc_id", alloc_id}, {"error", error}}, "client.alloc_runner");
  alloc_changed();
  state_ = Failed{turn.now.instant + write_retry};
}

void AllocRecord::wake(Turn& turn) {
  if (deadline() <= turn.now.instant) state_ = Idle{};
}

Instant AllocRecord::deadline() const {
  const auto* const failed = base::get_if<Failed>(&state_);
  return failed == nullptr ? Instant::never() : failed->retry_at;
}

}  // namespace core::client
