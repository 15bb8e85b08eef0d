// Serves RPCs from other agents. Any server answers some reads from its own state. Other calls are forwarded to the
// leader, or held until there is one.
#include <algorithm>

#include <fmt/format.h>

#include "core/server/impl.hpp"
#include "core/server/predecessors.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "core/wire/rpc/framing.hpp"

namespace core::server {

using wire::rpc::Failure;
using wire::rpc::FailureCode;

namespace {

constexpr Duration max_wait_allowed = 10min;
constexpr std::size_t max_allocs_a_request = 4096;
constexpr std::size_t few_allocs = 4;  // requests up to this size skip the frame size check
constexpr std::size_t max_waiting_nodes = 200'000;
// a node normally has one blocking call; calls from dead connections expire soon
constexpr std::size_t max_waits_of_a_node = 8;

/// Visits the ID and alloc_modify_index of each allocation on the node.
void each_alloc_index(const state::State& state, std::string_view node_id,
                      base::FunctionRef<void(std::string_view, std::uint64_t)> visit) {
  state.ended_allocs_of_node(node_id, visit);
  state.live_allocs_of_node(node_id, [&](const state::Ref<model::Allocation>& alloc) {
    visit(alloc->id, alloc->alloc_modify_index);
    return true;
  });
}

// Whether any server may answer from its own state. All other calls need the leader.
bool any_server_may_answer(const wire::rpc::Body& body) {
  return base::holds_alternative<wire::rpc::NodeAllocsWanted>(body) ||
         base::holds_alternative<wire::rpc::AllocsWanted>(body) ||
         base::holds_alternative<wire::rpc::RaftPeersWanted>(body) || base::holds_alternative<wire::rpc::Cancel>(body);
}

}  // namespace

void Server::Impl::reply(const Asked& asked, wire::rpc::Body body, Effects& effects) {
  effects.outputs.push_back(Reply{asked.connection, asked.call, std::move(body)});
}

void Server::Impl::fail(const Asked& asked, FailureCode code, std::string message, Effects& effects) {
  reply(asked, Failure{std::move(message), code}, effects);
}

void Server::Impl::asked(Now now, const Asked& asked, Effects& effects) {
  if (any_server_may_answer(asked.body) || is_established()) return serve(now, asked, effects);
  ask_leader(now, asked, Duration{}, effects);
}

void Server::Impl::ask_leader(Now now, Asked asked, Duration wait, Effects& effects) {
  const auto leader = leader_address();
  if (!leader || consensus_->is_leader()) return hold(now, std::move(asked), effects);
  const wire::rpc::CallId call{++last_call_};
  effects.outputs.push_back(Call{call, *leader, asked.body, wait});
  calls_.emplace(call, Forwarded{std::move(asked), *leader});
}

// Resends forwarded calls to the new leader, because the old one may be frozen. Client calls are safe to repeat, since
// clients retry them anyway.
void Server::Impl::ask_new_leader(Now now, Effects& effects) {
  const auto leader = leader_address();
  if (!leader) return;
  std::vector<Asked> again;
  std::erase_if(calls_, [&](auto& call) {
    auto* forwarded = base::get_if<Forwarded>(&call.second);
    if (forwarded == nullptr || forwarded->to == *leader) return false;
    again.push_back(std::move(forwarded->asked));
    return true;
  });
  for (const Asked& one : again) asked(now, one, effects);
}

// Returns true, after forwarding, holding or failing the call, if the client has seen a newer state than this server
// has. A leader with a valid lease returns false, because the client can be ahead of it only if an operator restored an
// older state.
bool Server::Impl::lags(Now now, const Asked& asked, std::uint64_t min_index, Duration wait, Effects& effects) {
  if (min_index <= consensus_->state().index()) return false;
  if (is_established() && consensus_->raft()->lease_valid(now.instant)) return false;
  if (is_established())
    fail(asked, FailureCode::no_leader, "No cluster leader", effects);
  else
    ask_leader(now, asked, wait, effects);
  return true;
}

void Server::Impl::hold(Now now, Asked asked, Effects& effects) {
  if (held_.size() >= max_held_requests) return fail(asked, FailureCode::no_leader, "No cluster leader", effects);
  held_.push_back({std::move(asked), now.instant + hold_timeout});
}

void Server::Impl::release_held(Now now, Effects& effects) {
  const bool can_go = is_established() || (leader_address() && !consensus_->is_leader());
  while (!held_.empty() && (can_go || held_.front().until <= now.instant)) {
    Asked next = std::move(held_.front().asked);
    held_.pop_front();
    if (can_go)
      asked(now, next, effects);
    else if (consensus_->is_leader())
      fail(next, FailureCode::unavailable, "Not ready to serve consistent reads", effects);
    else
      fail(next, FailureCode::no_leader, "No cluster leader", effects);
  }
}

void Server::Impl::serve(Now now, const Asked& asked, Effects& effects) {
  base::visit(
      [&]<class T>(const T& body) {
        if constexpr (requires { on(now, asked, body, effects); }) {
          on(now, asked, body, effects);
        } else if constexpr (requires(Nodes& nodes, const Caller& caller) {
                               nodes.serve(now, caller, body, effects);
                             }) {
          lead(now, effects, [&](Leadership& leadership) {
            leadership.get<Nodes>().serve(now, {asked.connection, asked.call}, body, effects);
          });
        } else if constexpr (std::same_as<T, wire::rpc::CsiClaimWanted>) {
          lead(now, effects, [&](Leadership& leadership) {
            leadership.get<CsiClaims>().serve(now, {asked.connection, asked.call}, body, effects);
          });
        } else if constexpr (std::same_as<T, wire::rpc::RaftPeersWanted>) {
          wire::rpc::RaftPeers peers;
          for (const raft::Server& server : consensus_->raft()->configuration().servers)
            peers.server_ids.push_back(server.id);
          peers.candidates = candidates_;
          reply(asked, std::move(peers), effects);
        } else if constexpr (std::same_as<T, wire::rpc::Cancel>) {
          // The caller has cancelled the call. No action is needed, because a blocking call times out.
        } else {
          fail(asked, FailureCode::unavailable, "rpc error: not a request", effects);
        }
      },
      asked.body);
}

bool Server::Impl::answer_allocs(Now, const Asked& asked, const wire::rpc::NodeAllocsWanted& body, bool timed_out,
                                 Effects& effects) {
  std::uint64_t newest = 0;
  std::uint64_t count = 0;
  each_alloc_index(state(), body.node_id, [&](std::string_view, std::uint64_t index) {
    newest = std::max(newest, index);
    ++count;
  });
  // The client's index can be ahead only if an older state was restored. Then everything counts as changed.
  const bool knows = body.min_index <= consensus_->state().index();
  const bool has_news = newest > body.min_index || count < body.listed;
  if (!has_news && body.min_index != 0 && knows && !timed_out) return false;
  wire::rpc::NodeAllocs out;
  each_alloc_index(state(), body.node_id,
                   [&](std::string_view id, std::uint64_t index) { out.alloc_modify_indexes.emplace(id, index); });
  state().live_allocs_of_node(body.node_id, [&](const state::Ref<model::Allocation>& alloc) {
    if (waits_for_predecessor(state(), *alloc)) out.waiting.push_back(alloc->id);
    return true;
  });
  out.index = std::max({newest, knows ? body.min_index : 0, std::uint64_t{1}});
  out.state_index = consensus_->state().index();
  reply(asked, std::move(out), effects);
  return true;
}

void Server::Impl::on(Now now, const Asked& asked, const wire::rpc::NodeAllocsWanted& body, Effects& effects) {
  const auto node = consensus_->state().node(body.node_id);
  auto refusal = node ? credentials_.refusal(consensus_->state(), *node, body.secret_id, now.wall) : std::nullopt;
  if (refusal) return reply(asked, std::move(*refusal), effects);
  if (send_away_at_ <= now.instant) return fail(asked, FailureCode::no_leader, "No cluster leader", effects);
  if (lags(now, asked, body.min_index, body.max_wait, effects)) return;
  if (answer_allocs(now, asked, body, body.max_wait <= Duration{}, effects)) return;
  const Instant until = now.instant + std::min<Duration>(body.max_wait, max_wait_allowed);
  if (alloc_waits_.node_count() >= max_waiting_nodes)
    return fail(asked, FailureCode::unavailable, "too many nodes are waiting for allocations", effects);
  if (alloc_waits_.count_of(body.node_id) >= max_waits_of_a_node)
    return fail(asked, FailureCode::unavailable, "too many blocking calls from this node", effects);
  alloc_waits_.add(body.node_id, {asked, until});
}

// A server without a leader gets no updates, so send its waiting clients to other servers.
void Server::Impl::send_waiting_away(Effects& effects) {
  for (const std::string& node_id : alloc_waits_.nodes())
    alloc_waits_.end_if(node_id, [&](const AllocWaits::Wait& one) {
      fail(one.asked, FailureCode::no_leader, "No cluster leader", effects);
      return true;
    });
}

// Called when the node's allocations change or a wait expires.
void Server::Impl::answer_waiting(Now now, const std::string& node_id, Effects& effects) {
  alloc_waits_.end_if(node_id, [&](const AllocWaits::Wait& one) {
    const auto& body = base::get<wire::rpc::NodeAllocsWanted>(one.asked.body);
    return answer_allocs(now, one.asked, body, one.until <= now.instant, effects);
  });
}

void Server::Impl::on(Now now, const Asked& asked, const wire::rpc::AllocsWanted& body, Effects& effects) {
  if (body.ids.size() > max_allocs_a_request)
    return fail(asked, FailureCode::refused, "too many allocations requested", effects);
  if (lags(now, asked, body.min_index, Duration{}, effects)) return;
  wire::rpc::Allocs out;
  // Each allocation includes its whole job. Reject a response that would exceed the frame size before encoding it.
  std::map<std::pair<std::string, std::uint64_t>, std::size_t> job_bytes;
  std::size_t bytes = 0;
  for (const std::string& id : body.ids) {
    const auto alloc = consensus_->state().alloc(id);
    if (alloc == nullptr) continue;
    if (alloc->job != nullptr && body.ids.size() > few_allocs) {
      const auto [job, is_new] = job_bytes.try_emplace({alloc->job->id, alloc->job->job_modify_index});
      if (is_new) job->second = wire::protobuf::encode(*alloc->job).size();
      bytes += job->second;
    }
    if (bytes > wire::rpc::max_frame_bytes)
      return fail(asked, FailureCode::too_large, wire::rpc::too_large_text, effects);
    out.allocs.push_back(*alloc);
  }
  reply(asked, std::move(out), effects);
}

}  // namespace core::server
