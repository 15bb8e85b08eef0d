// SCORES: a placement compares as many nodes as the manual specifies, and their bin packing, anti-affinity and
// spread scores are correct. An allocation with a sticky disk stays on its node if it fits. Only plans without
// concurrent changes are checked, because only their input state is known exactly. The anti-affinity and spread
// scores of the current version ignore the allocations that an update or a migration will replace.
#include <algorithm>
#include <bit>
#include <cmath>
#include <map>
#include <ranges>

#include <fmt/format.h>

#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/pairs.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/rules/jobs/spread_moves.hpp"

namespace simulator::promises {
namespace {

constexpr std::size_t max_placements_judged = 5;  // kept small, because the check may try every placement order
constexpr std::size_t scores_shown = 5;
constexpr double score_rounding = 1e-9;

double score_part(const model::NodeScore& score, const char* name) {
  const auto found = score.scores.find(name);
  return found == score.scores.end() ? 0 : found->second;
}

/// One placement, evaluated against the cluster after the preceding placements.
class Choice {
 public:
  Choice(const Outlook& outlook, const model::Allocation& alloc, std::uint64_t oldest_index)
      : outlook_(outlook), alloc_(alloc), group_(spec_of(alloc)), peers_(outlook.of_job(*alloc.job)) {
    std::erase_if(peers_, [&](const Alloc& one) { return one->terminal() || one->task_group != group_.name; });
    forget_leaving_peers(oldest_index);
    spreads_ = alloc.job->spreads;
    std::ranges::copy(group_.spreads, std::back_inserter(spreads_));
  }

  Wrong judge() const {
    for (const model::NodeScore& score : alloc_.metrics->score_meta_data) {
      const auto node = outlook_.state.node(score.node_id);
      if (node == nullptr) return "a nonexistent node was scored";
      for (const auto& [name, right] :
           {std::pair{"binpack", fullness(*node)}, std::pair{"job-anti-affinity", crowding(*node)},
            std::pair{"allocation-spread", spreading(*node)}})
        if (right && judged(std::abs(*right - score_part(score, name)) > score_rounding))
          return fmt::format("its {} score for node {} is {:.3f}, expected {:.3f}", name, node->name,
                             score_part(score, name), *right);
    }
    return judge_search();
  }

 private:
  void forget_leaving_peers(std::uint64_t oldest_index) {
    const auto job = outlook_.state.job(alloc_.namespace_, alloc_.job_id);
    const auto deployment = outlook_.state.latest_deployment(alloc_.namespace_, alloc_.job_id);
    const bool has_failed = deployment != nullptr && has_version(*deployment, *alloc_.job) &&
                            deployment->status == model::DeploymentStatus::failed;
    const bool is_racing = job == nullptr || job->job_modify_index > oldest_index ||
                           (has_failed && deployment->modify_index > oldest_index);
    if (!is_racing && !has_version(alloc_, *job)) return;
    std::erase_if(peers_, [&](const Alloc& peer) {
      if (!is_migrating(*peer) && has_version(*peer, *alloc_.job)) return false;
      if (is_racing) knows_peers_ = false;
      if (is_migrating(*peer) || has_failed) return is_migrating(*peer);
      // Constraints or a lower count decide about the others.
      if (update_between(*peer->job, *alloc_.job, group_.name) != Update::destructive) knows_peers_ = false;
      return true;
    });
  }

  std::optional<double> fullness(const model::Node& node) const {
    const auto pool = outlook_.state.node_pool(alloc_.job->node_pool);
    std::string algorithm =
        pool && pool->scheduler_configuration ? pool->scheduler_configuration->scheduler_algorithm : "";
    if (algorithm.empty()) algorithm = outlook_.state.scheduler_config().scheduler_algorithm;
    Amount used = needs_of(group_, node);
    for (const Alloc& other : outlook_.of_node(node.id)) used += needs_of(spec_of(*other), node);
    const Amount all = promises::capacity_of(node);
    const auto emptiness = [](std::int64_t part, std::int64_t whole) {
      return std::pow(10, 1 - static_cast<double>(part) / static_cast<double>(whole));
    };
    const double packed = (20 - emptiness(used.cpu_mhz, all.cpu_mhz) - emptiness(used.memory_mb, all.memory_mb)) / 18;
    return algorithm == "spread" ? 1 - packed : packed;
  }

