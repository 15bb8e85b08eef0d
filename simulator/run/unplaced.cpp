#include "simulator/run/unplaced.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/scheduler/scheduler.hpp"
#include "simulator/report/job_words.hpp"
#include "simulator/rules/cluster/task_causes.hpp"
#include "simulator/scenario/lacks.hpp"
#include "simulator/scenario/own_jobs.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;
namespace state = core::state;

constexpr const char* never_placed = "was never placed";
constexpr const char* never_started = "never ran its main tasks";
constexpr const char* never_launched = "was never launched";
constexpr const char* ended_badly = "is not running at the end";
constexpr const char* deployment_failed = "ended with a failed deployment";

bool wants_group(const model::Job& job, const model::TaskGroup* group) {
  return group != nullptr && group->count.value_or(1) > 0 && !job.stop && !job.is_periodic() && !job.is_parameterized();
}

template <class Fits>
bool has_allocation(const state::State& now, const model::Job& job, const std::string& group, Fits fits) {
  bool found = false;
  now.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    found = alloc->task_group == group && fits(*alloc);
    return !found;
  });
  return found;
}

bool is_waiting(const model::Allocation& alloc) { return !alloc.terminal() && !has_started_main_tasks(alloc); }

bool is_working(const model::Allocation& alloc) { return !alloc.terminal() && has_started_main_tasks(alloc); }

// Explains why no node can run a system job's group, by scheduling the same group as a service.
Hindrance failure_as_service(state::State scratch, const std::string& namespace_, const std::string& id,
                             const std::string& group) {
  const auto stored = scratch.job(namespace_, id);
  if (!stored || !wants_group(*stored, stored->find_group(group))) return {};
  state::RegisterJob trial{.job = *stored};
  trial.job.id += "/as-service";
  trial.job.type = "service";
  std::erase_if(trial.job.task_groups, [&](const model::TaskGroup& one) { return one.name != group; });
  const model::Job trial_job = trial.job;
  model::Evaluation eval;
  eval.namespace_ = namespace_;
  eval.job_id = trial.job.id;
  eval.type = trial.job.type;
  if (!scratch.apply(scratch.log_index() + 1, std::move(trial)).error.empty()) return {};
  const auto failed = core::scheduler::plan(scratch, eval, core::Rng(1), {}, {}).eval.failed_tg_allocs;
  return failed.empty() ? Hindrance{} : hindrance_of_placement(&trial_job, group, failed.begin()->second);
}

// Placement counts for one task group, summed over all jobs of a family.
struct FamilyGroup {
  std::string subject;  // the name used in messages, such as "job web"
  std::uint64_t placed = 0;
  std::uint64_t unplaced = 0;
  std::uint64_t expected = 0;  // unplaced jobs that were expected to stay unplaced
  std::string what;
  std::string why;

  Unplaced verdict(const std::string& key) const {
    const std::uint64_t jobs = placed + unplaced;
    const std::string share = jobs == 1 ? "" : fmt::format(" ({} of {} jobs)", unplaced, jobs);
    Unplaced out{key, fmt::format("{} {}{}: {}", subject, what, share, why)};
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
      if (job != jobs_.end() && !std::exchange(job->second.groups[alloc.task_group].placed, true)) ++unstarted_;
    }
  } else if (const auto* report = core::base::get_if<state::UpdateAllocsFromClient>(commit.command)) {
    for (const model::Allocation& alloc : report->allocs)
      if (const auto stored = unstarted_ == 0 ? nullptr : commit.sight.state.alloc(alloc.id)) reported(region, stored);
  } else if (const auto* update = core::base::get_if<state::UpdateEvals>(commit.command)) {
    for (const model::Evaluation& eval : update->evals)
      evaluated({region, eval.namespace_, eval.job_id}, eval, commit.sight.state);
  }
}

void UnplacedJobs::registered(std::size_t region, const model::Job& job) {
  if (is_generated(scenario_, job.id)) return;
  const Name name{region, job.namespace_, job.id};
  if (!job.parent_id.empty()) launched_.insert({region, job.namespace_, job.parent_id});
  const auto has_count = [](const model::TaskGroup& group) { return group.count.value_or(1) > 0; };
  if (!job.is_periodic() && !job.is_parameterized())
    parents_.erase(name);
  else if (job.parent_id.empty() && std::ranges::any_of(job.task_groups, has_count))
    parents_[name] = {family_of(job), job};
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
    job.groups[group].failure = hindrance_of_placement(state.job(name.namespace_, name.id).get(), group, metric);
  if (!eval.terminal()) return;
  job.last_evaluation = core::describe::text_of(eval.status);
  if (!eval.status_description.empty()) job.last_evaluation += fmt::format(" ({})", eval.status_description);
  if (eval.status != model::EvalStatus::complete || (eval.type != "system" && eval.type != "sysbatch")) return;
  if (const auto stored = state.job(name.namespace_, name.id); stored && !stored->stop) job.evaluated_on = state;
}

