// RECORDS: what rows tell of their own past is true and is never rewritten: a job's versions with their sources, tags
// and stability, its scaling events and totals, a node's events and last drain, and an allocation's earlier attempts.
#include <algorithm>

#include <fmt/format.h>

#include "core/model/one_off.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/row_changes.hpp"

namespace simulator::promises {
namespace {

class TrueRecords final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    Wrong wrong;
    const auto note = [&](const char* kind, const std::string& name, const Wrong& why) {
      if (why) wrong = fmt::format("{} {} {}", kind, name, *why);
    };
    for (const auto& [before, after] : change.jobs) {
      if (after == nullptr) note("job", before->id, judge_removal(change.after, *before));
      if (after && writes_to(change, core::state::Table::job_versions))
        note("job", after->id, judge_versions(change, *after));
      if (before && after && before->version != after->version && !writes_to(change, core::state::Table::job_versions))
        note("job", after->id, "does not store its new version");
    }
    // An old version changes without the job's own row.
    constexpr std::size_t max_jobs = 64;
    if (change.jobs.empty() && writes_to(change, core::state::Table::job_versions) &&
        change.after.job_count() <= max_jobs)
      change.after.hot_jobs("*", "",
                            [&](const auto& job) { return note("job", job->id, judge_versions(change, *job)), true; });
    for (const auto& [before, after] : known_edits_of<core::state::ScalingEvents>(change))
      if (after != nullptr) note("job", after->job_id, judge_scaling(change, before, *after));
    for (const auto& [before, after] : known_edits_of<core::state::JobSummaries>(change))
      if (before && after) note("job", after->job_id, judge_totals(change, *before, *after));
    for (const auto& [before, after] : change.nodes) {
      if (before && after) note("node", after->name, judge_events(change, before->events, after->events));
      if (before && after) note("node", after->name, judge_drain(change, *before, *after));
    }
    for (const auto& [before, after] : change.allocs)
      if (before == nullptr && after->reschedule_tracker)
        note("allocation", after->name, judge_attempts(change, *after));
    return wrong;
  }

 private:
  using Versions = std::vector<Ref<model::Job>>;

  static Versions versions_in(const State& state, const model::Job& job) {
    Versions out;
    state.job_versions(job.namespace_, job.id, [&](const auto& version) { return out.push_back(version), true; });
    return out;
  }
  static Ref<model::JobSource> source_in(const State& state, const model::Job& version) {
    return state.row<core::state::JobSources>(core::state::JobVersions::key(version));
  }
  static bool is_tagged(const Ref<model::Job>& version) { return version->version_tag && version->version_tag->kept; }

  static Wrong judge_removal(const State& state, const model::Job& job) {
    const bool is_left = !versions_in(state, job).empty() || source_in(state, job) || gate_in(state, job) ||
                         state.job_summary(job.namespace_, job.id) || state.scaling_events(job.namespace_, job.id) ||
                         state.periodic_launch(job.namespace_, job.id) ||
                         state.row<core::state::RunHistories>(core::state::Jobs::key(job));
    return judged(is_left) ? Wrong("is removed, but leaves records that a new job of that name would inherit")
                           : Wrong();
  }

  Wrong judge_versions(const Change& change, const model::Job& job) const {
    constexpr std::ptrdiff_t versions_kept = 6;
    const Versions before = versions_in(change.before, job), after = versions_in(change.after, job);
    if (after.empty() || !difference_besides(job, *after[0], {"status", "status_description", "modify_index"}).empty())
      return "differs from its newest stored version";
    const auto untagged = std::ssize(after) - std::ranges::count_if(after, is_tagged);
    if (judged(untagged > versions_kept)) return "keeps too many versions";
    const bool has_waited = changes_wait_of(change, job.namespace_, job.id);
    if (before.empty() || before[0]->version != job.version) {
      if (is_tagged(after[0]) && !has_waited) return "passes a tag on to its new version";
      if (job.stable && !has_waited && new_scaling_event(change, job) == nullptr)
        return "has a new version that is stable before its deployment";
    }
    for (const Ref<model::Job>& old : before) {
      const auto same = std::ranges::find(after, old->version, &model::Job::version);
      if (same != after.end()) {
        if (Wrong wrong = judge_kept(change, *old, **same)) return wrong;
        continue;
      }
      const bool spares_older = std::ranges::any_of(
          after, [&](const auto& one) { return one->version < old->version && !is_tagged(one) && !one->stable; });
      if ((untagged < versions_kept && !has_waited) || spares_older || (is_tagged(old) && !is_retagged(job)))
        return fmt::format("drops version {}, which it must keep", old->version);
      if (source_in(change.after, *old)) return fmt::format("keeps the source of the dropped version {}", old->version);
    }
    return std::nullopt;
  }

