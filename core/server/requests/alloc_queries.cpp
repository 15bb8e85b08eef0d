#include "core/server/requests/alloc_queries.hpp"

#include <algorithm>
#include <utility>

#include "core/describe/hash.hpp"
#include "core/server/leader/predecessors.hpp"
#include "core/state/shortlists.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "core/wire/rpc/framing.hpp"

namespace core::server {

using wire::rpc::Failure;
using wire::rpc::FailureCode;

namespace {

constexpr std::string_view node_allocs_key = "node:";  // core/state/watch.hpp
constexpr Duration leaderless_timeout = 10s;           // then clients are sent to other servers
constexpr Duration max_wait_allowed = 10min;
constexpr std::size_t max_allocs_a_request = 4096;
constexpr std::size_t few_allocs = 4;  // requests up to this size skip the frame size check
constexpr std::size_t max_waiting_nodes = 200'000;
// a node normally has one blocking call; calls from dead connections expire soon
constexpr std::size_t max_waits_of_a_node = 8;
constexpr std::size_t max_nodes_in_step = 50;  // the queries of further nodes are staggered

// Clients that connect together would time out together for ever, and after a restore each timeout bypasses the pace.
// So each node has its own phase in the period. Its first query ends early, and the next ones last nearly the whole
// period.
Duration staggered(Duration period, Instant now, const std::string& node_id) {
  const std::uint64_t phase = describe::hash_of(node_id) + static_cast<std::uint64_t>(now.ns);
  return period - Duration(phase % static_cast<std::uint64_t>(period.count()));
}

}  // namespace

std::optional<Failure> AllocQueries::refusal(Now now, const wire::rpc::NodeAllocsWanted& body) {
  if (const auto node = state().node(body.node_id))
    if (auto refused = credentials_.refusal(state(), *node, body.secret_id, now.wall)) return refused;
  return reason_to_leave(now);
}

// Such a server learns of no changes. A leader always does, and there may be no other server.
std::optional<Failure> AllocQueries::reason_to_leave(Now now) const {
  if (is_impaired_ && !replica_->is_leader())
    return Failure{"rpc error: this server is impaired", FailureCode::no_leader};
  return send_away_at_ <= now.instant ? std::optional(no_leader()) : std::nullopt;
}

std::optional<Failure> AllocQueries::refusal(Now, const wire::rpc::AllocsWanted& body) {
  if (body.ids.size() <= max_allocs_a_request) return std::nullopt;
  return Failure{"too many allocations requested", FailureCode::refused};
}

void AllocQueries::serve(Turn& turn, const Asked& asked, const wire::rpc::NodeAllocsWanted& body) {
  if (answer_allocs(turn, asked, body, body.max_wait <= Duration{})) return;
  Duration wait = std::min<Duration>(body.max_wait, max_wait_allowed);
  if (waits_.node_count() >= max_nodes_in_step) wait = staggered(wait, turn.now.instant, body.node_id);
  if (waits_.node_count() >= max_waiting_nodes)
    return turn.reply(asked, Failure{"too many nodes are waiting for allocations", FailureCode::unavailable});
  if (waits_.count_of(body.node_id) >= max_waits_of_a_node)
    return turn.reply(asked, Failure{"too many blocking calls from this node", FailureCode::unavailable});
  waits_.add(body.node_id, {asked, turn.now.instant + wait});
}

void AllocQueries::serve(Turn& turn, const Asked& asked, const wire::rpc::AllocsWanted& body) {
  wire::rpc::Allocs out;
  const auto node = state().node(body.node_id);
  if (node != nullptr)
    if (auto refused = credentials_.refusal(state(), *node, body.secret_id, turn.now.wall))
      return turn.reply(asked, std::move(*refused));
  // Only a server of an earlier release may name no node. Nobody can prove to be a node that is not registered.
  const auto may_read = [&](const model::Allocation& alloc) {
    return body.node_id.empty() || (node != nullptr && alloc.node_id == node->id);
  };
  // Each allocation includes its whole job. Reject a response that would exceed the frame size before encoding it.
  std::map<std::pair<std::string, std::uint64_t>, std::size_t> job_bytes;
  std::size_t bytes = 0;
  for (const std::string& id : body.ids) {
    const auto alloc = state().alloc(id);
    if (alloc == nullptr || !may_read(*alloc)) continue;
    if (alloc->job != nullptr && body.ids.size() > few_allocs) {
      const auto [job, is_new] = job_bytes.try_emplace({alloc->job->id, alloc->job->job_modify_index});
      if (is_new) job->second = wire::protobuf::encode(*alloc->job).size();
      bytes += job->second;
    }
    if (bytes > wire::rpc::max_frame_bytes)
      return turn.reply(asked, Failure{wire::rpc::too_large_text, FailureCode::too_large});
    out.allocs.push_back(*alloc);
  }
  turn.reply(asked, std::move(out));
}

bool AllocQueries::answer_allocs(Turn& turn, const Asked& asked, const wire::rpc::NodeAllocsWanted& body,
                                 bool timed_out) {
  // The client's index can be ahead only if an older state was restored. Then everything counts as changed.
  const bool knows = body.min_index <= state().index();
  wire::rpc::NodeAllocs out;
  std::uint64_t newest = 0;
  const auto list = [&](std::string_view id, std::uint64_t index) {
    newest = std::max(newest, index);
    out.alloc_modify_indexes.emplace(id, index);
  };
  const std::uint64_t known_until = knows ? body.min_index : 0;
  const std::size_t count = state().allocs_changed_on_node(body.node_id, known_until, list);
  const bool has_news = newest != 0 || count < body.listed;
  if (!has_news && known_until != 0 && !timed_out) return false;
  if (known_until != 0 && (!body.takes_changes || count < body.listed))
    state().allocs_changed_on_node(body.node_id, 0, list);
  out.unchanged = count - out.alloc_modify_indexes.size();
  if (state().shortlists().use_of(body.node_id).successors != 0)
    state().live_allocs_of_node(body.node_id, [&](const state::Ref<model::Allocation>& alloc) {
      if (waits_for_predecessor(state(), *alloc, turn.now.wall)) out.waiting.push_back(alloc->id);
      return true;
    });
  // The first list sets how new the state of every server must be that answers later.
  out.index = std::max({newest, known_until == 0 ? state().index() : known_until, std::uint64_t{1}});
  out.state_index = std::max(state().index(), std::uint64_t{1});  // a client takes zero for the first release
  out.cluster_id = state().cluster_id();
  for (const std::string& job : body.kept_jobs)
    if (const std::size_t slash = job.find('/'); state().job(job.substr(0, slash), job.substr(slash + 1)) != nullptr)
      out.known_jobs.push_back(job);
  if (body.min_index == 0)
    state().ended_allocs_of_node(body.node_id, [&](std::string_view id, std::uint64_t) { out.ended.emplace_back(id); });
  turn.reply(asked, std::move(out));
  return true;
}

// Called when the node's allocations change or a wait expires.
void AllocQueries::answer_waiting(Turn& turn, const std::string& node_id) {
  waits_.end_if(node_id, [&](const AllocWaits::Wait& one) {
    const auto& body = base::get<wire::rpc::NodeAllocsWanted>(one.asked.body);
    return answer_allocs(turn, one.asked, body, one.until <= turn.now.instant);
  });
}

void AllocQueries::on(Turn& turn, const Consensus::Applied& applied) {
  // What clients report changes no alloc_modify_index.
  if (applied.command != nullptr && base::holds_alternative<state::UpdateAllocsFromClient>(*applied.command)) return;
  for (const state::Touched& row : applied.result.touched)
    if (row.table == state::Table::allocs && row.key.starts_with(node_allocs_key))
      answer_waiting(turn, row.key.substr(node_allocs_key.size()));
}

void AllocQueries::on(Turn& turn, const ImpairmentChanged& changed) {
  is_impaired_ = changed.is_impaired;
  wake(turn);
}

void AllocQueries::on(Turn& turn, const Consensus::StateReplaced&) {
  to_refresh_ = waits_.nodes();
  refresh_some(turn);
}

// After a restore each client fetches all its allocations, and reports on them. Unpaced, that overloads the servers
// until they lose their leader.
void AllocQueries::refresh_some(Turn& turn) {
  constexpr Duration time_per_alloc = 500us;
  Duration pause{};
  for (; pause < 100ms && !to_refresh_.empty(); to_refresh_.pop_back()) {
    const std::string& node_id = to_refresh_.back();
    const std::size_t waiting = waits_.count_of(node_id);
    answer_waiting(turn, node_id);
    std::int64_t allocs = 1;
    if (waits_.count_of(node_id) < waiting)
      state().allocs_changed_on_node(node_id, 0, [&](std::string_view, std::uint64_t) { ++allocs; });
    pause += allocs * time_per_alloc;
  }
  refresh_at_ = to_refresh_.empty() ? Instant::never() : turn.now.instant + pause;
}

void AllocQueries::on(Turn& turn, const Consensus::LeadershipChanged&) {
  send_away_at_ = pool_.leader_address() ? Instant::never() : turn.now.instant + leaderless_timeout;
}

void AllocQueries::wake(Turn& turn) {
  if (refresh_at_ <= turn.now.instant) refresh_some(turn);
  while (waits_.deadline() <= turn.now.instant) answer_waiting(turn, std::string(waits_.first_due()));
  const auto reason = reason_to_leave(turn.now);
  if (!reason) return;
  for (const std::string& node_id : waits_.nodes())
    waits_.end_if(node_id, [&](const AllocWaits::Wait& one) {
      turn.reply(one.asked, *reason);
      return true;
    });
}

}  // namespace core::server
