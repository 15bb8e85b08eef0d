#include "simulator/rules/coverage/command_points.hpp"
#include "simulator/scenario/own_jobs.hpp"

namespace simulator::coverage {

namespace model = core::model;
namespace state = core::state;

void CommandPoints::committed(const checkers::Commit& commit) {
  if (commit.entry.kind == core::raft::EntryKind::newer_command)
    coverage_.reached("a command of a newer level was written");
  if (commit.command == nullptr) return;
  core::base::visit(
      [&](const auto& command) {
        if constexpr (requires { on(command, commit.sight.state); }) on(command, commit.sight.state);
      },
      *commit.command);
}

void CommandPoints::on(const state::RegisterNode&, const state::State&) { coverage_.reached("a node registered"); }

void CommandPoints::on(const state::UpdateNodeStatus& command, const state::State&) {
  if (command.status == model::NodeStatus::down) {
    coverage_.reached("a node was marked down");
    down_.insert(command.node_id);
  } else if (command.status == model::NodeStatus::ready && down_.erase(command.node_id) > 0) {
    coverage_.reached("a node came back up after it was marked down");
  }
}

void CommandPoints::on(const state::RegisterJob& command, const state::State& now) {
  const auto job = now.job(command.job.namespace_, command.job.id);
  if (command.job.id == heal_job) return;
  coverage_.reached("a job was registered");
  if (job && job->version > 0) coverage_.reached("a job was changed");
}

void CommandPoints::on(const state::DeregisterJob&, const state::State&) { coverage_.reached("a job was stopped"); }

void CommandPoints::on(const state::RestoreSnapshot& command, const state::State&) {
  if (command.last) coverage_.reached("a saved state was restored");
  if (command.restore_id.empty()) coverage_.reached("a restore was given up");
}

void CommandPoints::on(const state::UpdateDesiredTransition& command, const state::State&) {
  for (const auto& [id, wish] : command.transitions) {
    if (wish.has_restart_turn()) coverage_.reached("an allocation got its turn to restart");
    if (wish.restart_turn && !wish.restart_turn->halted.empty()) coverage_.reached("a rolling restart halted");
  }
}

void CommandPoints::on(const state::UpdateRebalance& command, const state::State&) {
  for (const state::MoveChange& change : command.moves)
    if (change.status == core::model::MoveStatus::complete) coverage_.reached("a rebalance moved an allocation");
  if (command.status == core::model::RebalanceStatus::halted) coverage_.reached("a rebalance halted");
}

void CommandPoints::on(const state::ChangeGates& command, const state::State& state) {
  using core::model::GateStage;
  for (const state::GateChange& change : command.changes) {
    const auto job = state.job(change.namespace_, change.job_id);
    if (change.returns_slot) coverage_.reached("a child gave its slot back");
    if (change.skipped) coverage_.reached("a handler was not needed");
    if (job == nullptr || !change.eval || change.skipped || change.returns_slot) continue;
    if (change.stage == GateStage::failed) {
      coverage_.reached("a dependency failed");
      continue;
    }
    if (job->is_service() && job->version > 0 && !change.met_by.empty())
      coverage_.reached("a later version of a service was admitted");
    if (job->dependencies && !job->dependencies->jobs.empty() && !job->dependencies->jobs.front().match.empty())
      coverage_.reached("a run with matching metadata met a dependency");
    if (!change.met_by.empty() && change.met_by.front().job_id.contains("/periodic-"))
      coverage_.reached("a launch met the dependency of another");
    if (change.stage == GateStage::placing) coverage_.reached("a queue released a job");
    if (job->dependencies) coverage_.reached("a dependency was met");
    if (job->parameterized_job && job->parameterized_job->max_concurrent > 0)
      coverage_.reached("a dispatch got a slot");
  }
}

void CommandPoints::on(const state::HoldJob& command, const state::State&) {
  if (!command.held) coverage_.reached("a held job was released");
}

void CommandPoints::on(const state::ChangeVariable& command, const state::State&) {
  if (command.change == model::VariableChange::reseal) coverage_.reached("variables were sealed anew");
}

void CommandPoints::on(const state::PutRows& command, const state::State& now) {
  for (const state::SnapshotEntry& entry : command.rows) {
    const auto* const put = core::base::get_if<state::AclTokenRecord>(&entry.record);
    if (put != nullptr && put->token->name.starts_with("JWT-")) coverage_.reached("a user logged in");
    const auto token = put == nullptr ? nullptr : now.row<state::AclTokens>(put->token->accessor_id);
    // It is new here, and was made before.
    if (token != nullptr && token->create_index == token->modify_index &&
        token->create_time.unix_ns < command.time.unix_ns)
      coverage_.reached("a token was copied from another region");
  }
}

void CommandPoints::on(const state::DeleteRows& command, const state::State& now) {
  for (const state::SnapshotEntry& entry : command.rows)
    if (const auto* const gone = core::base::get_if<state::RootKeyRecord>(&entry.record);
        gone != nullptr && now.row<state::RootKeys>(gone->key->key_id) == nullptr)
      coverage_.reached("a root key was removed");
}

void CommandPoints::on(const state::UpdateEvals& command, const state::State&) {
  for (const model::Evaluation& eval : command.evals) {
    if (eval.status == model::EvalStatus::blocked) {
      if (blocked_.insert(eval.id).second) coverage_.reached("an evaluation was blocked");
    } else if (eval.status == model::EvalStatus::canceled) {
      coverage_.reached("an evaluation was canceled");
      blocked_.erase(eval.id);
    } else if (eval.status == model::EvalStatus::failed) {
      coverage_.reached("an evaluation failed");
      blocked_.erase(eval.id);
    } else if (eval.status == model::EvalStatus::complete && blocked_.erase(eval.id) > 0) {
      coverage_.reached("a blocked evaluation was woken");
    }
  }
}

void CommandPoints::on(const state::ApplyPlanResult& command, const state::State& now) {
  for (const model::AllocStop& stop : command.stops)
    if (stop.client_status == model::ClientStatus::lost)
      coverage_.reached("an allocation was lost");
    else
      coverage_.reached("an allocation was stopped");
  for (const model::Allocation& placed : command.placements) {
    if (placed.create_index != 0) continue;  // an update in place
    coverage_.reached("an allocation was placed");
    if (placed.previous_allocation.empty()) continue;
    const auto previous = now.alloc(placed.previous_allocation);
    if (previous && previous->client_status == model::ClientStatus::lost)
      coverage_.reached("a lost allocation was replaced");
  }
}

void CommandPoints::on(const state::UpdateAllocsFromClient& command, const state::State& now) {
  for (const model::Allocation& reported : command.allocs) {
    const auto alloc = now.alloc(reported.id);
    if (!alloc) continue;
    if (alloc->server_terminal() && reported.client_status == model::ClientStatus::running)
      coverage_.reached("a client reported on an allocation that was to stop");
    if (reported.client_status == model::ClientStatus::complete) coverage_.reached("an allocation completed");
    if (reported.client_status == model::ClientStatus::failed) coverage_.reached("an allocation failed");
  }
}

}  // namespace simulator::coverage
