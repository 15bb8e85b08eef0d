// STICKY: an instance returns to the sticky host volume that it was placed on, and no other instance of its group gets
// that volume. This ends only with the volume, or when an operator purges the job or deletes the claim. Garbage
// collection ends it only for a launched or dispatched job. An instance that then leaves its data, or gets another's,
// has a warning. One instance that waits does not hold back the others.
//
// The rule learns who owns what from the placements. It reads claims only to see which ones have ended.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

class StickyVolumes final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before != nullptr || is_per_node(*after->job)) continue;
      for (const auto& [alias, request] : spec_of(*after).volumes)
        if (request.sticky && request.type == "host")
          if (const Wrong wrong = take_placement(change.after, *after, request))
            return fmt::format("{} is placed on {}, {}", title_of(*after), after->node_name, *wrong);
    }
    constexpr auto table = core::state::Table::host_volume_claims;
    const bool removes_job = std::ranges::any_of(change.jobs, [](const auto& edit) { return edit.after == nullptr; });
    if (!removes_job && change.before.table_index(table) == change.after.table_index(table)) return std::nullopt;
    if (Wrong wrong = take_ended_claims(change)) return wrong;
    return take_claims_without_job(change);
  }

  // The placements before a restore are unknown, so the allocations stand for them.
  void restored(const Moment& moment) override {
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs)
        for (const auto& [alias, request] : spec_of(*alloc).volumes)
          if (const auto volume = moment.state.host_volume_on(alloc->node_id, request.source); volume && request.sticky)
            inherited_.emplace(alloc->name, volume->id);
  }

  void owed(const Moment& moment, Debts& debts) const override {
    if (homes_.empty()) return;
    for (const Group& group : moment.groups) {
      if (!group.is_wanted() || group.job->type != "service" || group.spec->volumes.size() != 1) continue;
      const model::VolumeRequest& request = group.spec->volumes.begin()->second;
      const auto homes = homes_.find({group.job->namespace_, group.job->id, group.spec->name, request.source});
      if (!request.sticky || homes == homes_.end() || past_.is_held(moment.state, group)) continue;
      for (const auto& [name, home] : homes->second) owe_return(moment, group, name, home, debts);
    }
  }

 private:
  using Claims = core::state::HostVolumeClaims;
  struct Source {
    std::string namespace_, job_id, group, volume_name;
    friend auto operator<=>(const Source&, const Source&) = default;
  };
  struct Home {
    Ref<model::DynamicHostVolume> volume;
    std::int32_t index = 0;
    bool is_released = false;
  };

  static bool exists(const State& state, const std::string& namespace_, const std::string& volume_id) {
    return state.row<core::state::HostVolumes>(core::state::pair_key(namespace_, volume_id)) != nullptr;
  }
  static bool binds(const State& state, const Home& home) {
    return !home.is_released && exists(state, home.volume->namespace_, home.volume->id);
  }

  // An allocation that has ended while it was disconnected still names the evaluation for its `lost_after`.
  static bool awaits_reschedule(const State& state, const model::Allocation& ended) {
    if (ended.followup_eval_id.empty()) return false;
    if (ended.client_status == model::ClientStatus::complete) return was_cut_short(ended);
    const auto follow_up = state.eval(ended.followup_eval_id);
    return follow_up == nullptr || follow_up->triggered_by != model::EvalTrigger::max_disconnect_timeout;
  }

  Wrong take_placement(const State& state, const model::Allocation& alloc, const model::VolumeRequest& request) {
    const auto volume = state.host_volume_on(alloc.node_id, request.source);
    if (volume == nullptr) return std::nullopt;  // it was deleted while the plan was committed
    auto& homes = homes_[{alloc.namespace_, alloc.job_id, alloc.task_group, request.source}];
    const Home earlier = std::exchange(homes[alloc.name], {volume, alloc.index()});
    const bool stays =
        earlier.volume != nullptr ? earlier.volume->id == volume->id : inherited_.contains({alloc.name, volume->id});
    // Warnings cannot be stored while the region has older servers.
    const bool is_silent = alloc.data_warnings.empty() && !excused("older servers", terms_.has_older_servers);
    if (earlier.volume != nullptr && !stays) {
      if (binds(state, earlier)) return "although its data is in a sticky volume on another node";
      if (is_silent) return "without its data and without a warning";
    }
    if (request.read_only) return std::nullopt;
    const std::string writer = std::exchange(writers_[volume->id], alloc.name);
    if (request.access_mode == "single-node-multi-writer" || stays) return std::nullopt;
    const auto has_finished = [&](const std::string& name) {
      return is_batch(*alloc.job) && std::ranges::any_of(group_in(state, alloc).allocs, [&](const Alloc& one) {
               return one->name == name && has_version(*one, *alloc.job) && one->client_terminal() &&
                      one->next_allocation.empty() && !awaits_reschedule(state, *one);
             });
    };
    for (const auto& [name, home] : homes)
      if (name != alloc.name && home.volume->id == volume->id && !home.is_released && !has_finished(name))
        return "where the sticky volume belongs to " + name;
    const bool is_of_group = writer.starts_with(fmt::format("{}.{}[", alloc.job_id, alloc.task_group));
    if (is_of_group && judged(is_silent && writer != alloc.name))
      return fmt::format("with the data of {} and without a warning", writer);
    return std::nullopt;
  }

  bool may_end_with_job(const Change& change, const model::HostVolumeClaim& claim) const {
    if (change.after.job(claim.namespace_, claim.job_id) != nullptr) return false;
    const auto job = change.before.job(claim.namespace_, claim.job_id);
    return (job != nullptr && (!job->parent_id.empty() || is_per_node(*job))) ||
           past_.is_requested("/v1/job/" + claim.job_id + "?purge=true") ||
           excused("older servers", terms_.has_older_servers);
  }

  // Of a job that is gone, only the claims that a collection has kept may remain, and they alone still bind.
  Wrong take_claims_without_job(const Change& change) {
    Wrong wrong;
    std::set<std::pair<Source, std::string>> kept;  // with allocation names
    change.after.rows<Claims>("", [&](const Ref<model::HostVolumeClaim>& claim) {
      if (change.after.job(claim->namespace_, claim->job_id) != nullptr) return true;
      const auto job = change.before.job(claim->namespace_, claim->job_id);
      const bool was_collectable = job == nullptr || (job->status == model::JobStatus::dead && job->parent_id.empty());
      const bool is_spent = claim->released || !exists(change.after, claim->namespace_, claim->volume_id);
      if (!was_collectable || (claim->outlived_job && is_spent))
        wrong =
            fmt::format("job {} is gone, but leaves a claim on volume {} behind", claim->job_id, claim->volume_name);
      if (!is_spent)
        kept.insert(
            {{claim->namespace_, claim->job_id, claim->task_group_name, claim->volume_name}, claim->alloc_name});
      return !wrong;
    });
    for (auto& entry : homes_)
      if (change.after.job(entry.first.namespace_, entry.first.job_id) == nullptr)
        std::erase_if(entry.second, [&](const auto& home) { return !kept.contains({entry.first, home.first}); });
    std::erase_if(homes_, [](const auto& entry) { return entry.second.empty(); });
    return wrong;
  }

  Wrong take_ended_claims(const Change& change) {
    Wrong wrong;
    std::set<std::string> remaining;
    change.after.rows<Claims>("", [&](const Ref<model::HostVolumeClaim>& claim) {
      if (!claim->released) remaining.insert(claim->id);
      return true;
    });
    change.before.rows<Claims>("", [&](const Ref<model::HostVolumeClaim>& claim) {
      if (claim->released || remaining.contains(claim->id) ||
          !exists(change.after, claim->namespace_, claim->volume_id) || may_end_with_job(change, *claim))
        return true;
      if (!past_.is_requested("/v1/volumes/claim/" + claim->id))
        wrong = fmt::format("job {} loses its claim on volume {}", claim->job_id, claim->volume_name);
      for (auto& [name, home] : homes_[{claim->namespace_, claim->job_id, claim->task_group_name, claim->volume_name}])
        if (home.volume->id == claim->volume_id && (claim->alloc_name.empty() || claim->alloc_name == name))
          home.is_released = true;
      return !wrong;
    });
    return wrong;
  }

  // An instance without an allocation is owed a placement if its own volume is free and its node has room.
  void owe_return(const Moment& moment, const Group& group, const std::string& name, const Home& home,
                  Debts& debts) const {
    // RESCHEDULE decides whether a failed instance is replaced, also after its allocation is collected.
    const Endings& endings = past_.endings(*group.job, group.spec->name);
    if (const auto ended = endings.find(name); ended != endings.end() && ended->second.how == Ending::How::failed)
      return;
    const auto holds_it = [&](const Alloc& alloc) { return alloc->name == name && !alloc->server_terminal(); };
    const std::vector nodes{moment.state.node(home.volume->node_id)};
    if (home.index >= group.count() || !binds(moment.state, home) || nodes[0] == nullptr || !group.is_blocked ||
        std::ranges::any_of(group.allocs, holds_it))
      return;
    const auto job = std::make_shared<model::Job>(*group.job);
    for (model::TaskGroup& spec : job->task_groups)
      for (auto& [alias, request] : spec.volumes) request.sticky = false;
    owe_placement({moment.now, moment.calm_since, moment.state, moment.groups, nodes, moment.hosts},
                  {job, group.spec, {}, true}, nullptr, name + " does not return to its sticky volume", debts);
  }

  std::map<Source, std::map<std::string, Home>> homes_;      // by allocation name
  std::map<std::string, std::string> writers_;               // by volume ID: the last allocation name
  std::set<std::pair<std::string, std::string>> inherited_;  // allocation names with volume IDs
};

}  // namespace

std::unique_ptr<Promise> make_sticky_volumes(const Terms& terms, const Past& past) {
  return std::make_unique<StickyVolumes>(terms, past);
}

}  // namespace simulator::promises
