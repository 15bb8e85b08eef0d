#include "simulator/run/unplaced.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/scheduler/scheduler.hpp"
#include "simulator/report/job_words.hpp"
#include "simulator/scenario/own_jobs.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;
namespace state = core::state;

bool wants_group(const model::Job& job, const model::TaskGroup* group) {
  return group != nullptr && group->count.value_or(1) > 0 && !job.stop && !job.is_periodic() && !job.is_parameterized();
}

bool has_allocation(const state::State& now, const model::Job& job, const std::string& group) {
  bool found = false;
  now.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    found = alloc->task_group == group;
    return !found;
  });
  return found;
}

// Explains why no node can run a system job's group, by scheduling the same group as a service.
std::string failure_as_service(state::State scratch, const std::string& namespace_, const std::string& id,
                               const std::string& group) {
  const auto stored = scratch.job(namespace_, id);
  if (!stored || !wants_group(*stored, stored->find_group(group))) return "";
  state::RegisterJob trial{.job = *stored};
  trial.job.id += "/as-service";
  trial.job.type = "service";
  std::erase_if(trial.job.task_groups, [&](const model::TaskGroup& one) { return one.name != group; });
  model::Evaluation eval;
  eval.namespace_ = namespace_;
  eval.job_id = trial.job.id;
  eval.type = trial.job.type;
  if (!scratch.apply(scratch.log_index() + 1, std::move(trial)).error.empty()) return "";
  const auto failed = core::scheduler::plan(scratch, eval, core::Rng(1), {}, {}).eval.failed_tg_allocs;
  return failed.empty() ? "" : report::placement_failure_text(failed.begin()->second);
}

// Placement counts for one task group, summed over all jobs of a family.
struct FamilyGroup {
  std::string subject;  // the name used in messages, such as "job web"
  std::uint64_t placed = 0;
  std::uint64_t unplaced = 0;
  std::uint64_t expected = 0;  // unplaced jobs that were expected to stay unplaced
  std::string why;

  Unplaced verdict(const std::string& key) const {
    const std::uint64_t jobs = placed + unplaced;
    const std::string share = jobs == 1 ? "" : fmt::format(" ({} of {} jobs)", unplaced, jobs);
    Unplaced out{key, fmt::format("{} was never placed{}: {}", subject, share, why)};
    if (placed > 0) out.excuse = Unplaced::Excuse::others_placed;
    if (expected == unplaced) out.excuse = Unplaced::Excuse::expected;
    return out;
  }
};

}  // namespace

UnplacedJobs::UnplacedJobs(const Cluster& cluster, const Scenario& scenario) : cluster_(cluster), scenario_(scenario) {
  const auto note = [&](const Action& action) {
    if (const auto* run = core::base::get_if<RunJob>(&action); run != nullptr && run->id.ends_with('*'))
      patterns_.push_back(run->id);
  };
  for (const Entry& entry : scenario.timeline) note(entry.action);
  for (const Nemesis& nemesis : scenario.nemeses) note(nemesis.action);
}

void UnplacedJobs::committed(const Commit& commit) {
  const std::size_t region = cluster_.region_of(commit.sight.node);
  if (const auto* registration = core::base::get_if<state::RegisterJob>(commit.command)) {
    registered(region, registration->job);
  } else if (const auto* launch = core::base::get_if<state::LaunchJob>(commit.command)) {
    if (launch->child) registered(region, *launch->child);
  } else if (const auto* plan = core::base::get_if<state::ApplyPlanResult>(commit.command)) {
    for (const model::Allocation& alloc : plan->placements) {
      const auto job = jobs_.find({region, alloc.namespace_, alloc.job_id});
      if (job != jobs_.end()) job->second.groups[alloc.task_group].placed = true;
    }
  } else if (const auto* update = core::base::get_if<state::UpdateEvals>(commit.command)) {
    for (const model::Evaluation& eval : update->evals)
      evaluated({region, eval.namespace_, eval.job_id}, eval, commit.sight.state);
  }
}

void UnplacedJobs::registered(std::size_t region, const model::Job& job) {
  if (is_generated(scenario_, job.id)) return;
  const Name name{region, job.namespace_, job.id};
  for (const model::TaskGroup& group : job.task_groups)
    if (wants_group(job, &group)) jobs_[name].groups.try_emplace(group.name);
  const auto known = jobs_.find(name);
  if (known == jobs_.end()) return;
  known->second.family = family_of(job);
  for (auto& [group_name, group] : known->second.groups) group.removed = job.find_group(group_name) == nullptr;
}

