#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "core/api/allocs/task_events.hpp"
#include "core/model/event_reason.hpp"
#include "core/model/one_off.hpp"
#include "core/state/arrivals.hpp"
#include "core/state/gates.hpp"
#include "simulator/rules/jobs/rows.hpp"
#include "simulator/rules/silence/shortfall.hpp"
#include "simulator/rules/tasks/service_facts.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;
using namespace std::chrono_literals;

constexpr core::Duration time_to_download = 10min;
constexpr core::Duration time_in_line = 1h;
constexpr core::Duration failed_dispatch_shown_for = 24h;

bool is_downloading(const model::Allocation& alloc) {
  return std::ranges::any_of(alloc.task_states, [](const auto& task) {
    if (task.second.state != model::TaskRunState::pending) return false;
    const auto events = core::api::events_of(task.second);
    return !events.empty() &&
           (events.back().details.contains("image") || events.back().type == "Downloading Artifacts");
  });
}

core::Duration time_to_stop(const model::TaskGroup& group) {
  core::Duration out = group.shutdown_delay.value_or(0s);
  for (const model::Task& task : group.tasks) out += task.shutdown_delay + task.kill_timeout.value_or(5s);
  return out;
}

core::Duration time_of_checks(const model::TaskGroup& group) {
  core::Duration out{};
  for (const JobCheck& one : checks_in(group))
    out = std::max(out, std::max({1, one.check.failures_before_critical, one.check.success_before_passing}) *
                            (one.check.interval + one.check.timeout));
  return at_most(out);
}

class JobLook {
 public:
  JobLook(const RegionSight& region, const model::Job& job) : region_(region), state_(region.state), job_(job) {
    state_.allocs_of_job(job.namespace_, job.id, [&](const promises::Alloc& alloc) {
      if (alloc->job != nullptr && alloc->job->create_index == job.create_index) instances_.push_back(instance(*alloc));
      return true;
    });
  }

  std::optional<Shortfall> shortfall() && {
    const auto gate = promises::gate_in(state_, job_);
    if (gate != nullptr && gate->blocks()) {
      if (!gate->skipped) out_.text = gate->waits() ? "waits to start" : "has a dependency that has failed";
    } else {
      for (const model::TaskGroup& group : job_.task_groups) look_at(group);
    }
    if (out_.text.empty()) return std::nullopt;
    out_.subject = fmt::format("job {}@{}", job_.id, job_.namespace_);
    out_.jobs = names_of_job(state_, job_);
    out_.milestones.push_back(fmt::format("version {}", job_.job_modify_index));
    if (gate != nullptr) note_wait(*gate);
    if (std::ranges::all_of(instances_, &Instance::works) && waits_with_slot()) allow_time_in_line();
    for (const Instance& one : instances_) note_progress(one);
    return std::move(out_);
  }

 private:
  struct Instance {
    const model::Allocation* alloc;
    ServingTruth truth;
    bool works = false;
  };

  const io_sim::HostTask* run_of(const Instance& one, const model::Task& task) const {
    if (!one.truth.host) return nullptr;
    const auto& runs = region_.cluster.world().host(*one.truth.host).tasks();
    const auto found = runs.find({one.alloc->id, task.name});
    return found != runs.end() ? &found->second : nullptr;
  }

  // Batch work needs no checks and no network, and any of its tasks but a sidecar does a part of it.
  Instance instance(const model::Allocation& alloc) const {
    // A machine with a copied data directory can take over the node.
    const auto node = state_.node(alloc.node_id);
    const auto host = region_.cluster.find(node != nullptr ? node->name : alloc.node_name);
    Instance out{&alloc, host && !alloc.client_terminal() ? serving_truth(region_.cluster, *host, alloc)
                                                          : ServingTruth{.host = host}};
    const auto is_at_work = [&](const model::Task& task) {
      const io_sim::HostTask* const run = run_of(out, task);
      return run != nullptr && !run->ended && !(task.lifecycle && task.lifecycle->sidecar);
    };
    // A cut stands for the old cluster, in which an awaited node's instances go on serving.
    const bool serves_there =
        out.truth.status == ServingTruth::Status::unreachable && core::state::is_on_awaited_node(state_, alloc);
    out.works = !promises::is_batch(job_)
                    ? !alloc.terminal() && (out.truth.serves() || serves_there)
                    : alloc.client_status == model::ClientStatus::complete ||
                          (out.truth.has_process && std::ranges::any_of(promises::spec_of(alloc).tasks, is_at_work));
    return out;
  }

  static bool is_wanted(const model::Allocation& alloc) {
    return !alloc.server_terminal() && alloc.next_allocation.empty();
  }

