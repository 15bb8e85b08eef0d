// RANK: an allocation gets the best of the nodes that were scored, and the scores that the API shows lean the way that
// the job asks: towards what an affinity matches, towards values that a spread has used less, and away from the node
// where its predecessor failed.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "simulator/promises/fit.hpp"
#include "simulator/promises/list.hpp"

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
      if (!wrong) wrong = judge_spread(change, *after);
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
    // Nodes with a score of 0 or less may be passed over.
    const auto is_better = [&](const model::NodeScore& one) { return one.norm_score > std::max(0.0, own->norm_score); };
    if (own == scores.end() || std::ranges::none_of(scores, is_better)) return std::nullopt;
    return "though another node has a higher score";
  }

  static Wrong judge_score(const Change& change, const model::Allocation& alloc, const model::NodeScore& score) {
    const auto node = change.before.node(score.node_id);
    if (node == nullptr) return std::nullopt;
    const model::TaskGroup& group = spec_of(alloc);
    const auto has_own = [](const model::Task& task) { return !task.affinities.empty(); };
    if (group.affinities.size() == 1 && alloc.job->affinities.empty() && std::ranges::none_of(group.tasks, has_own)) {
      const model::Affinity& affinity = group.affinities.front();
      const auto matches = holds({affinity.l_target, affinity.r_target, affinity.operand}, *node);
      const double leaning = part_of(score, "node-affinity") * affinity.weight;
      if (matches && (*matches ? leaning <= 0 : leaning != 0))
        return fmt::format("and the affinity score of {} does not follow its affinity", node->name);
    }
    const Alloc previous = change.before.alloc(alloc.previous_allocation);
    const bool is_rescheduled = alloc.reschedule_tracker && !alloc.reschedule_tracker->events.empty() &&
                                alloc.reschedule_tracker->events.back().prev_alloc_id == alloc.previous_allocation;
    const bool is_sticky = group.ephemeral_disk && (group.ephemeral_disk->sticky || group.ephemeral_disk->migrate);
    if (is_rescheduled && !is_sticky && previous != nullptr && previous->node_id == node->id &&
        previous->alloc_states.empty() && !is_migrating(*previous) && part_of(score, "node-reschedule-penalty") >= 0)
      return fmt::format("and {}, where its predecessor failed, has no penalty", node->name);
    return std::nullopt;
  }

  // Only of a plan that does nothing else, with one even spread.
  static Wrong judge_spread(const Change& change, const model::Allocation& alloc) {
    const model::TaskGroup& group = spec_of(alloc);
    if (group.spreads.size() != 1 || !group.spreads.front().spread_target.empty() || !alloc.job->spreads.empty())
      return std::nullopt;
    const auto is_other_change = [&](const Edit<model::Allocation>& edit) {
      return edit.after == nullptr ||
             (edit.after->id != alloc.id && (edit.before == nullptr || !edit.before->terminal()));
    };
    if (std::ranges::any_of(change.allocs, is_other_change)) return std::nullopt;
    const auto leans_right = [&](const State& state) { return leans_to_less_used(state, alloc); };
    return change.was_right(leans_right) ? Wrong() : Wrong("and its spread prefers a value that has more allocations");
  }

  static bool leans_to_less_used(const State& state, const model::Allocation& alloc) {
    const auto value_on = [&](const std::string& node_id) {
      const auto node = state.node(node_id);
      return node == nullptr ? std::nullopt : value_of(spec_of(alloc).spreads.front().attribute, *node);
    };
    std::map<std::optional<std::string>, int> used;
    for (const Alloc& other : group_in(state, alloc).allocs)
      if (!other->terminal()) ++used[value_on(other->node_id)];
    for (const model::NodeScore& one : alloc.metrics->score_meta_data)
      for (const model::NodeScore& other : alloc.metrics->score_meta_data) {
        const auto its = value_on(one.node_id);
        const auto theirs = value_on(other.node_id);
        if (its && theirs && used[its] < used[theirs] &&
            part_of(one, "allocation-spread") < part_of(other, "allocation-spread"))
          return false;
      }
    return true;
  }
};

}  // namespace

std::unique_ptr<Promise> make_ranking(const Terms& terms, const Past& past) {
  return std::make_unique<Ranking>(terms, past);
}

}  // namespace simulator::promises
