#include "core/scheduler/balance.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <string_view>

#include "core/scheduler/constraint.hpp"

namespace core::scheduler {
namespace {

constexpr std::int64_t hundredths = 100;
constexpr std::size_t unwanted_share = 0;

}  // namespace

std::vector<model::Affinity> affinities_in(const model::Job& job, const model::TaskGroup& group) {
  std::vector<model::Affinity> all = job.affinities;
  all.insert(all.end(), group.affinities.begin(), group.affinities.end());
  for (const model::Task& task : group.tasks) all.insert(all.end(), task.affinities.begin(), task.affinities.end());
  return all;
}

Balance::Balance(const model::Job& job, const model::TaskGroup& group, std::span<const model::Node* const> nodes)
    : count_(group.count.value_or(1)), affinity_(nodes.size()), allocs_(nodes.size()) {
  for (const auto* list : {&job.spreads, &group.spreads})
    for (const model::Spread& spread : *list) spreads_.push_back(shares_of(spread, nodes));
  for (const model::Affinity& affinity : affinities_in(job, group)) {
    const CompiledConstraint wish(affinity.l_target, affinity.operand, affinity.r_target);
    affinity_weights_ += std::abs(affinity.weight);
    for (std::size_t node = 0; node < nodes.size(); ++node)
      if (wish.met_by(*nodes[node])) affinity_[node] += affinity.weight;
  }
}

Balance::Shares Balance::shares_of(const model::Spread& spread, std::span<const model::Node* const> nodes) const {
  Shares out{.weight = spread.weight, .excess = {hundredths * count_}};
  std::map<std::string_view, std::size_t> by_value{{"*", unwanted_share}};
  const auto add_share = [&](std::int64_t percent) {
    out.excess.push_back(-percent * count_);
    return out.excess.size() - 1;
  };
  std::int64_t rest = hundredths;
  for (const model::SpreadTarget& target : spread.spread_target) {
    by_value[target.value] = target.percent == 0 ? unwanted_share : add_share(target.percent);
    rest -= target.percent;
  }
  const std::size_t of_others = rest > 0 ? add_share(rest) : by_value.at("*");
  by_value.erase("*");
  const Target attribute(spread.attribute);
  for (const model::Node* const node : nodes) {
    const auto value = attribute.resolve(*node);
    if (!value || attribute.is_literal()) {
      out.of_node.push_back(unwanted_share);
      continue;
    }
    const auto [share, is_new] = by_value.try_emplace(*value, of_others);
    if (is_new && spread.spread_target.empty()) share->second = add_share(0);  // equal targets cancel out
    out.of_node.push_back(share->second);
  }
  return out;
}

void Balance::change(std::size_t node, int by) {
  allocs_[node] += by;
  for (Shares& spread : spreads_)
    if (spread.of_node[node] != unwanted_share) spread.excess[spread.of_node[node]] += by * hundredths;
}

// The selector's two scores are multiplied by both their denominators, so that equal costs compare equal.
Balance::Cost Balance::cost_on(std::size_t node) const {
  Cost cost{.aversion = -affinity_[node] * count_};
  const std::int64_t sharing = allocs_[node] == 0 ? 0 : allocs_[node] + 1;
  cost.preference = cost.aversion + sharing * std::max<std::int64_t>(affinity_weights_, 1);
  for (const Shares& spread : spreads_) cost.spread += spread.weight * spread.excess[spread.of_node[node]];
  return cost;
}

}  // namespace core::scheduler