  void look_at(const model::TaskGroup& group) {
    std::int64_t working = 0;
    std::int64_t placed = 0;
    for (const Instance& one : instances_) {
      const model::Allocation& alloc = *one.alloc;
      if (alloc.task_group != group.name) continue;
      ++placed;
      working += one.works ? 1 : 0;
      if (!one.works && is_wanted(alloc) && (!alloc.terminal() || has_failed_for_good(alloc))) note_missing(one, group);
      if (!alloc.client_terminal() && promises::is_on_draining_node(state_, alloc)) note_drain(one, group);
    }
    // Collected allocations of other jobs may have done their work, and only the scheduler knows on which nodes.
    const std::int64_t count = group.count.value_or(1);
    const bool is_short =
        job_.is_service() ? working < count : placed == 0 && count > 0 && job_.status == model::JobStatus::pending;
    if (is_short && out_.text.empty())
      out_.text = fmt::format("has {} of {} working instances in group {}", working, count, group.name);
    note_deployment(group);
  }

  bool has_failed_for_good(const model::Allocation& alloc) const {
    return alloc.client_status == model::ClientStatus::failed && promises::is_batch(job_) &&
           promises::has_version(alloc, job_);
  }

  void note_missing(const Instance& one, const model::TaskGroup& group) {
    using Status = ServingTruth::Status;
    if (out_.text.empty())
      out_.text = fmt::format("has {} on {}, which {}", promises::title_of(*one.alloc), one.alloc->node_name,
                              one.alloc->terminal()                        ? "has failed"
                              : one.truth.status == Status::checks_failing ? "fails its checks"
                              : one.truth.status == Status::unreachable    ? "is cut off"
                                                                           : "does not run");
    if (one.alloc->terminal()) return;
    if (one.truth.host) add_machine(region_, *one.truth.host, out_);
    if (one.truth.host && core::state::is_on_awaited_node(state_, *one.alloc) &&
        (!region_.cluster.world().is_up(*one.truth.host) || !is_reachable(region_.cluster, *one.truth.host)))
      out_.waived = "the node is still in the cluster whose state was imported";
    if (is_downloading(*one.alloc))
      out_.allowances.push_back({"an image or an artifact is on its way", time_to_download});
    if (one.truth.status == Status::checks_failing)
      out_.allowances.push_back({"a check is not due yet", time_of_checks(promises::spec_of(*one.alloc))});
    if (group.update && promises::is_canary(*one.alloc)) allow_health(group);
  }

  void note_drain(const Instance& one, const model::TaskGroup& group) {
    // A drain waits for batch work, and stops system jobs last.
    if (!job_.is_service()) return;
    if (out_.text.empty())
      out_.text =
          fmt::format("keeps {} on {}, which is draining", promises::title_of(*one.alloc), one.alloc->node_name);
    out_.milestones.push_back(
        fmt::format("drain {}", state_.node(one.alloc->node_id)->drain_strategy->started_at.unix_ns));
    if (one.truth.host) add_machine(region_, *one.truth.host, out_);
    allow_health(group);
  }

  void note_deployment(const model::TaskGroup& group) {
    const auto deployment = state_.latest_deployment(job_.namespace_, job_.id);
    if (deployment == nullptr || !deployment->active() || !promises::has_version(*deployment, job_)) return;
    const auto part = deployment->task_groups.find(group.name);
    if (part == deployment->task_groups.end()) return;
    if (out_.text.empty()) out_.text = fmt::format("has not deployed version {}", job_.version);
    out_.milestones.push_back(fmt::format("deployment {} {} {} {} {}", deployment->id, group.name,
                                          static_cast<int>(deployment->status), part->second.promoted,
                                          part->second.healthy_allocs));
    if (group.update && group.update->health_check == "manual") out_.waived = "an operator decides on health";
    allow_health(group);
  }

  void allow_health(const model::TaskGroup& group) {
    core::Duration time = group.migrate ? group.migrate->min_healthy_time : 0s;
    if (group.update) time = std::max({time, group.update->min_healthy_time, group.update->stagger});
    out_.allowances.push_back({"a new instance has to stay healthy for a time", at_most(time) + time_of_checks(group)});
  }

  // Whether the job is a child of a parent with `max_concurrent`, and batch work may be in its way.
  bool waits_with_slot() const {
    const auto parent = state_.job(job_.namespace_, job_.parent_id);
    if (parent == nullptr || core::state::max_concurrent_of(*parent) == 0) return false;
    bool has_batch_work = false;
    state_.allocs("", [&](const promises::Alloc& alloc) {
      has_batch_work = !alloc->client_terminal() && alloc->job != nullptr && promises::is_batch(*alloc->job);
      return !has_batch_work;
    });
    return has_batch_work;
  }

  void allow_time_in_line() {
    out_.allowances.push_back({"the job is first in line, and waits for other batch work", time_in_line});
  }

  void note_wait(const model::JobGate& gate) {
    out_.milestones.push_back(fmt::format("gate {} {}", gate.create_index, static_cast<int>(gate.stage)));
    if (gate.stage == model::GateStage::placing)
      allow_time_in_line();
    else if (gate.blocks() && gate.waits())
      out_.waived = "the job waits for its turn, as its file asks";
  }