void UnplacedJobs::evaluated(const Name& name, const model::Evaluation& eval, const state::State& state) {
  const auto known = jobs_.find(name);
  if (known == jobs_.end()) return;
  Job& job = known->second;
  if (std::ranges::all_of(job.groups, [](const auto& group) { return group.second.placed; })) {
    job.evaluated_on.reset();
    return;
  }
  for (const auto& [group, metric] : eval.failed_tg_allocs)
    job.groups[group].failure = report::placement_failure_text(metric);
  if (!eval.terminal()) return;
  job.last_evaluation = core::describe::text_of(eval.status);
  if (!eval.status_description.empty()) job.last_evaluation += fmt::format(" ({})", eval.status_description);
  if (eval.status != model::EvalStatus::complete || (eval.type != "system" && eval.type != "sysbatch")) return;
  if (const auto stored = state.job(name.namespace_, name.id); stored && !stored->stop) job.evaluated_on = state;
}

std::string UnplacedJobs::family_of(const model::Job& job) const {
  const std::string& id = job.parent_id.empty() ? job.id : job.parent_id;
  for (const std::string& pattern : patterns_) {
    const std::size_t length = pattern.size() - 1;
    if (id.size() > length && id.compare(0, length, pattern, 0, length) == 0 &&
        id.find_first_not_of("0123456789", length) == std::string::npos)
      return pattern;
  }
  return id;
}

std::map<std::string, std::string> UnplacedJobs::outcome_of(const Name& name, const Job& job) const {
  const auto leader = cluster_.established_leader(name.region);
  const state::State now = leader ? cluster_.server(*leader)->state() : state::State{};
  const auto stored = now.job(name.namespace_, name.id);
  const bool any_placed = std::ranges::any_of(job.groups, [](const auto& group) { return group.second.placed; });
  std::map<std::string, std::string> out;
  for (const auto& [group_name, group] : job.groups) {
    // Also check the state, because a restored snapshot can contain allocations that no command of this run placed.
    if (group.placed || (stored && has_allocation(now, *stored, group_name))) {
      out[group_name] = "";
      continue;
    }
    if (group.removed && any_placed) continue;
    // A system job records placement failures only at registration, and nodes may have joined since.
    std::string why =
        job.evaluated_on ? failure_as_service(*job.evaluated_on, name.namespace_, name.id, group_name) : "";
    if (why.empty()) why = group.failure;
    if (why.empty() && stored && wants_group(*stored, stored->find_group(group_name)))
      why = job.last_evaluation.empty() ? "none of its evaluations finished"
                                        : "its last evaluation placed nothing and is " + job.last_evaluation;
    if (!why.empty()) out[group_name] = std::move(why);
  }
  return out;
}

bool UnplacedJobs::names(const JobAtTheEnd& expectation, const Name& name, const Job& job) const {
  if (cluster_.region(expectation.region) != name.region) return false;
  const std::string_view wanted = expectation.job;
  if (wanted.ends_with('*')) return name.id.starts_with(wanted.substr(0, wanted.size() - 1));
  return wanted == name.id || wanted == job.family;
}

UnplacedJobs::Judged UnplacedJobs::judge() const {
  Judged out;
  std::map<std::string, FamilyGroup> families;
  for (const auto& [name, job] : jobs_) {
    const auto groups = outcome_of(name, job);
    const bool all_placed =
        !groups.empty() && std::ranges::all_of(groups, [](const auto& group) { return group.second.empty(); });
    bool expected = false;
    for (const Expectation& expectation : scenario_.expect) {
      const auto* const of_job = core::base::get_if<JobAtTheEnd>(&expectation.what);
      if (of_job == nullptr || !names(*of_job, name, job)) continue;
      expected = expected || of_job->unplaced || of_job->running == 0U;
      if (of_job->unplaced && all_placed)
        out.failed_expectations.push_back(fmt::format("{}: job {} was placed, but was expected to stay unplaced",
                                                      scenario_.line_of(expectation.place), name.id));
    }
    const std::string label = report::job_label(cluster_, name.region, name.namespace_, job.family);
    for (const auto& [group, why] : groups) {
      FamilyGroup& family = families[fmt::format("{}/{}", label, group)];
      family.subject = groups.size() == 1 ? "job " + label : fmt::format("task group \"{}\" of job {}", group, label);
      ++(why.empty() ? family.placed : family.unplaced);
      if (!why.empty() && expected) ++family.expected;
      if (family.why.empty()) family.why = why;
    }
  }
  for (const auto& [key, family] : families) {
    if (family.placed > 0) out.placements.placed.insert(key);
    if (family.unplaced > 0) out.placements.unplaced.push_back(family.verdict(key));
  }
  return out;
}

bool UnplacedJobs::awaits_clients() const {
  if (!judge().placements.unproven()) return false;
  for (NodeId node = 0; node < cluster_.size(); ++node) {
    if (cluster_.is_server(node) || !cluster_.counts(node)) continue;
    const auto leader = cluster_.established_leader(cluster_.region_of(node));
    if (!leader) continue;
    const auto known = cluster_.server(*leader)->state().node(cluster_.agent(node)->client()->node().id);
    if (!known || known->status != model::NodeStatus::ready) return true;
  }
  return false;
}

}  // namespace simulator::checkers
