#include "simulator/rules/cluster/collected.hpp"

#include <fmt/format.h>

namespace simulator::checkers {

namespace model = core::model;

std::optional<std::string> Collected::committed(const Commit& commit) {
  const auto* const garbage =
      commit.command == nullptr ? nullptr : core::base::get_if<core::state::DeleteEvals>(commit.command);
  if (garbage == nullptr || commit.before == nullptr) return std::nullopt;
  // Check the state from before this event, because the garbage collector made its decision before the event.
  const core::state::State& before = *commit.before;
  const core::state::State& after = commit.sight.state;
  for (const std::string& id : garbage->alloc_ids)
    if (const auto alloc = before.alloc(id); alloc != nullptr && !alloc->client_terminal())
      return fmt::format("allocation {} of job {} was garbage collected before its client reported it as terminal", id,
                         alloc->job_id);
  // While the broker is paused, an operator may delete any evaluation.
  const bool is_paused = before.scheduler_config().pause_eval_broker;
  for (const std::string& id : garbage->eval_ids)
    if (const auto eval = before.eval(id); eval != nullptr && !eval->terminal() && !is_paused)
      return fmt::format("evaluation {} of job {} was garbage collected before it finished", id, eval->job_id);
  for (const std::string& id : garbage->deployment_ids)
    if (const auto deployment = before.deployment(id); deployment != nullptr && deployment->active())
      return fmt::format("deployment {} of job {} was garbage collected while active", id, deployment->job_id);
  for (const auto& [namespace_, id] : garbage->jobs)
    if (const auto job = before.job(namespace_, id);
        job != nullptr && job->status != model::JobStatus::dead && after.job(namespace_, id) == nullptr)
      return fmt::format("job {} was garbage collected but is not dead", id);
  for (const std::string& id : garbage->node_ids)
    if (const auto node = before.node(id);
        node != nullptr && node->status != model::NodeStatus::down && after.node(id) == nullptr)
      return fmt::format("{} was garbage collected but is not down", node->name);
  return std::nullopt;
}

}  // namespace simulator::checkers