  static bool is_restart_by_operator(const model::TaskEvent& event) {
    using enum model::EventReason;
    const model::EventReason reason = model::event_reason(event.restart_reason);
    return reason == user_restarts_task || reason == user_restarts_running || reason == user_restarts_all;
  }

  // A replacement for a failed allocation is progress only once it works.
  void note_progress(const Instance& one) {
    const model::Allocation& alloc = *one.alloc;
    const model::TaskGroup& group = promises::spec_of(alloc);
    if (one.works) out_.milestones.push_back("works " + alloc.id);
    if (one.works && alloc.client_terminal()) out_.milestones.push_back("is complete " + alloc.id);
    if (alloc.health().value_or(false)) out_.milestones.push_back("is healthy " + alloc.id);
    if (alloc.server_terminal()) {
      out_.milestones.push_back(fmt::format("stops {} {}", alloc.id, one.truth.has_process));
      if (!alloc.client_terminal()) note_stopping(one, group);
      return;
    }
    if (alloc.desired_transition.has_restart_turn()) note_stopping(one, group);
    // A task that an operator has restarted gets the time of a new one to pass its checks.
    for (const auto& [name, task] : alloc.task_states)
      if (task.restarts > 0 && std::ranges::any_of(task.events, is_restart_by_operator))
        out_.milestones.push_back(fmt::format("restarted {} {} {}", alloc.id, name, task.started_at.unix_ns));
    const auto before = state_.alloc(alloc.previous_allocation);
    if (before != nullptr && before->client_status == model::ClientStatus::failed) return;
    out_.milestones.push_back(fmt::format("placed {} {}", alloc.id, alloc.job->version));
    for (const model::Task& task : group.tasks)
      if (const io_sim::HostTask* const run = run_of(one, task); run != nullptr && !run->ended)
        out_.milestones.push_back(fmt::format("started {} {}", alloc.id, task.name));
  }

  void note_stopping(const Instance& one, const model::TaskGroup& group) {
    if (one.truth.has_process)
      out_.allowances.push_back({"an instance has time to stop", at_most(time_to_stop(group))});
    if (one.truth.host) add_machine(region_, *one.truth.host, out_);
  }

  const RegionSight& region_;
  const core::state::State& state_;
  const model::Job& job_;
  std::vector<Instance> instances_;
  Shortfall out_;
};

// Whether an ended child still counts: a later launch repeats the work of an earlier one.
bool is_outdated_child(const RegionSight& region, const model::Job& child, std::uint64_t last_ended) {
  const auto parent = region.state.job(child.namespace_, child.parent_id);
  if (parent == nullptr || parent->stop) return true;
  if (!parent->is_parameterized()) return child.create_index < last_ended;
  const core::WallTime now = region.cluster.world().clock_reading(region.leader).wall;
  return core::WallTime{child.submit_time} + failed_dispatch_shown_for <= now;
}

}  // namespace

std::vector<JobName> names_of_job(const core::state::State& state, const model::Job& job) {
  std::vector<JobName> out{{job.namespace_, job.id}};
  for (auto one = state.job(job.namespace_, job.parent_id); one != nullptr && out.size() < 3;
       one = state.job(job.namespace_, one->parent_id))
    out.emplace_back(one->namespace_, one->id);
  return out;
}

std::vector<Shortfall> shortfalls_of_jobs(const RegionSight& region) {
  std::vector<core::state::Ref<model::Job>> jobs;
  std::map<JobName, std::uint64_t> last_ended;  // by parent
  region.state.jobs("*", "", [&](const auto& job) {
    if (model::is_one_off(*job)) return true;  // its caller is told
    const bool has_ended = job->status == model::JobStatus::dead;
    if (has_ended && !job->parent_id.empty()) {
      std::uint64_t& last = last_ended[{job->namespace_, job->parent_id}];
      last = std::max(last, job->create_index);
    }
    const auto summary = region.state.job_summary(job->namespace_, job->id);
    if (job->stop || job->is_periodic() || job->is_parameterized() || summary == nullptr || summary->held) return true;
    const auto has_failure = [](const auto& group) { return group.second.failed > 0; };
    if (!has_ended || job->is_service() || std::ranges::any_of(summary->summary, has_failure) ||
        promises::gate_in(region.state, *job) != nullptr)
      jobs.push_back(job);
    return true;
  });
  std::vector<Shortfall> out;
  for (const auto& job : jobs) {
    if (job->status == model::JobStatus::dead && !job->parent_id.empty() &&
        is_outdated_child(region, *job, last_ended.at({job->namespace_, job->parent_id})))
      continue;
    if (auto shortfall = JobLook(region, *job).shortfall()) out.push_back(std::move(*shortfall));
  }
  return out;
}

}  // namespace simulator::checkers
