#include "simulator/tools/rehearse/chance_doubts.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "core/model/running.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/tools/rehearse/contention.hpp"
#include "simulator/tools/rehearse/departures.hpp"
#include "simulator/tools/rehearse/doubt_list.hpp"

namespace simulator::rehearse {
namespace {

// When a group's instances last started, and when its service last changed.
struct LatestChanges {
  core::WallTime oldest_start;
  core::WallTime change;
};

std::map<GroupKey, LatestChanges> latest_changes(const Capture& capture) {
  std::map<GroupKey, LatestChanges> out;
  for (const model::Allocation& alloc : capture.allocs) {
    LatestChanges& group = out[group_key_of(alloc)];
    core::WallTime started;
    for (const auto& [name, task] : alloc.task_states) {
      started = std::max(started, task.started_at);
      if (alloc.terminal()) group.change = std::max(group.change, task.finished_at);
    }
    group.change = std::max(group.change, started);
    if (!model::is_running(alloc)) continue;
    if (!alloc.unhealthy_checks.empty()) group.change = std::max(group.change, core::WallTime{alloc.modify_time});
    group.oldest_start = group.oldest_start.is_set() ? std::min(group.oldest_start, started) : started;
  }
  return out;
}

class ChanceDoubts {
 public:
  ChanceDoubts(const Replica& replica, const Plot& plot, const core::state::State& before,
               const core::state::State& after, Outcome& outcome)
      : replica_(replica), before_(before), after_(after), outcome_(outcome), doubts_(plot, outcome) {
    after.nodes("", [&](const core::state::Ref<model::Node>& node) {
      has_lost_nodes_ = has_lost_nodes_ || node->last_missed_heartbeat_index > before.index();
      return true;
    });
    after.allocs("", [&](const AllocRef& alloc) {
      if (alloc->modify_index <= before.index()) return true;
      if (alloc->desired_transition.migrate == true) rolled_.insert(group_key_of(*alloc));
      if (alloc->create_index > before.index() && !alloc->preempted_allocations.empty())
        preempting_priority_ = std::max(preempting_priority_, alloc->job->priority);
      return true;
    });
    for (const GroupOutcome& group : outcome.groups) {
      const JobRef old = before.job(group.namespace_, group.job);
      const JobRef now = after.job(group.namespace_, group.job);
      if (old != nullptr && now != nullptr && old->version != now->version) rolled_.insert(group_key_of(group));
    }
  }

  void add_all() && {
    const std::set<GroupKey> contested = contested_groups(before_, after_, outcome_.groups);
    for (const GroupOutcome& group : outcome_.groups)
      if (contested.contains(group_key_of(group))) doubt_room(group);
    for (const GroupOutcome& group : outcome_.groups) {
      doubt_preemption(group);
      doubt_unfinished_work(group);
      if (has_lost_nodes_ && group.stays_up() && rolled_.contains(group_key_of(group)))
        add(group,
            {"Until the servers notice the lost node, they may stop more instances of ", ", or place them there."},
            {.lowest = true, .outages = true});
    }
    doubt_dependents();
    std::move(doubts_).finish();
  }

 private:
  void add(const GroupOutcome& group, const DoubtList::Sentence& sentence, const Uncertainty& uncertainty) {
    doubts_.add_if_touching(group, sentence, uncertainty);
    if (uncertainty.lowest && group.stays_up()) may_change_.push_back(group_key_of(group));
  }

  // A drain or an update that finds no room stops instances at other moments.
  void doubt_room(const GroupOutcome& group) {
    add(group, {"Room is tight: if the jobs are placed in another order, ", " may not fit."},
        {.placement = true, .recovery = true, .lowest = rolled_.contains(group_key_of(group))});
    if (const JobRef job = after_.job(group.namespace_, group.job); promises::may_preempt(after_, *job))
      preempting_priority_ = std::max(preempting_priority_, job->priority);
  }

