// A rebalance and the migration marks of its allocations change in one command, so they always agree.
#include <map>
#include <utility>

#include <fmt/format.h>

#include "core/state/apply.hpp"

namespace core::state {

Apply::Error Apply::on(const StartRebalance& command) {
  if (auto error = check_id("rebalance", command.rebalance.id); !error.empty()) return error;
  if (const auto* const row = tables_.rows<Rebalances>().find(Rebalances::latest)) {
    if (row->value->is_running())
      return with_code(ErrorCode::conflict, fmt::format("rebalance {} is still running", row->value->id));
    erase_row<Rebalances>(std::string(Rebalances::latest));
  }
  put_row<Rebalances>(command.rebalance);
  return {};
}

Apply::Error Apply::on(const UpdateRebalance& command) {
  const auto* const row = tables_.rows<Rebalances>().find(Rebalances::latest);
  if (row == nullptr || row->value->id != command.rebalance_id || !row->value->is_running())
    return with_code(ErrorCode::conflict, fmt::format("rebalance {} is not running", command.rebalance_id));
  for (const MoveChange& change : command.moves)
    if (change.move >= row->value->moves.size()) return fmt::format("the rebalance has no move {}", change.move);
  if (auto error = check_evals(command.evals); !error.empty()) return error;

  model::Rebalance rebalance = *row->value;
  std::map<std::string, bool> changed;  // by job, before this command
  for (const MoveChange& change : command.moves) {
    model::RebalanceMove& move = rebalance.moves[change.move];
    const auto [job, is_new] = changed.try_emplace(job_key(move.namespace_, move.job_id));
    if (is_new) job->second = has_job_changed(job->first, command.chosen_at_index);
    if (!job->second) change_move(move, change);
  }
  rebalance.status = command.status;
  rebalance.status_description = command.description;
  if (!rebalance.is_running())
    for (model::RebalanceMove& move : rebalance.moves)
      change_move(move,
                  {.status = model::MoveStatus::skipped,
                   .description = move.status == model::MoveStatus::moving ? "the rebalance ended during this move"
                                                                           : "the rebalance has ended"});
  put_row<Rebalances>(std::move(rebalance));
  put_evals(command.evals);
  return {};
}

void Apply::change_move(model::RebalanceMove& move, const MoveChange& change) {
  if (!move.is_open()) return;
  const bool begins = change.status == model::MoveStatus::moving;
  move.status = change.status;
  move.status_description = change.description;
  if (begins) move.alloc_id = change.alloc_id;
  const auto* const row = tables_.allocs().find(move.alloc_id);
  if (row == nullptr || row->value->terminal()) return;
  if (!begins && row->value->desired_transition.migrate_to.empty()) return;
  model::DesiredTransition mark;
  mark.migrate = begins;
  if (begins) mark.migrate_to = move.to_node_id;
  wish(move.alloc_id, mark);
}

}  // namespace core::state