  double count() const { return std::max(1, group_.count.value_or(1)); }

  std::optional<double> crowding(const model::Node& node) const {
    if (!knows_peers_) return std::nullopt;
    const auto there = std::ranges::count_if(peers_, [&](const Alloc& one) { return one->node_id == node.id; });
    return there == 0 ? 0 : -static_cast<double>(there + 1) / count();
  }

  std::optional<double> spreading(const model::Node& node) const {
    if (!knows_peers_) return std::nullopt;
    double sum = 0;
    double weights = 0;
    for (const model::Spread& spread : spreads_) weights += spread.weight;
    for (const model::Spread& spread : spreads_) {
      std::map<std::string, double> used;
      for (const Alloc& peer : peers_)
        if (const auto there = outlook_.state.node(peer->node_id))
          if (const auto value = value_of(spread.attribute, *there)) ++used[*value];
      const auto value = value_of(spread.attribute, node);
      const auto part = spread.spread_target.empty() ? evenness(used, value) : lack(spread, used, value, weights);
      if (!part) return std::nullopt;
      sum += *part;
    }
    return sum;
  }

  static std::optional<double> evenness(const std::map<std::string, double>& used,
                                        const std::optional<std::string>& value) {
    if (used.empty()) return 0;
    if (!value) return -1;
    const auto [least, most] = std::ranges::minmax(used | std::views::values);
    const double own = used.contains(*value) ? used.at(*value) : 0;
    if (own != least) return (least - own) / least;
    return least == most ? -1 : (most - least) / least;
  }

  // Returns the spread score of an attribute value: the weighted fraction of its target count that is still unfilled
  // after this placement. Values that the spread does not list share one target.
  std::optional<double> lack(const model::Spread& spread, const std::map<std::string, double>& used,
                             const std::optional<std::string>& value, double weights) const {
    if (!value) return -1;
    const auto target_of = [&](const std::string& name) {
      return std::ranges::find(spread.spread_target, name, &model::SpreadTarget::value);
    };
    const auto own = target_of(*value);
    double percent = 100;
    for (const model::SpreadTarget& target : spread.spread_target) percent -= target.percent;
    if (own != spread.spread_target.end()) percent = own->percent;
    if (percent <= 0 || target_of("*") != spread.spread_target.end()) return std::nullopt;
    double there = 1;
    for (const auto& [name, number] : used) there += target_of(name) == own ? number : 0;
    const double share = percent / 100 * count();
    return (share - there) / share * spread.weight / weights;
  }

  Wrong judge_search() const {
    std::size_t with_room = 0;
    bool can_keep_disk = false;
    const Alloc previous = outlook_.state.alloc(predecessor_of(alloc_));
    if (previous != nullptr && previous->desired_transition.migrate_to == alloc_.node_id) return std::nullopt;
    if (previous != nullptr && moves_for_spread(outlook_.state, *previous, alloc_)) return std::nullopt;
    const bool is_sticky = group_.ephemeral_disk && (group_.ephemeral_disk->sticky || group_.ephemeral_disk->migrate);
    outlook_.state.nodes("", [&](const Ref<model::Node>& node) {
      if (!has_room(outlook_, *alloc_.job, group_, *node)) return true;
      ++with_room;
      can_keep_disk = can_keep_disk || (is_sticky && previous != nullptr && previous->node_id == node->id);
      return with_room < scores_shown || (is_sticky && previous != nullptr);
    });
    if (is_sticky && previous != nullptr && previous->node_id == alloc_.node_id) return std::nullopt;
    // If the previous allocation was already stopped, the new one may only be waiting for it to exit. It is then not a
    // replacement and need not use the same node.
    if (can_keep_disk && !previous->server_terminal())
      return "its sticky disk is on another node, which has enough capacity";
    // A replacement that starts first is kept off the nodes that are worse than its predecessor's, whatever their
    // scores.
    if (alloc_.handover && prefers_nodes(*alloc_.job, group_)) return std::nullopt;
    const std::size_t wanted = std::min({with_room, nodes_to_compare(), scores_shown});
    const std::size_t scored = alloc_.metrics->score_meta_data.size();
    if (scored >= wanted) return std::nullopt;
    return fmt::format("only {} nodes were scored although at least {} have capacity", scored, with_room);
  }

