#include "simulator/rules/cluster/overdue.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;

/// Whether any group is past its progress deadline with too few healthy allocations.
bool is_late(const model::Deployment& deployment, core::WallTime now) {
  return std::ranges::any_of(deployment.task_groups, [&](const auto& entry) {
    const model::DeploymentState& group = entry.second;
    return !group.is_done() && group.require_progress_by.is_set() && group.require_progress_by <= now;
  });
}

}  // namespace

std::optional<std::string> Overdue::at_intervals(const Round& round) {
  const auto leader = round.cluster.established_leader(region_);
  const core::server::Server* const server = leader ? round.cluster.server(*leader) : nullptr;
  const core::raft::Term term = server == nullptr ? core::raft::Term{} : server->raft()->term();
  const bool same = leader == std::exchange(leader_, leader) && term == std::exchange(term_, term);
  if (server == nullptr || !same) since_.clear();
  if (server == nullptr) return std::nullopt;

  const core::WallTime wall = round.cluster.world().clock_reading(*leader).wall;
  std::map<std::string, TrueTime> since;
  std::optional<std::string> wrong;
  server->state().deployments("", [&](const core::state::Ref<model::Deployment>& deployment) {
    if (!deployment->active() || deployment->status == model::DeploymentStatus::paused) return true;
    // Skip a deployment whose job was purged, stopped or updated, because the scheduler cancels it.
    const auto job = server->state().job(deployment->namespace_, deployment->job_id);
    if (job == nullptr || job->stop || job->version != deployment->job_version) return true;
    if (!is_late(*deployment, wall)) return true;
    const auto before = since_.find(deployment->id);
    const TrueTime first = before == since_.end() ? round.at : before->second;
    since.emplace(deployment->id, first);
    if (round.at - first > patience)
      wrong = fmt::format("deployment {} of job {} missed its progress deadline, but {} has not failed it after {} s",
                          deployment->id.substr(0, 8), deployment->job_id, round.cluster.name(*leader),
                          (round.at - first).count() / 1'000'000'000);
    return !wrong;
  });
  since_ = std::move(since);
  return wrong;
}

}  // namespace simulator::checkers