  bool is_retagged(const model::Job& job) const { return past_.is_requested("/v1/job/" + job.id + "/versions/*"); }

  Wrong judge_kept(const Change& change, const model::Job& before, const model::Job& after) const {
    const auto source = source_in(change.before, before), later = source_in(change.after, after);
    if (source && (!later || later->source != source->source))
      return fmt::format("rewrites the source of version {}", after.version);
    const std::string_view field =
        difference_besides(before, after, {"status", "stable", "version_tag", "admission", "modify_index"});
    if (judged(!field.empty())) return fmt::format("rewrites the {} of version {}", field, after.version);
    if (!difference_among(before, after, {"version_tag"}).empty() && !is_retagged(after))
      return fmt::format("changes the tag of version {} without a request", after.version);
    const bool succeeds = std::ranges::any_of(change.deployments, [&](const Edit<model::Deployment>& one) {
      return one.after && one.after->job_id == after.id && one.after->job_version == after.version &&
             one.after->status == model::DeploymentStatus::successful;
    });
    if (before.stable != after.stable && !(after.stable && succeeds) &&
        !past_.is_requested("/v1/job/" + after.id + "/stable"))
      return fmt::format("changes the stability of version {} without a cause", after.version);
    return std::nullopt;
  }

  static Wrong judge_scaling(const Change& change, const Ref<model::JobScalingEvents>& before,
                             const model::JobScalingEvents& after) {
    constexpr std::ptrdiff_t events_of_group = 20;
    const auto was = change.before.job(after.namespace_, after.job_id);
    const auto is = change.after.job(after.namespace_, after.job_id);
    const model::ScalingEvent* const event = was && is ? new_scaling_event(change, *is) : nullptr;
    if (event == nullptr) return "changes its scaling events without a new one";
    if (judged(was->find_group(event->task_group)->count != event->previous_count ||
               is->find_group(event->task_group)->count != event->count.value_or(event->previous_count)))
      return "has a scaling event with other counts than its group";
    if (!event->eval_id.empty() && change.after.eval(event->eval_id) == nullptr)
      return "has a scaling event that names no evaluation";
    std::vector<std::uint64_t> wanted{event->create_index};
    std::ptrdiff_t of_group = 1;
    for (const model::ScalingEvent& old : before ? before->events : std::vector<model::ScalingEvent>()) {
      if (excused("large events displace more", !old.meta.is_null() || old.message.size() > 100)) return std::nullopt;
      if (old.task_group != event->task_group || ++of_group <= events_of_group) wanted.push_back(old.create_index);
    }
    return std::ranges::equal(wanted, after.events, {}, {}, &model::ScalingEvent::create_index)
               ? Wrong()
               : "keeps other scaling events than the last 20 of each group";
  }

  // The totals of ended allocations and of children outlast their rows, so only their changes can be compared.
  static Wrong judge_totals(const Change& change, const model::JobSummary& before, const model::JobSummary& after) {
    using enum model::ClientStatus;
    using Totals = model::TaskGroupSummary;
    for (const auto& [group, totals] : after.summary)
      for (const auto& [status, member] :
           {std::pair{complete, &Totals::complete}, {failed, &Totals::failed}, {lost, &Totals::lost}}) {
        std::int32_t wanted = before.summary.contains(group) ? before.summary.at(group).*member : 0;
        for (const auto& [was, is] : change.allocs) {
          if (!is || is->task_group != group || is->job_id != after.job_id || is->namespace_ != after.namespace_)
            continue;
          wanted += is->client_status == status && is->job->create_index == after.create_index;
          wanted -= was && was->client_status == status && was->job->create_index == after.create_index;
        }
        if (judged(wanted != totals.*member)) return "has a wrong total of ended allocations in group " + group;
      }
    if (!before.children || !after.children) return std::nullopt;
    model::JobChildrenSummary wanted = *before.children;
    const auto count = [&](model::JobStatus status, int by) {
      (status == model::JobStatus::dead      ? wanted.dead
       : status == model::JobStatus::running ? wanted.running
                                             : wanted.pending) += by;
    };
    for (const auto& [was, is] : change.jobs) {
      const model::Job& child = is ? *is : *was;
      if (child.parent_id != after.job_id || child.namespace_ != after.namespace_ || model::is_one_off(child)) continue;
      if (was) count(was->status, -1);
      count(is ? is->status : model::JobStatus::dead, 1);
    }
    if (excused("a child is older than its parent", std::min({wanted.pending, wanted.running, wanted.dead}) < 0) ||
        excused("a child is older than its parent", std::ranges::any_of(change.jobs, [&](const Edit<model::Job>& one) {
                  return one.before && one.before->create_index < after.create_index;
                })))
      return std::nullopt;
    const model::JobChildrenSummary& told = *after.children;
    return wanted.pending == told.pending && wanted.running == told.running && wanted.dead == told.dead
               ? Wrong()
               : "has wrong totals of its children";
  }

