// RANK: an allocation is placed on the highest-scoring node. A node's score is the mean of its components, which
// reflect the job's affinities and penalise a node where the previous allocation failed.
#include <algorithm>
#include <cmath>
#include <vector>

#include <fmt/format.h>

#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

class Ranking final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before != nullptr || after->metrics == nullptr || !after->preempted_allocations.empty()) continue;
      if (is_per_node(*after->job)) continue;
      Wrong wrong = judge_choice(*after);
      for (const model::NodeScore& score : after->metrics->score_meta_data)
        if (!wrong) wrong = judge_score(change, *after, score);
      if (wrong) return fmt::format("{} is placed on {}, {}", title_of(*after), after->node_name, *wrong);
    }
    return std::nullopt;
  }

 private:
  static double part_of(const model::NodeScore& score, const char* name) {
    const auto found = score.scores.find(name);
    return found == score.scores.end() ? 0 : found->second;
  }

  static Wrong judge_choice(const model::Allocation& alloc) {
    const auto& scores = alloc.metrics->score_meta_data;
    const auto own = std::ranges::find(scores, alloc.node_id, &model::NodeScore::node_id);
    // The scheduler may skip nodes with a score of 0 or less, so such a node never counts as a better choice.
    const auto is_better = [&](const model::NodeScore& one) { return one.norm_score > std::max(0.0, own->norm_score); };
    if (own == scores.end() || std::ranges::none_of(scores, is_better)) return std::nullopt;
    return "though another node has a higher score";
  }

  static bool is_near(double one, double other) {
    constexpr double rounding = 1e-9;
    return std::abs(one - other) < rounding;
  }

  static std::vector<model::Affinity> affinities_of(const model::Allocation& alloc) {
    std::vector<model::Affinity> out = alloc.job->affinities;
    std::ranges::copy(spec_of(alloc).affinities, std::back_inserter(out));
    for (const model::Task& task : spec_of(alloc).tasks) std::ranges::copy(task.affinities, std::back_inserter(out));
    return out;
  }

  // The expected score is the sum of the matching weights as a fraction of the total weight.
  static bool follows(const std::vector<model::Affinity>& affinities, const model::Node& node, double score) {
    double matched = 0;
    double all = 0;
    for (const model::Affinity& affinity : affinities) {
      const auto matches = holds({affinity.l_target, affinity.r_target, affinity.operand}, node);
      if (!matches) return true;
      matched += *matches ? affinity.weight : 0;
      all += std::abs(affinity.weight);
    }
    return is_near(score, all == 0 ? 0 : matched / all);
  }

  static Wrong judge_score(const Change& change, const model::Allocation& alloc, const model::NodeScore& score) {
    const auto node = change.before.node(score.node_id);
    if (node == nullptr) return std::nullopt;
    const std::vector<model::Affinity> affinities = affinities_of(alloc);
    const auto is_followed = [&](const State& state) {
      const auto then = state.node(node->id);
      return then != nullptr && follows(affinities, *then, part_of(score, "node-affinity"));
    };
    if (!change.was_right(is_followed))
      return fmt::format("but the affinity score of {} does not match the job's affinities", node->name);
    double sum = 0;
    double parts = 0;
    for (const auto& [name, part] : score.scores) {
      sum += part;
      parts += part != 0 || name == "binpack" || name == "devices" || (name == "node-affinity" && !affinities.empty())
                   ? 1
                   : 0;
    }
    if (judged(!is_near(score.norm_score * parts, sum)))
      return fmt::format("but the score of {} is not the mean of its components", node->name);
    return judge_penalty(change, alloc, *node, part_of(score, "node-reschedule-penalty") < 0);
  }

  static Wrong judge_penalty(const Change& change, const model::Allocation& alloc, const model::Node& node,
                             bool has_penalty) {
    const Alloc previous = change.before.alloc(alloc.previous_allocation);
    if (alloc.previous_allocation.empty() && has_penalty)
      return fmt::format("but {} has a reschedule penalty although nothing failed there", node.name);
    const model::TaskGroup& group = spec_of(alloc);
    const bool is_sticky = has_sticky_volume(group) ||
                           (group.ephemeral_disk && (group.ephemeral_disk->sticky || group.ephemeral_disk->migrate));
    const bool is_rescheduled = alloc.reschedule_tracker && !alloc.reschedule_tracker->events.empty() &&
                                alloc.reschedule_tracker->events.back().prev_alloc_id == alloc.previous_allocation;
    if (has_penalty || is_sticky || !is_rescheduled || previous == nullptr) return std::nullopt;
    const bool failed_there = previous->node_id == node.id &&
                              previous->client_status != model::ClientStatus::complete &&
                              previous->alloc_states.empty() && !is_migrating(*previous);
    const bool failed_earlier =
        previous->reschedule_tracker &&
        std::ranges::count(previous->reschedule_tracker->events, node.id, &model::RescheduleEvent::prev_node_id) > 0;
    if (!failed_there && !failed_earlier) return std::nullopt;
    return fmt::format("but {}, where a previous allocation failed, has no reschedule penalty", node.name);
  }
};

}  // namespace

std::unique_ptr<Promise> make_ranking(const Terms& terms, const Past& past) {
  return std::make_unique<Ranking>(terms, past);
}

}  // namespace simulator::promises
