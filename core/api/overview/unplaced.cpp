#include "core/api/overview/unplaced.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/api/overview/tested_causes.hpp"

namespace core::api {
namespace {

/// What the evaluations of a job's current version say about one group.
struct PlacementAttempts {
  const model::Evaluation* last_failed = nullptr;
  bool is_blocked = false;
  bool is_pending = false;
};

PlacementAttempts placement_attempts(const Call& call, const model::Job& job, const std::string& group) {
  PlacementAttempts out;
  call.state().evals_of_job(job.namespace_, job.id, [&](const state::Ref<model::Evaluation>& eval) {
    if (eval->modify_index < job.job_modify_index) return spend_on_row(call.budget);
    out.is_blocked = out.is_blocked || eval->status == model::EvalStatus::blocked;
    out.is_pending = out.is_pending || eval->status == model::EvalStatus::pending;
    if (eval->failed_tg_allocs.contains(group) &&
        (out.last_failed == nullptr || eval->modify_index > out.last_failed->modify_index))
      out.last_failed = eval.get();
    return spend_on_row(call.budget);
  });
  return out;
}

/// Makes an outage the root cause, if it took the group's allocations or all nodes that the job may use.
void blame_outage(ClusterFacts& cluster, const model::Job& job, const model::Allocation* lost, Problem& problem) {
  const Outage* outage = lost != nullptr ? cluster.outage_of(lost->node_id) : nullptr;
  if (outage == nullptr && problem.facts.reason == "no-nodes") outage = cluster.latest_outage_for(job);
  if (outage == nullptr) return;
  problem.root_key = outage->key;
  problem.facts.advice = "Bring the nodes back, or add others.";
  if (lost == nullptr) return;
  problem.node_id = lost->node_id;
  problem.node_name = lost->node_name;
  // An allocation that is not lost yet has a problem of its own, which names the node.
  if (lost->client_status == model::ClientStatus::lost)
    problem.cause = fmt::format("{} {}", cluster.outage_text(*lost), problem.cause);
}

}  // namespace

std::optional<Problem> unplaced_problem(const Call& call, ClusterFacts& cluster, const model::Job& job,
                                        const model::TaskGroup& group, const Shortage& shortage) {
  const PlacementAttempts attempts = placement_attempts(call, job, group.name);
  const model::Evaluation* eval = attempts.last_failed;
  // With nothing queued, a later placement has made the failure obsolete.
  if (eval != nullptr && shortage.queued <= 0 && eval->modify_index < shortage.newest_index) eval = nullptr;
  const bool is_waiting = shortage.queued > 0 && attempts.is_blocked;
  const bool lacks_allocs = is_waiting || shortage.unplaced > 0 ||
                            (shortage.runs_nowhere && group.count > 0 && job.status != model::JobStatus::dead);
  if (eval == nullptr && (attempts.is_pending || !lacks_allocs)) return std::nullopt;
  const auto metric = eval != nullptr ? eval->failed_tg_allocs.at(group.name) : present_obstacles(job, group, cluster);
  if (!metric && !is_waiting) return std::nullopt;

  const std::string why = metric ? placement_cause(job, group, *metric) : "the reasons have been garbage collected";
  Problem out = job_problem(job, "unplaced", fmt::format("Group \"{}\" cannot be placed: {}.", group.name, why),
                            eval != nullptr ? eval->create_time : job.submit_time);
  out.group = group.name;
  out.count = std::max({std::int64_t{1}, shortage.queued, shortage.unplaced});
  out.own_count = shortage.unplaced;
  out.facts = metric ? placement_facts(job, group, *metric, cluster)
                     : CauseFacts{.advice = "Run \"nomad job plan\" to see them again."};
  out.root_key = out.facts.shared_key.empty() ? out.root_key + '\n' + group.name : out.facts.shared_key;
  if (out.facts.reason == "volume") test_volumes(call, cluster, job, group, out);
  if (const model::Node* const node = metric ? suitable_withdrawn_node(job, group, cluster) : nullptr) {
    const bool is_impaired = node->scheduling_eligibility == model::Eligibility::eligible;
    out.cause += fmt::format(" Node \"{}\" meets its constraints, but {}.", node->name,
                             is_impaired            ? "takes no new work: " + node->impairment
                             : node->drain_strategy ? "is draining"
                                                    : "was drained or marked ineligible");
    // One more node may not be enough for all instances of a static port.
    const std::string other_advice = out.facts.reason == "port" ? out.facts.advice + ' ' : "";
    out.facts.advice = is_impaired ? "See the problem of that node. The group is placed once that is resolved."
                       : metric->volume_waits.empty()
                           ? "Make that node eligible again, or add one like it."
                           : "Make the volume's node eligible again. To start without its data, run `nomad volume "
                             "claim delete`.";
    out.facts.advice.insert(0, other_advice);
    out.node_id = node->id;
    out.node_name = node->name;
  }
  blame_outage(cluster, job, shortage.lost, out);
  return out;
}

}  // namespace core::api
