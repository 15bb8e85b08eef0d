// ORDER: a process of a job with dependencies starts only after the hosts have seen a run that meets each of them. That
// run has matching metadata. For a launch, it is the other job's launch of the same or the latest earlier time.
//
// The rule reads job files and processes. Of a gate it reads only that a wait has failed, which leaves no process.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "simulator/rules/jobs/dependencies.hpp"
#include "simulator/rules/jobs/finished_work.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

/// What the hosts have seen of all versions of a job that have the same metadata.
struct SeenRun {
  std::int64_t instances = INT64_MAX;  // the fewest that one of these versions needs
  std::set<std::string> started, finished;
  bool has_failed = false;

  bool meets(const std::string& status) const {
    if (status == "jobFailed") return has_failed;
    if (status == "jobComplete") return std::ssize(finished) >= instances;
    return !started.empty() && std::ssize(started) >= instances;
  }
};

class RunOrder final : public Promise {
 public:
  using Promise::Promise;

  // The processes before a restore are unknown, so the restored rows stand for them.
  void restored(const Moment& moment) override {
    const State& state = moment.state;
    state.jobs("*", "", [&](const Ref<model::Job>& job) {
      note_job(state, *job);
      const auto gate = gate_in(state, *job);
      const bool is_unmet = gate != nullptr && gate->blocks() &&
                            (gate->stage == model::GateStage::dependency || gate->stage == model::GateStage::failed);
      state.job_versions(job->namespace_, job->id, [&](const Ref<model::Job>& version) {
        if (!version->dependencies || (is_unmet && version->version == job->version)) return true;
        if (version->admission != nullptr && version->admission->unmet) return true;
        for (const model::JobDependency& one : version->dependencies->jobs) met_.insert(wish_of(*version, one));
        return true;
      });
      return true;
    });
    state.allocs("", [&](const Alloc& alloc) {
      note_alloc(moment.hosts, *alloc);
      return true;
    });
    state.rows<core::state::RunHistories>("", [&](const Ref<model::RunHistory>& history) {
      for (const model::JobRun& run : history->runs)
        if (!run.job_id.empty() && state.job(history->namespace_, run.job_id) == nullptr)
          runs_[{history->namespace_, run.job_id}][{}] = {
              .instances = run.result == model::RunResult::succeeded ? 0 : 1, .has_failed = run.is_failure()};
      return true;
    });
    note_failed_waits(state);
  }

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.jobs)
      if (after != nullptr) note_job(change.after, *after);
    for (const auto& [before, after] : change.allocs)
      if (after != nullptr) note_alloc(*change.hosts, *after);
    if (change.after.table_index(core::state::Table::job_gates) == change.after.index())
      note_failed_waits(change.after);
    return std::nullopt;
  }

  Wrong starting(const Moment& moment, const Process& process) override {
    work_.starting();
    const Alloc alloc = moment.state.alloc(process.alloc_id);
    if (alloc == nullptr) return std::nullopt;
    const model::Job& job = *alloc->job;
    run_of(job).started.insert(instance_of(*alloc));
    if (!job.dependencies) return std::nullopt;
    for (const model::JobDependency& one : job.dependencies->jobs)
      if (judged(!was_met(job, one)) && !is_excused(job, one))
        return fmt::format("a process of {} starts with version {}, although no run has met its dependency on {} ({})",
                           title_of(*alloc), job.version, one.name, one.status);
    return std::nullopt;
  }

  Wrong signalled(const Moment&, const Process& process, std::int32_t) override {
    work_.signalled(process);
    return std::nullopt;
  }

  void ended(const Moment&, const Process& process, bool well) override { work_.ended(process, well); }

 private:
  using JobName = std::pair<std::string, std::string>;  // namespace and ID
  using RunsByMeta = std::map<std::map<std::string, std::string>, SeenRun>;

  static std::string instance_of(const model::Allocation& alloc) { return alloc.task_group + Past::place_of(alloc); }

  // Is equal for dependencies that the same runs meet.
  static std::string wish_of(const model::Job& job, const model::JobDependency& wanted) {
    std::string out =
        fmt::format("{} {} {} {}", job.namespace_, wanted.name, wanted.status, launch_second(job.id).value_or(0));
    for (const std::string& key : wanted.match)
      out += ' ' + key + '=' + (job.meta.contains(key) ? job.meta.at(key) : "");
    return out;
  }

  SeenRun& run_of(const model::Job& version) {
    SeenRun& run = runs_[{version.namespace_, version.id}][version.meta];
    run.instances = std::min(run.instances, instances_of_run(version));
    return run;
  }

  // A run that ends without one of its allocations has failed.
  void note_job(const State& state, const model::Job& job) {
    SeenRun& run = run_of(job);
    const auto gate = gate_in(state, job);
    if (!is_batch(job) || job.stop || job.status != model::JobStatus::dead || (gate != nullptr && gate->blocks()))
      return;
    std::set<std::string> placed;
    for (const Alloc& alloc : allocs_of_whole_job(state, job))
      if (has_version(*alloc, job)) placed.insert(instance_of(*alloc));
    run.has_failed = run.has_failed || std::ssize(placed) < instances_of_run(job);
  }

  void note_alloc(const Hosts& hosts, const model::Allocation& alloc) {
    SeenRun& run = run_of(*alloc.job);
    // An update in place gives running processes to another version.
    if (alloc.client_status == model::ClientStatus::running &&
        (past_.is_inherited(alloc) || !hosts.processes_of(alloc.id).empty()))
      run.started.insert(instance_of(alloc));
    if (!is_batch(*alloc.job) || !(alloc.client_terminal() || alloc.client_status == model::ClientStatus::unknown))
      return;
    const bool is_done = work_.is_done(hosts, alloc);
    if (is_done) run.finished.insert(instance_of(alloc));
    run.has_failed = run.has_failed || !is_done || spec_of(alloc).max_run_duration.has_value();
  }

  void note_failed_waits(const State& state) {
    state.rows<core::state::JobGates>("", [&](const Ref<model::JobGate>& gate) {
      if (gate->stage == model::GateStage::failed && !gate->skipped)
        run_of(gate->update != nullptr ? *gate->update : *state.job(gate->namespace_, gate->job_id)).has_failed = true;
      return true;
    });
  }

  // Returns the launches of the other job that are not later than `job`, the latest first.
  std::vector<const RunsByMeta*> launches_before(const model::Job& job, const std::string& other) const {
    std::vector<const RunsByMeta*> out;
    const auto second = launch_second(job.id);
    const std::string prefix = other + "/periodic-";
    for (auto one = runs_.lower_bound({job.namespace_, prefix});
         second && one != runs_.end() && one->first.first == job.namespace_ && one->first.second.starts_with(prefix);
         ++one)
      if (launch_second(one->first.second) <= second) out.push_back(&one->second);
    std::ranges::reverse(out);
    return out;
  }

  static bool has_run_for(const RunsByMeta& runs, const model::Job& job, const model::JobDependency& wanted) {
    return std::ranges::any_of(runs, [&](const auto& one) {
      return has_matching_meta(one.first, job, wanted) && one.second.meets(wanted.status);
    });
  }

  bool was_met(const model::Job& job, const model::JobDependency& wanted) const {
    const auto own = runs_.find({job.namespace_, wanted.name});
    if (own != runs_.end() && has_run_for(own->second, job, wanted)) return true;
    const auto launches = launches_before(job, wanted.name);
    return !launches.empty() && has_run_for(*launches.front(), job, wanted);
  }

  bool is_excused(const model::Job& job, const model::JobDependency& wanted) const {
    const auto meets_it = [&](const RunsByMeta* runs) { return has_run_for(*runs, job, wanted); };
    return excused("restored", met_.contains(wish_of(job, wanted))) ||
           // Release 0.5 lets a running service return to any version.
           excused("older servers", terms_.has_older_servers && past_.last_asked("/v1/job/" + job.id + "/revert")) ||
           // A forced launch has the time of the request, but may be stored after the other job has started.
           (std::ranges::any_of(launches_before(job, wanted.name), meets_it) &&
            past_.was_asked("/v1/job/" + wanted.name + "/periodic/force"));
  }

  FinishedWork work_{past_};
  std::map<JobName, RunsByMeta> runs_;
  std::set<std::string> met_;  // wish_of() each dependency that the restored state shows as met
};

}  // namespace

std::unique_ptr<Promise> make_run_order(const Terms& terms, const Past& past) {
  return std::make_unique<RunOrder>(terms, past);
}

}  // namespace simulator::promises