void UnplacedJobs::reported(std::size_t region, const state::Ref<model::Allocation>& alloc) {
  const auto job = jobs_.find({region, alloc->namespace_, alloc->job_id});
  if (job == jobs_.end()) return;
  const auto found = job->second.groups.find(alloc->task_group);
  if (found == job->second.groups.end() || !found->second.placed || found->second.started) return;
  Group& group = found->second;
  group.started = has_started_main_tasks(*alloc);
  if (group.started)
    --unstarted_;
  else if (std::string trouble = task_trouble(*alloc); !trouble.empty())
    group.trouble = {std::move(trouble), {.alloc = alloc}};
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

state::State UnplacedJobs::state_of(std::size_t region) const {
  const auto leader = cluster_.established_leader(region);
  return leader ? cluster_.server(*leader)->state() : state::State{};
}

UnplacedJobs::Outcome UnplacedJobs::outcome_of_placed(const state::State& now, const Name& name,
                                                      const std::string& group_name, const Group& group) const {
  const auto job = now.job(name.namespace_, name.id);
  const bool is_wanted = job && wants_group(*job, job->find_group(group_name));
  if (!group.started && !(job && has_allocation(now, *job, group_name, has_started_main_tasks))) {
    Hindrance why = is_wanted ? hindrance_of_tasks(now, *job, group_name) : Hindrance{};
    if (!group.trouble.text.empty() && (why.text.empty() || !has_allocation(now, *job, group_name, is_waiting)))
      why = group.trouble;
    if (why.text.empty() && !is_wanted) return {};
    if (why.text.empty()) why.text = "no client reported a start";
    return {never_started, why, is_wanted && has_allocation(now, *job, group_name, is_waiting)};
  }
  if (!is_wanted || job->type != "system" || !scenario_.converges || scenario_.liveness) return {};
  const Hindrance trouble = hindrance_of_tasks(now, *job, group_name);
  const auto deployment = now.latest_deployment(name.namespace_, name.id);
  if (deployment && deployment->status == model::DeploymentStatus::failed && deployment->job_version == job->version)
    return {deployment_failed,
            {deployment->status_description + (trouble.text.empty() ? "" : "; " + trouble.text), trouble.symptoms}};
  const bool waits = has_allocation(now, *job, group_name, is_waiting);
  if (trouble.text.empty() || (!waits && has_allocation(now, *job, group_name, is_working))) return {};
  return {ended_badly, trouble, waits};
}

UnplacedJobs::Outcome UnplacedJobs::outcome_of(const Name& name, const Parent& parent) const {
  const state::State now = state_of(name.region);
  bool has_child = launched_.contains(name);
  now.jobs(name.namespace_, name.id + '/', [&](const state::Ref<model::Job>& job) {
    has_child = has_child || job->parent_id == name.id;
    return !has_child;
  });
  if (has_child) return {};
  if (parent.job.is_parameterized())
    return {never_launched,
            {fmt::format("it is parameterized; add `operator: job dispatch {}` to the timeline", name.id)}};
  const auto stored = now.job(name.namespace_, name.id);
  return {never_launched,
          {fmt::format("it is periodic; add `operator: job periodic force {}` to the timeline, or set a later `until`",
                       name.id)},
          stored && !stored->stop && parent.job.periodic->enabled};
}

std::map<std::string, UnplacedJobs::Outcome> UnplacedJobs::outcome_of(const Name& name, const Job& job) const {
  const state::State now = state_of(name.region);
  const auto stored = now.job(name.namespace_, name.id);
  const bool any_placed = std::ranges::any_of(job.groups, [](const auto& group) { return group.second.placed; });
  std::map<std::string, Outcome> out;
  for (const auto& [group_name, group] : job.groups) {
    // Also check the state, because a restored snapshot can contain allocations that no command of this run placed.
    if (group.placed || (stored && has_allocation(now, *stored, group_name, [](const auto&) { return true; }))) {
      out[group_name] = outcome_of_placed(now, name, group_name, group);
      continue;
    }
    if (group.removed && any_placed) continue;
    // A system job records placement failures only at registration, and nodes may have joined since.
    Hindrance why =
        job.evaluated_on ? failure_as_service(*job.evaluated_on, name.namespace_, name.id, group_name) : Hindrance{};
    if (why.text.empty()) why = group.failure;
    if (why.text.empty() && stored && wants_group(*stored, stored->find_group(group_name)))
      why.text = job.last_evaluation.empty() ? "none of its evaluations finished"
                                             : "its last evaluation placed nothing and is " + job.last_evaluation;
    if (!why.text.empty()) out[group_name] = {never_placed, std::move(why)};
  }
  return out;
}

bool UnplacedJobs::names(const JobAtTheEnd& expectation, const Name& name, const std::string& family) const {
  if (cluster_.region(expectation.region) != name.region) return false;
  const std::string_view wanted = expectation.job;
  if (wanted.ends_with('*')) return name.id.starts_with(wanted.substr(0, wanted.size() - 1));
  return wanted == name.id || wanted == family;
}

bool UnplacedJobs::is_expected(const Name& name, const std::string& family, const Outcome& outcome) const {
  if (outcome.what == never_started && !scenario_.converges) return true;
  // A scenario that states how a system job ends has judged that itself.
  const bool has_run = outcome.what == ended_badly || outcome.what == deployment_failed;
  return std::ranges::any_of(scenario_.expect, [&](const Expectation& expectation) {
    const auto* const of_job = core::base::get_if<JobAtTheEnd>(&expectation.what);
    return of_job != nullptr && names(*of_job, name, family) && (has_run || of_job->unplaced || of_job->running == 0U);
  });
}

std::string UnplacedJobs::advice_for(const Name& name, const Symptoms& symptoms) const {
  if (const auto stored = state_of(name.region).job(name.namespace_, name.id))
    return advice(scenario_, *stored, symptoms);
  return "";
}

UnplacedJobs::Judged UnplacedJobs::judge() const { return judge(true); }

UnplacedJobs::Judged UnplacedJobs::judge(bool advises) const {
  Judged out;
  std::map<std::string, FamilyGroup> families;
  const auto count = [&](FamilyGroup& into, const Name& name, const std::string& family, const Outcome& outcome) {
    ++(outcome.what.empty() ? into.placed : into.unplaced);
    if (outcome.what.empty()) return;
    const bool expected = is_expected(name, family, outcome);
    into.expected += expected ? 1 : 0;
    if (!into.what.empty()) return;
    into.what = outcome.what;
    into.why = outcome.why.text + (advises && !expected ? advice_for(name, outcome.why.symptoms) : "");
  };
  for (const auto& [name, job] : jobs_) {
    const auto groups = outcome_of(name, job);
    const bool all_placed = !groups.empty() && std::ranges::none_of(groups, [](const auto& one) {
      return one.second.what == never_placed;
    });
    for (const Expectation& expectation : scenario_.expect) {
      const auto* const of_job = core::base::get_if<JobAtTheEnd>(&expectation.what);
      if (of_job != nullptr && of_job->unplaced && all_placed && names(*of_job, name, job.family))
        out.failed_expectations.push_back(fmt::format("{}: job {} was placed, but was expected to stay unplaced",
                                                      scenario_.line_of(expectation.place), name.id));
    }
    const std::string label = report::job_label(cluster_, name.region, name.namespace_, job.family);
    for (const auto& [group, outcome] : groups) {
      FamilyGroup& family = families[fmt::format("{}/{}", label, group)];
      family.subject = groups.size() == 1 ? "job " + label : fmt::format("task group \"{}\" of job {}", group, label);
      count(family, name, job.family, outcome);
    }
  }
  for (const auto& [name, parent] : parents_) {
    const std::string label = report::job_label(cluster_, name.region, name.namespace_, parent.family);
    FamilyGroup& family = families["launch of " + label];
    family.subject = "job " + label;
    count(family, name, parent.family, outcome_of(name, parent));
  }
  for (const auto& [key, family] : families) {
    if (family.placed > 0) out.placements.placed.insert(key);
    if (family.unplaced > 0) out.placements.unplaced.push_back(family.verdict(key));
  }
  return out;
}

bool UnplacedJobs::awaits_tasks() const {
  const auto awaits = [&](const Name& name, const std::string& family, const Outcome& outcome) {
    return outcome.may_change && !is_expected(name, family, outcome);
  };
  if (!judge(false).placements.unproven()) return false;
  for (const auto& [name, job] : jobs_)
    for (const auto& [group, outcome] : outcome_of(name, job))
      if (awaits(name, job.family, outcome)) return true;
  return std::ranges::any_of(parents_, [&](const auto& entry) {
    return awaits(entry.first, entry.second.family, outcome_of(entry.first, entry.second));
  });
}

bool UnplacedJobs::awaits_clients() const {
  if (!judge(false).placements.unproven()) return false;
  for (NodeId node = 0; node < cluster_.size(); ++node) {
    if (!cluster_.is_client(node) || !cluster_.counts(node)) continue;
    const auto leader = cluster_.established_leader(cluster_.region_of(node));
    if (!leader) continue;
    const auto known = cluster_.server(*leader)->state().node(cluster_.agent(node)->client()->node().id);
    if (!known || known->status != model::NodeStatus::ready) return true;
  }
  return false;
}

}  // namespace simulator::checkers