  std::size_t nodes_to_compare() const {
    const auto has_affinity = [](const model::Task& task) { return !task.affinities.empty(); };
    if (!spreads_.empty() || !alloc_.job->affinities.empty() || !group_.affinities.empty() ||
        std::ranges::any_of(group_.tasks, has_affinity))
      return scores_shown;
    std::size_t available = 0;
    for (const auto& [datacenter, nodes] : alloc_.metrics->nodes_available)
      available += static_cast<std::size_t>(nodes);
    const auto doublings = static_cast<std::size_t>(std::countr_zero(std::bit_ceil(available)));
    return is_batch(*alloc_.job) ? 2 : std::max<std::size_t>(2, doublings);
  }

  const Outlook& outlook_;
  const model::Allocation& alloc_;
  const model::TaskGroup& group_;
  Allocs peers_;  // the group's non-terminal allocations that will remain
  bool knows_peers_ = true;
  std::vector<model::Spread> spreads_;
};

class Scores final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    Allocs placed;
    bool moves = false;
    Outlook outlook{change.before};
    for (const auto& [before, after] : change.allocs) {
      if (before != nullptr) {
        if (after != nullptr && !before->terminal() && after->server_terminal() && !is_replaced(change, *after))
          outlook.removed.push_back(before);
        // A migrating allocation is stopped either before all placements or just before its replacement. The state does
        // not record which order was used. The same holds for one above the count.
        moves = moves || (after != nullptr &&
                          (is_migrating(*after) || (after->server_terminal() && !is_replaced(change, *after) &&
                                                    gives_its_room(change, *after))));
        if (after != nullptr && is_migrating(*after) && !is_replaced(change, *after)) return std::nullopt;
        // Skip plans with in-place updates, which may change the allocations that count toward a spread.
        if (after != nullptr && !has_version(*before, *after->job)) return std::nullopt;
      } else if (after->metrics == nullptr || is_per_node(*after->job) || !after->preempted_allocations.empty()) {
        return std::nullopt;
      } else {
        placed.push_back(after);
      }
    }
    if (placed.empty() || excused("a large plan", placed.size() > (moves ? 1 : max_placements_judged)) ||
        !change.is_undisturbed_since(change.oldest_index))
      return std::nullopt;
    return judge_in_some_order(change, outlook, placed);
  }

 private:
  static bool is_replaced(const Change& change, const model::Allocation& alloc) {
    return std::ranges::any_of(change.allocs, [&](const Edit<model::Allocation>& edit) {
      return edit.before == nullptr && edit.after->previous_allocation == alloc.id;
    });
  }

  // Tries every order of the `waiting` placements until one explains the scores, because the state does not record the
  // order. Each placement frees the resources of the allocation that it replaces.
  // NOLINTNEXTLINE(misc-no-recursion): as deep as max_placements_judged
  static Wrong judge_in_some_order(const Change& change, const Outlook& outlook, const Allocs& waiting) {
    Wrong first;
    Wrong deeper;
    for (const Alloc& alloc : waiting) {
      Outlook next = outlook;
      const Alloc previous = change.before.alloc(alloc->previous_allocation);
      if (previous != nullptr && !previous->terminal() && change.after.alloc(previous->id)->server_terminal())
        next.removed.push_back(previous);
      Outlook seen = next;
      if (const Alloc old = change.before.alloc(predecessor_of(*alloc));
          old != nullptr && takes_place_of(*alloc, *old) && !old->terminal())
        seen.removed.push_back(old);
      if (const Wrong wrong = Choice(seen, *alloc, change.oldest_index).judge()) {
        first = fmt::format("{} is placed on {}, but {}", title_of(*alloc), alloc->node_name, *wrong);
        continue;
      }
      next.added.push_back(alloc);
      Allocs rest = waiting;
      std::erase(rest, alloc);
      deeper = judge_in_some_order(change, next, rest);
      if (!deeper) return std::nullopt;
    }
    return deeper ? deeper : first;
  }
};

}  // namespace

std::unique_ptr<Promise> make_scores(const Terms& terms, const Past& past) {
  return std::make_unique<Scores>(terms, past);
}

}  // namespace simulator::promises
