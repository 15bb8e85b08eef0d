// Implements /v1/jobs/plan, which shows the final result of changes to stored jobs. Each answer has the form of
// /v1/job/:id/plan, but covers the whole deployment instead of its first step.
#include "core/api/plans/jobs_plan.hpp"

#include <set>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "core/api/jobs/job_gates.hpp"
#include "core/api/jobs/spec.hpp"
#include "core/api/overview/causes.hpp"
#include "core/api/plans/job_change.hpp"
#include "core/api/plans/routes.hpp"
#include "core/describe/json.hpp"
#include "core/state/children.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr std::size_t max_listed_changes = 200;   // for each job
constexpr std::size_t max_listed_children = 200;  // for each job

/// Compares the allocations of a job before and after it was scheduled.
class AllocChanges {
 public:
  AllocChanges(const state::State& before, const Forecast& after, const model::Job& job) {
    std::set<std::string> known;
    before.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& old) {
      if (old->terminal()) return true;
      known.insert(old->id);
      const auto now = after.state().alloc(old->id);
      const auto next = now->terminal() ? after.replacement_of(old->id) : nullptr;
      const bool is_replaced = next != nullptr && before.alloc(next->id) == nullptr;
      model::DesiredUpdates& counts = by_group[old->task_group];
      if (is_replaced) known.insert(next->id);
      if (now->terminal() && old->job->version != job.version) replaced_versions.insert(old->job->version);
      if (is_replaced)
        add(counts.destructive_update, "DestructiveUpdate", old.get(), next.get());
      else if (now->terminal())
        add(counts.stop, "Stop", old.get(), nullptr);
      else if (now->job->version != old->job->version)
        add(counts.in_place_update, "InPlaceUpdate", old.get(), nullptr);
      else
        ++counts.ignore;
      return true;
    });
    after.state().allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
      if (alloc->terminal()) return true;
      if (!known.contains(alloc->id)) add(by_group[alloc->task_group].place, "Place", nullptr, alloc.get());
      return true;
    });
  }

  std::map<std::string, model::DesiredUpdates> by_group;
  std::set<std::uint64_t> replaced_versions;
  json::array listed;
  std::uint64_t total = 0;

 private:
  void add(std::uint64_t& count, std::string_view update, const model::Allocation* old, const model::Allocation* next) {
    ++count;
    if (++total > max_listed_changes) return;
    listed.push_back(json::object{{"Update", update},
                                  {"AllocID", old != nullptr ? old->id : ""},
                                  {"Name", (old != nullptr ? old : next)->name},
                                  {"NodeName", old != nullptr ? old->node_name : ""},
                                  {"ToNodeName", next != nullptr ? next->node_name : ""}});
  }
};

/// Stopping a periodic or parameterized job does not stop its children.
void add_live_children(const Call& call, const model::Job& parent, json::object& out) {
  json::array ids;
  std::uint64_t count = 0;
  std::uint64_t waiting = 0;
  if (parent.is_periodic() || parent.is_parameterized())
    call.state().hot_jobs(parent.namespace_, parent.id + "/", [&](const state::Ref<model::Job>& job) {
      const bool is_live = job->parent_id == parent.id && !job->stop && job->status != model::JobStatus::dead;
      if (is_live && ++count <= max_listed_children) ids.emplace_back(job->id);
      if (state::is_waiting_child(*job, parent.id)) ++waiting;
      return spend_on_row(call.budget);
    });
  out["Children"] = std::move(ids);
  out["ChildCount"] = count;
  out["WaitingChildCount"] = waiting;
}

void add_failures(const model::Job& job, const Forecast::Failures& failures, json::object& out) {
  json::object metrics;
  json::object causes;
  for (const auto& [name, metric] : failures) {
    metrics[name] = describe::to_json(metric);
    if (const model::TaskGroup* const group = job.find_group(name)) causes[name] = placement_cause(job, *group, metric);
  }
  out["FailedTGAllocs"] = metrics.empty() ? json::value() : json::value(std::move(metrics));
  out["Causes"] = std::move(causes);
}

json::object rollout_json(const model::Job& job, const model::Plan& first_step, const AllocChanges& changes) {
  json::object out;
  for (const auto& [name, counts] : changes.by_group) {
    const model::TaskGroup* const group = job.find_group(name);
    const auto first = first_step.annotations.find(name);
    if (group == nullptr || !group->update || group->update->max_parallel == 0 || counts.destructive_update == 0 ||
        first == first_step.annotations.end())
      continue;
    out[name] = json::object{{"Canaries", first->second.canary},
                             {"AutoPromote", group->update->auto_promote},
                             {"MaxParallel", group->update->max_parallel}};
  }
  return out;
}