  static Wrong judge_events(const Change& change, const std::vector<model::NodeEvent>& before,
                            const std::vector<model::NodeEvent>& after) {
    constexpr std::size_t events_kept = 10;
    const auto is_of_leader = [](const auto& one) { return one.subsystem == "Cluster" || one.subsystem == "Drain"; };
    if (judged(after.size() > events_kept || after.size() < before.size())) return "keeps a wrong number of events";
    auto old = before.begin();
    for (const model::NodeEvent& event : after) {
      if (event.create_index == change.after.index()) break;
      // One registration can bring the same message several times.
      const auto is_same = [&](const model::NodeEvent& one) {
        return one.create_index == event.create_index && one.message == event.message &&
               one.timestamp == event.timestamp;
      };
      const auto kept = std::find_if(old, before.end(), is_same);
      if (kept == before.end()) return "rewrites its events";
      if (&event != after.data() && std::any_of(old, kept, is_of_leader))
        return "drops an event that is not its oldest";
      old = kept + 1;
    }
    return std::any_of(old, before.end(), is_of_leader) ? Wrong("drops its newest event") : Wrong();
  }

  static Wrong judge_drain(const Change& change, const model::Node& before, const model::Node& after) {
    const auto &was = before.last_drain, &is = after.last_drain;
    if (!before.drain_strategy && !after.drain_strategy)
      return difference_among(before, after, {"last_drain"}).empty() ? Wrong() : "rewrites its last drain";
    if (judged(!is || (is->status == model::DrainStatus::draining) != after.drain_strategy.has_value()))
      return "has a last drain whose status is not that of its drain";
    if (before.drain_strategy && was && was->started_at != is->started_at) return "changes the start of its drain";
    if (!before.drain_strategy && is->started_at != is->updated_at) return "has a new drain with an old start";
    if (is->status == model::DrainStatus::complete && after.scheduling_eligibility == model::Eligibility::eligible)
      return "is eligible after its drain has completed";
    const bool has_event = !after.events.empty() && after.events.back().create_index == change.after.index() &&
                           after.events.back().subsystem == "Drain";
    return has_event && after.events.back().timestamp != is->updated_at ? Wrong("has a last drain with an old time")
                                                                        : Wrong();
  }

  static Wrong judge_attempts(const Change& change, const model::Allocation& alloc) {
    const std::vector<model::RescheduleEvent>& events = alloc.reschedule_tracker->events;
    const Alloc failed = change.before.alloc(alloc.previous_allocation);
    if (failed == nullptr || events.empty()) return std::nullopt;
    if (judged(events.back().prev_alloc_id != failed->id || events.back().prev_node_id != failed->node_id))
      return "records an attempt with another allocation or node than it replaces";
    const auto earlier = failed->reschedule_tracker.value_or(model::RescheduleTracker{}).events;
    const auto& policy = spec_of(*failed).reschedule_policy;
    for (const model::RescheduleEvent& old : earlier) {
      const auto same = std::ranges::find(events, old.prev_alloc_id, &model::RescheduleEvent::prev_alloc_id);
      if (same != events.end() && (same->reschedule_time != old.reschedule_time || same->delay != old.delay))
        return "rewrites an earlier attempt";
      const bool still_counts = policy && (policy->attempts > 0 ? events.back().reschedule_time - old.reschedule_time <
                                                                      policy->interval.count()
                                                                : &old == &earlier.back());
      if (same == events.end() && still_counts && has_version(*failed, *alloc.job))
        return "forgets an attempt that still counts";
    }
    return std::nullopt;
  }
};

}  // namespace

std::unique_ptr<Promise> make_records(const Terms& terms, const Past& past) {
  return std::make_unique<TrueRecords>(terms, past);
}

}  // namespace simulator::promises
