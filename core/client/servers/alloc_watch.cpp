#include "core/client/servers/alloc_watch.hpp"

#include <algorithm>

namespace core::client {
namespace {

constexpr Duration max_wait = 5min;
// How often to poll while waiting for a previous allocation on another node. The blocking query does not return when
// that allocation ends, because it watches only this node's allocations.
constexpr Duration predecessor_poll = 500ms;
constexpr Duration kept_jobs_poll = 15s;  // the same holds for a job that is run again (origins.hpp)
constexpr Duration watch_timeout = 30s;
constexpr Duration pull_retry = 10s;
constexpr Duration missing_retry = 2s;

}  // namespace

void AllocWatch::on(Turn& turn, const Registered& registered) {
  if (registered.heartbeat_ttl == Duration{}) start_over(turn);
  if (!list_call_.is_open() && !pull_call_.is_open()) watch_at_ = turn.now.instant;
}

void AllocWatch::on(Turn& turn, const HeartbeatAnswered& answered) {
  if (answered.was_late) start_over(turn);
  // A server is reachable again, so retry immediately.
  if (watch_at_ != Instant::never()) watch_at_ = turn.now.instant;
}

void AllocWatch::on(Turn& turn, const NodeIdsInUse&) {
  start_over(turn);
  watch_at_ = Instant::never();
  seen_index_ = 0;
  has_listed_ = false;
}

// Requests the full allocation list again. If the servers marked this node down, they may have garbage collected its
// allocations without waking the blocking query.
void AllocWatch::start_over(Turn& turn) {
  list_call_.cancel();
  pull_call_.cancel();
  pulling_.reset();
  watch_index_ = 0;
  is_in_step_ = false;
  watch_at_ = turn.now.instant;
}

void AllocWatch::wake(Turn& turn) {
  if (watch_at_ > turn.now.instant) return;
  watch_at_ = Instant::never();
  if (!registration_.is_registered() || list_call_.is_open() || pull_call_.is_open() || !link_.can_call()) return;
  auto kept = origins_ != nullptr ? origins_->kept_jobs() : std::vector<std::string>{};
  const Duration wait = has_waiting_ ? predecessor_poll : kept.empty() ? max_wait : kept_jobs_poll;
  list_call_.send<wire::rpc::NodeAllocs>(
      turn,
      wire::rpc::NodeAllocsWanted{link_.node_id(), link_.credential(), watch_index_, wait, watch_size_, is_in_step_,
                                  std::move(kept)},
      {"a server to list this node's allocations", wait + watch_timeout},
      [this](Turn& next, const wire::rpc::NodeAllocs& list) { listed(next, list); },
      [this](Turn& next, const CallFailure& failure) { failed(next, failure); });
}

void AllocWatch::listed(Turn& turn, const wire::rpc::NodeAllocs& list) {
  check(!pulling_, "a new list is requested only after the previous one is processed");
  if (origins_ != nullptr && origins_->note(turn, list)) {
    seen_index_ = 0;  // the indexes of two clusters have nothing to do with each other
    return start_over(turn);
  }
  pulling_ = std::make_unique<Pulling>(Pulling{list});
  Pulling& pulling = *pulling_;
  std::uint64_t added = 0;
  for (const auto& [id, index] : list.alloc_modify_indexes) {
    const AllocRunner* const held = allocs_.find(id);
    if (held == nullptr) ++added;
    // Fetch on any index change, because indexes decrease when the servers restore a snapshot.
    if (held == nullptr ? is_file_safe(id) : held->alloc().alloc_modify_index != index) pulling.changed.push_back(id);
  }
  is_in_step_ = false;
  if (list.unchanged == 0)
    find_missing(pulling);
  else if (list.unchanged + list.alloc_modify_indexes.size() != watch_size_ + added)
    return start_over(turn);  // only the whole list tells which allocations are gone
  // Keep allocations running if the servers have an older state, because a newer snapshot may be restored soon.
  if (list.state_index != 0 && list.state_index < seen_index_ && !pulling.missing.empty()) {
    turn.log(world::LogLevel::warn,
             "server state is older than this client's; keeping unknown allocations until the servers catch up. "
             "Restore a newer snapshot or run those jobs again",
             {{"allocations", std::to_string(pulling.missing.size())},
              {"servers_index", std::to_string(list.state_index)},
              {"seen_index", std::to_string(seen_index_)}});
    pulling.missing.clear();
  }
  seen_index_ = std::max(seen_index_, list.state_index);
  pull(turn);
}

void AllocWatch::find_missing(Pulling& pulling) {
  for (const auto& [id, runner] : allocs_.all()) {
    if (origins_ == nullptr || !origins_->is_foreign(id))
      seen_index_ = std::max(seen_index_, runner->alloc().alloc_modify_index);
    else if (origins_->keeps(runner->alloc(), pulling.list))
      continue;
    if (!pulling.list.alloc_modify_indexes.contains(id) && !allocs_.is_being_removed(id)) pulling.missing.push_back(id);
  }
}

// An earlier process has reported these ends, but could not store them. The tasks must not run again.
void AllocWatch::stop_ended(Turn& turn, const wire::rpc::NodeAllocs& list) {
  for (const std::string& id : list.ended)
    if (AllocRunner* const held = allocs_.find(id); held != nullptr && !held->alloc().terminal()) held->destroy(turn);
}

// Requests the next batch, or the next list if no batch is left.
void AllocWatch::pull(Turn& turn) {
  Pulling& pulling = *pulling_;
  wire::rpc::AllocsWanted wanted{.node_id = link_.node_id(), .secret_id = link_.credential()};
  for (std::vector<std::string>* const from : {&pulling.changed, &pulling.missing})
    for (; !from->empty() && wanted.ids.size() < batch_; from->pop_back())
      wanted.ids.push_back(std::move(from->back()));
  if (wanted.ids.empty()) {
    if (!has_listed_) stop_ended(turn, pulling.list);
    allocs_.admit(turn, pulling.list);
    has_waiting_ = !pulling.list.waiting.empty();
    if (!pulling.is_incomplete) {
      watch_index_ = pulling.list.index;
      watch_size_ = pulling.list.unchanged + pulling.list.alloc_modify_indexes.size();
      is_in_step_ = allocs_.all().size() == watch_size_;
      if (!std::exchange(has_listed_, true)) turn.tell(AllocsListed{});
    }
    watch_at_ = turn.now.instant + (pulling.is_incomplete ? link_.backoff(turn, missing_retry) : Duration{});
    batch_ = max_batch;
    pulling_.reset();
    return;
  }
  pulling.asked = {wanted.ids.begin(), wanted.ids.end()};
  // Require a response from the leader or from a state at least as new as these allocations.
  for (const std::string& id : wanted.ids) {
    if (const auto in_list = pulling.list.alloc_modify_indexes.find(id);
        in_list != pulling.list.alloc_modify_indexes.end())
      wanted.min_index = std::max(wanted.min_index, in_list->second);
    if (const AllocRunner* const held = allocs_.find(id))
      wanted.min_index = std::max(wanted.min_index, held->alloc().alloc_modify_index);
  }
  pull_call_.send<wire::rpc::Allocs>(
      turn, std::move(wanted), parts::Wait::limited_elsewhere("a server to send allocations", watch_timeout),
      [this](Turn& next, const wire::rpc::Allocs& allocs) { pulled(next, allocs); },
      [this](Turn& next, const CallFailure& failure) { failed(next, failure); });
}

void AllocWatch::pulled(Turn& turn, const wire::rpc::Allocs& allocs) {
  check(pulling_ != nullptr, "fetched allocations arrive only while an allocation list is being processed");
  lost_pulls_ = 0;
  for (const model::Allocation& alloc : allocs.allocs)
    if (pulling_->asked.erase(alloc.id) > 0 && alloc.node_id == link_.node_id()) allocs_.put(turn, alloc);
  for (const std::string& id : std::exchange(pulling_->asked, {})) {
    if (pulling_->list.alloc_modify_indexes.contains(id)) {
      pulling_->is_incomplete = true;
      turn.log(world::LogLevel::debug, "listed allocation was not found", {{"alloc_id", id}});
    } else {
      allocs_.remove(turn, id);
    }
  }
  turn.tell(AllocsPulled{});
  pull(turn);
}

void AllocWatch::failed(Turn& turn, const CallFailure& failure) {
  using enum wire::rpc::FailureCode;
  // Lists arrive but allocations do not, as on a path that drops large packets. Heartbeats would keep attracting work,
  // so they pause until a registration, which is large too, has got through.
  if (pulling_ && failure.code == unavailable && ++lost_pulls_ % 2 == 0) registration_.lost(turn.now.instant);
  // The query for the list is always open, so each restart of a server breaks it. Heartbeat reports lasting trouble.
  const bool is_minor = !pulling_ && (failure.code == unavailable || failure.code == not_sent);
  pulling_.reset();
  if (failure.code == wrong_secret || failure.code == node_not_found) {
    turn.log(world::LogLevel::debug, "re-registering node to refresh its secret", {{"error", failure.message}});
    return registration_.lost(turn.now.instant + link_.backoff(turn, missing_retry));
  }
  turn.log(is_minor ? world::LogLevel::info : world::LogLevel::error, "error querying node allocations",
           {{"error", failure.message}});
  if (failure.code == too_large) batch_ = std::max<std::size_t>(1, batch_ / 2);
  watch_at_ = turn.now.instant + link_.retry_delay(turn, failure, pull_retry);
}

}  // namespace core::client