/// Evictions from `first_victim` on are this job's. Those that the caller may not see are only counted.
json::object annotations_json(const Call& call, const Forecast& forecast, std::size_t first_victim,
                              const AllocChanges& changes) {
  json::object groups;
  for (const auto& [name, counts] : changes.by_group) groups[name] = describe::to_json(counts);
  json::array victims;
  for (const auto& alloc : std::span(forecast.preempted()).subspan(first_victim))
    if (call.may("read-job", alloc->namespace_))
      victims.push_back(json::object{
          {"ID", alloc->id}, {"Name", alloc->name}, {"Namespace", alloc->namespace_}, {"JobID", alloc->job_id}});
  return {{"DesiredTGUpdates", std::move(groups)},
          {"PreemptedAllocs", std::move(victims)},
          {"PreemptedCount", forecast.preempted().size() - first_victim}};
}

/// Schedules a job that has just been changed in `forecast`, and adds what became of its allocations to `out`.
AllocChanges add_result(const Call& call, const state::State& before, Forecast& forecast, const model::Job& job,
                        const AppliedChange& applied, json::object& out) {
  using Updates = Forecast::Updates;
  forecast.assume_arrivals();
  // Canaries need room beside the old allocations, which the final result does not show.
  scheduler::Scheduled first_step;
  if (applied.deploys) first_step = forecast.evaluate(job, Updates::paced);
  const std::size_t first_victim = forecast.preempted().size();
  auto failures = forecast.schedule(job, applied.deploys ? Updates::at_once : Updates::paced);
  failures.merge(first_step.eval.failed_tg_allocs);
  AllocChanges changes(before, forecast, job);
  out["Warnings"] = warnings_text(applied.warnings);
  out["Annotations"] = annotations_json(call, forecast, first_victim, changes);
  out["Rollout"] = rollout_json(job, first_step.plan, changes);
  out["Changes"] = call.may("read-job", job.namespace_) ? changes.listed : json::array();
  out["ChangeCount"] = changes.total;
  out["ReplacedVersions"] = json::array(changes.replaced_versions.begin(), changes.replaced_versions.end());
  add_failures(job, failures, out);
  return changes;
}

json::object plan_of_change(const Call& call, Forecast& forecast, const JobChange& change) {
  json::object out{{"Namespace", change.namespace_}, {"JobID", change.job_id}, {"Error", "job not found"}};
  const auto stored = forecast.state().job(change.namespace_, change.job_id);
  if (stored == nullptr) return out;
  out["Version"] = stored->version;
  out["JobModifyIndex"] = stored->job_modify_index;
  const state::State before = forecast.state();
  const auto applied = apply_change(call, forecast, *stored, change);
  out["Error"] = applied ? "" : applied.error();
  if (!applied) return out;
  const auto job = forecast.state().job(change.namespace_, change.job_id);
  add_result(call, before, forecast, *job, *applied, out);
  out["RestoredVersion"] = applied->restored_version ? json::value(*applied->restored_version) : json::value();
  out["Stop"] = job->stop;
  out["Diff"] =
      applied->deploys && job->version != stored->version ? diff_json(stored.get(), job.get()) : json::value();
  add_live_children(call, *job, out);
  return out;
}

}  // namespace

Answer plan_whole_deployment(const Call& call, const model::Job& job, std::vector<std::string> warnings, bool diff) {
  Forecast forecast(call);
  if (std::string error = forecast.apply(state::RegisterJob{job, {}, {}, call.now.wall}); !error.empty())
    return failure(500, std::move(error));
  const auto stored = call.state().job(job.namespace_, job.id);
  const auto next = forecast.state().job(job.namespace_, job.id);
  // An unchanged job starts no deployment, and does not resume one that has failed.
  const AppliedChange applied{.deploys = stored == nullptr || stored->version != next->version,
                              .warnings = std::move(warnings)};
  json::object out{{"JobModifyIndex", checked_index(call.state(), stored.get())}};
  const AllocChanges changes = add_result(call, call.state(), forecast, *next, applied, out);
  out["Diff"] = diff ? diff_json(stored.get(), &job, changes.by_group) : json::value();
  const json::value answer = std::move(out);
  return spend_on_json(call.budget, answer, true) ? json_answer(call, answer) : over_budget(call.budget);
}

Outcome jobs_plan(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const json::value* const items = member(*body, "Changes");
  if (items == nullptr || !items->is_array()) return failure(400, "Changes: expected a list of objects");
  std::vector<JobChange> changes;
  std::set<std::pair<std::string, std::string>> seen;
  for (const json::value& item : items->get_array()) {
    auto change = job_change_in(call, item);
    if (!change) return std::move(change.error());
    if (!seen.emplace(change->namespace_, change->job_id).second)
      return failure(400, fmt::format("job \"{:.200}\" has more than one change", change->job_id));
    changes.push_back(std::move(*change));
  }
  Forecast forecast(call);
  json::array plans;
  for (const JobChange& change : changes) {
    plans.push_back(plan_of_change(call, forecast, change));
    if (!spend_on_json(call.budget, plans.back(), true)) return over_budget(call.budget);
  }
  return json_answer(call, json::object{{"Plans", std::move(plans)}});
}

}  // namespace core::api
