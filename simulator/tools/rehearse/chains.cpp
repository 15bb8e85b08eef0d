#include "simulator/tools/rehearse/chains.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "simulator/report/story.hpp"

namespace simulator::rehearse {
namespace {

using Links = std::vector<std::string>;

std::string restart_text(const GroupOutcome& group, bool at_once) {
  if (!at_once && group.restarted > 1) return group.name() + " restarts in turns";
  if (group.restarted >= std::max(group.before, group.after))
    return fmt::format("{}{} restarts", group.restarted > 1 ? "all of " : "", group.name());
  return fmt::format("{} of {} instances of {} restart", group.restarted, std::max(group.before, group.after),
                     group.name());
}

class ChainFinder {
 public:
  ChainFinder(const std::vector<GroupOutcome>& groups, const std::vector<Departure>& departures,
              const Dependencies& dependencies, bool variables_changed)
      : dependencies_(dependencies), variables_changed_(variables_changed) {
    for (const GroupOutcome& group : groups)
      if (has_changed(group) || group.restarted > 0) changed_.emplace(group_key_of(group), &group);
    for (const Departure& departure : departures) departures_[group_key_of(*departure.alloc)].push_back(&departure);
  }

  std::set<Links> all() {
    std::set<Links> out;
    for (const auto& [key, group] : changed_) {
      if (group->restarted > 0) out.insert(to_restart(key));
      if (group->preempted > 0) out.insert(to_change(key));
      if (!has_outage(*group)) continue;
      std::vector<std::string> users;
      for (const auto& [user, needs] : dependencies_.dependents())
        if (user != key && dependencies_.between(user, key) == Dependencies::Kind::uses)
          users.push_back(group_name_of(user));
      if (users.empty()) continue;
      Links links = to_change(key);
      links.push_back(fmt::format("{} cannot reach {}{}", list_text(users), group->name(),
                                  group->after == 0 ? "" : " for a while"));
      out.insert(std::move(links));
    }
    return out;
  }

 private:
  // Returns the links from the first cause to the change of the group's instances.
  Links to_change(const GroupKey& key) {
    const auto group = changed_.find(key);
    if (departures_.contains(key)) return to_departure(key);
    if (group != changed_.end() && group->second->restarted > 0) return to_restart(key);
    const bool grows = group == changed_.end() || group->second->lowest >= group->second->before;
    return {group_name_of(key) + (grows ? " gets new instances" : " is interrupted")};
  }

  Links to_restart(const GroupKey& key) {
    visiting_.insert(key);
    // The provider that changed first is the cause.
    const auto first_change = [](const GroupOutcome* group) {
      return group->serving.size() > 1 ? group->serving[1].at : core::Duration::max();
    };
    const GroupOutcome* cause = nullptr;
    for (const auto& [provider, group] : changed_) {
      const bool may_be_cause = departures_.contains(provider) || !visiting_.contains(provider);
      if (may_be_cause && dependencies_.between(key, provider) == Dependencies::Kind::restarts &&
          (cause == nullptr || first_change(group) < first_change(cause)))
        cause = group;
    }
    Links out;
    if (cause != nullptr)
      out = to_change(group_key_of(*cause));
    else if (variables_changed_)
      out = {"a variable changes"};
    visiting_.erase(key);
    out.push_back(restart_text(*changed_.at(key), dependencies_.dependents().at(key).restarts_at_once));
    return out;
  }

  Links to_departure(const GroupKey& key) {
    using enum Departure::Cause;
    const std::vector<const Departure*>& all = departures_.at(key);
    const Departure& first = **std::ranges::min_element(all, {}, [](const Departure* one) { return one->cause; });
    const std::string name = group_name_of(key);
    if (first.cause == updated) return {name + " is updated"};
    if (first.cause == failed || first.cause == stopped) return {name + (first.cause == failed ? " fails" : " stops")};
    std::set<std::string> from;
    std::set<std::string> to;
    for (const Departure* const one : all) {
      if (one->cause != first.cause) continue;
      from.insert(one->node);
      if (one->successor != nullptr) to.insert(one->successor->node_name);
    }
    const std::string nodes = list_text({from.begin(), from.end()});
    const bool is_one = from.size() == 1;
    Links out;
    if (first.cause == preempted)
      out = to_preemption(key, first, nodes);
    else if (first.cause == node_died)
      out = {nodes + (is_one ? " dies" : " die")};
    else
      out = {fmt::format("{} {} {}", nodes, is_one ? "is" : "are", first.cause == drained ? "drained" : "cut off")};
    out.push_back(to.empty() ? fmt::format("{} loses {}", name, counted(all.size(), "instance"))
                             : fmt::format("{} moves to {}", name, list_text({to.begin(), to.end()})));
    return out;
  }

  // A preemptor has a higher priority than its victim, so the recursion ends unless an update changes priorities.
  Links to_preemption(const GroupKey& victim, const Departure& departure, const std::string& nodes) {
    if (departure.preemptor == nullptr) return {fmt::format("{} is preempted on {}", group_name_of(victim), nodes)};
    const GroupKey preemptor = group_key_of(*departure.preemptor);
    Links out;
    if (departures_.contains(preemptor) && preempting_.insert(victim).second) {
      out = to_departure(preemptor);
      preempting_.erase(victim);
    }
    out.push_back(fmt::format("{} preempts {} on {}", group_name_of(preemptor), group_name_of(victim), nodes));
    return out;
  }

  const Dependencies& dependencies_;
  const bool variables_changed_;
  std::map<GroupKey, const GroupOutcome*> changed_;
  std::map<GroupKey, std::vector<const Departure*>> departures_;
  std::set<GroupKey> visiting_;    // the groups whose restart is being explained
  std::set<GroupKey> preempting_;  // likewise for preemptions
};

}  // namespace

std::vector<Chain> chains_of(const std::vector<GroupOutcome>& groups, const std::vector<Departure>& departures,
                             const Dependencies& dependencies, bool variables_changed) {
  std::vector<Chain> out;
  // In sorted order, a chain directly follows its own beginning.
  for (const Links& links : ChainFinder(groups, departures, dependencies, variables_changed).all()) {
    if (!out.empty() && std::ranges::mismatch(out.back().links, links).in1 == out.back().links.end()) out.pop_back();
    out.push_back({links});
  }
  return out;
}

}  // namespace simulator::rehearse