  void doubt_preemption(const GroupOutcome& group) {
    const JobRef job = after_.job(group.namespace_, group.job);
    if (job != nullptr && group.before > 0 &&
        job->priority + promises::least_priority_difference <= preempting_priority_)
      add(group, {"The victims of preemption depend on the order of placements, and may include more of ", "."},
          wholly_uncertain);
  }

  void doubt_unfinished_work(const GroupOutcome& group) {
    const GroupKey key = group_key_of(group);
    if (is_batch(group.type)) return add(group, {"The work of ", " may end at any time."}, {.lowest = true});
    const auto running = replica_.running.find(key);
    const bool is_starting = group.before > (running == replica_.running.end() ? 0 : running->second);
    if (is_starting || replica_.unsettled.contains(key))
      add(group,
          {"Instances of ", " are being started or replaced now. The rehearsal begins when that is over.",
           DoubtTopic::unsettled},
          {.recovery = is_starting, .lowest = true, .outages = true});
  }

  void doubt_dependents() {
    const Dependencies& dependencies = replica_.stand_ins.dependencies();
    std::map<GroupKey, const GroupOutcome*> open;
    for (const GroupOutcome& group : outcome_.groups)
      if (dependencies.dependents().contains(group_key_of(group))) open.emplace(group_key_of(group), &group);
    while (!may_change_.empty()) {
      const GroupKey provider = std::move(may_change_.back());
      may_change_.pop_back();
      std::erase_if(open, [&](const auto& dependent) {
        if (dependencies.between(dependent.first, provider) < Dependencies::Kind::restarts) return false;
        add(*dependent.second, {"A template may restart ", ", because it reads a service that is in doubt."},
            {.lowest = true, .outages = true});
        return true;
      });
    }
  }

  const Replica& replica_;
  const core::state::State& before_;
  const core::state::State& after_;
  Outcome& outcome_;
  DoubtList doubts_;
  bool has_lost_nodes_ = false;
  std::set<GroupKey> rolled_;             // drained or updated
  std::int32_t preempting_priority_ = 0;  // the highest of a job that has preempted, or might have
  std::vector<GroupKey> may_change_;      // groups whose dependents are still to be doubted
};

}  // namespace

std::set<GroupKey> unsettled_groups(const Capture& capture, const Replica& replica) {
  std::map<std::pair<std::string, std::string>, std::uint64_t> deploying;  // the new version, by job
  for (const model::Deployment& deployment : capture.deployments)
    if (deployment.status == model::DeploymentStatus::running &&
        (!deployment.requires_promotion() || deployment.promotes_itself()))
      deploying[{deployment.namespace_, deployment.job_id}] = deployment.job_version;
  std::set<GroupKey> out;
  for (const model::Allocation& alloc : capture.allocs) {
    const auto version = deploying.find({alloc.namespace_, alloc.job_id});
    if (!alloc.terminal() && version != deploying.end() && alloc.job->version != version->second)
      out.insert(group_key_of(alloc));
  }
  const Dependencies& dependencies = replica.stand_ins.dependencies();
  const std::map<GroupKey, LatestChanges> changes = latest_changes(capture);
  for (const auto& [provider, latest] : changes) {
    if (!latest.change.is_set() || capture.taken - latest.change > replica.settling_time / 2) continue;
    for (const auto& [dependent, needs] : dependencies.dependents()) {
      const auto own = changes.find(dependent);
      if (own != changes.end() && own->second.oldest_start < latest.change &&
          dependencies.between(dependent, provider) >= Dependencies::Kind::restarts)
        out.insert(dependent);
    }
  }
  return out;
}

void add_chance_doubts(const Replica& replica, const Plot& plot, const core::state::State& before,
                       const core::state::State& after, Outcome& outcome) {
  if (plot.expectations.empty() && plot.scenario.expect.empty()) return;
  ChanceDoubts(replica, plot, before, after, outcome).add_all();
}

}  // namespace simulator::rehearse
