// SYSTEM: a group of a system or sysbatch job has at most one live allocation per node, and gets one on every node that
// can run it. An allocation is stopped if its node no longer meets the constraints. An allocation that cannot become
// healthy is not replaced in a loop.
#include <algorithm>
#include <deque>
#include <map>

#include <fmt/format.h>

#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

class SystemJobs final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before != nullptr || !is_per_node(*after->job)) continue;
      const model::Allocation& placed = *after;
      const auto is_beside = [&](const Alloc& other) {
        return other->id != placed.id && other->namespace_ == placed.namespace_ && other->job_id == placed.job_id &&
               other->task_group == placed.task_group && !other->terminal();
      };
      if (std::ranges::any_of(Outlook{change.after}.of_node(placed.node_id), is_beside))
        return fmt::format("{} is the second allocation of its group on {}", title_of(placed), placed.node_name);
      const Alloc previous = change.before.alloc(placed.previous_allocation);
      const bool has_run = previous != nullptr && health_of(*previous) == true;
      if (!has_run && judged(is_looping(change.now, placed)))
        return fmt::format("{} is placed on {} repeatedly", placed.name, placed.node_name);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups) {
      if (!group.is_wanted() || !is_per_node(*group.job)) continue;
      // A new node does not restart a finished sysbatch job.
      const bool is_open = group.count() > 0 && group.job->status != model::JobStatus::dead &&
                           !past_.is_held(moment.state, group) && !is_batch(*group.job);
      const bool is_new = is_batch(*group.job) && group.count() > 0 && group.allocs.empty() &&
                          past_.endings(*group.job, group.spec->name).empty();
      std::map<std::string_view, const model::Allocation*> by_node;
      for (const Alloc& alloc : group.allocs)
        if (!alloc->terminal()) by_node.emplace(alloc->node_id, alloc.get());
      for (const Ref<model::Node>& node : moment.nodes) {
        const auto there = by_node.find(node->id);
        if (there == by_node.end()) {
          const bool is_wanted = is_open || (is_new && node->modify_index < group.job->job_modify_index);
          if (is_wanted && !has_ended_on(group, *node) && has_room(moment.state, *group.job, *group.spec, *node))
            debts.push_back(fmt::format("{} does not run on {}, although that node has enough capacity", group.title(),
                                        node->name));
        } else if (node->ready() && !past_.is_held(moment.state, group) &&
                   (group.count() == 0 ||
                    (!may_finish(group, *there->second) && may_run_on(*group.job, *group.spec, *node) == false))) {
          debts.push_back(fmt::format("{} stays on {}, where it should not run", title_of(*there->second), node->name));
        }
      }
    }
  }

 private:
  struct Tries {
    std::uint64_t disturbances = 0;
    std::deque<WallTime> times;
  };

  static bool may_finish(const Group& group, const model::Allocation& alloc) {
    return is_batch(*group.job) && has_version(alloc, *group.job);
  }

  bool has_ended_on(const Group& group, const model::Node& node) const {
    const Endings& endings = past_.endings(*group.job, group.spec->name);
    const auto found = endings.find(node.id);
    return found != endings.end() && (found->second.version == group.job->version ||
                                      (!is_batch(*group.job) && found->second.index > group.job->job_modify_index));
  }

  bool is_looping(WallTime now, const model::Allocation& placed) {
    constexpr std::size_t maximum = 4;
    constexpr Duration within = 10s;
    Tries& tries = tries_[{placed.name, placed.node_id}];
    if (tries.disturbances != past_.disturbances()) tries = {past_.disturbances(), {}};
    tries.times.push_back(now);
    while (tries.times.front() + within < now) tries.times.pop_front();
    return tries.times.size() > maximum;
  }

  std::map<std::pair<std::string, std::string>, Tries> tries_;  // keyed by allocation name and node
};

}  // namespace

std::unique_ptr<Promise> make_system_jobs(const Terms& terms, const Past& past) {
  return std::make_unique<SystemJobs>(terms, past);
}

}  // namespace simulator::promises
