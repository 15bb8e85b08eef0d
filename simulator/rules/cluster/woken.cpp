#include "simulator/rules/cluster/woken.hpp"

#include <utility>

#include <fmt/format.h>

#include "simulator/rules/cluster/room.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

// All that was written is committed, and no evaluation or plan is under way.
bool is_idle(const core::server::Server& server) {
  const auto stats = server.stats();
  return stats.broker_ready + stats.broker_waiting + stats.broker_unacked + stats.plan_queue == 0 &&
         server.raft()->last_index() == server.raft()->commit_index();
}

}  // namespace

std::optional<std::string> Woken::committed(const Commit& commit) {
  const auto* const garbage =
      commit.command == nullptr ? nullptr : core::base::get_if<core::state::DeleteEvals>(commit.command);
  if (garbage == nullptr || commit.before == nullptr) return std::nullopt;
  // After a restore, the indexes of rows are ahead of the log's.
  const std::uint64_t index = commit.entry.index.value + (commit.before->index() - commit.before->log_index());
  for (const std::string& id : garbage->alloc_ids)
    if (const auto alloc = commit.before->alloc(id);
        alloc && alloc->client_status != core::model::ClientStatus::complete)
      collected_at_[alloc->job_id] = index;
  return std::nullopt;
}

std::optional<std::string> Woken::at_intervals(const Round& round) {
  const auto leader = round.cluster.established_leader(region_);
  const core::server::Server* const server = leader ? round.cluster.server(*leader) : nullptr;
  const core::raft::Term term = server == nullptr ? core::raft::Term{} : server->raft()->term();
  const bool same = leader == std::exchange(leader_, leader) && term == std::exchange(term_, term);
  if (server == nullptr || !same || !is_idle(*server)) {
    since_.clear();
    return std::nullopt;
  }
  // Nothing has changed, and nobody waited beside room.
  if (std::exchange(index_, server->state().index()) == server->state().index() && since_.empty()) return std::nullopt;
  const core::WallTime wall{io_sim::world_began_unix_ns + round.at.ns};
  std::map<std::string, TrueTime> since;
  std::optional<std::string> wrong;
  std::size_t looked_at = 0;
  server->state().evals("", [&](const core::state::Ref<core::model::Evaluation>& eval) {
    if (eval->status != core::model::EvalStatus::blocked) return true;
    const auto collected = collected_at_.find(eval->job_id);
    if (collected != collected_at_.end() && collected->second > eval->snapshot_index) return true;
    if (++looked_at > max_looked_at) return false;
    if (!judged(would_be_placed(server->state(), *eval, wall))) return true;
    const auto before = since_.find(eval->id);
    const TrueTime first = before == since_.end() ? round.at : before->second;
    since.emplace(eval->id, first);
    const bool refused = eval->triggered_by == core::model::EvalTrigger::max_plan_attempts;
    if (round.at - first > (refused ? refused_patience : patience))
      wrong = fmt::format(
          "evaluation {} of job {} is blocked, although there has been capacity for {} s and {} is idle",
          eval->id.substr(0, 8), eval->job_id, (round.at - first).count() / 1'000'000'000, round.cluster.name(*leader));
    return !wrong;
  });
  since_ = std::move(since);
  return wrong;
}

}  // namespace simulator::checkers
