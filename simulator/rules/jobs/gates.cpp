// EARLY, LIMIT and ADMITTED: jobs wait for their dependencies, for a slot of their parent and in their pool's queue,
// and no longer than they must (docs/jobs/waiting.md).
#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

using model::GateStage;

struct WaitingJob {
  Ref<model::JobGate> gate;
  Ref<model::Job> job;
};

// Leaves out the jobs that an operator holds.
std::vector<WaitingJob> waiting_jobs(const State& state) {
  std::vector<WaitingJob> out;
  state.rows<core::state::JobGates>("", [&](const Ref<model::JobGate>& gate) {
    if (!state.job_summary(gate->namespace_, gate->job_id)->held)
      out.push_back({gate, gate->update != nullptr ? gate->update : state.job(gate->namespace_, gate->job_id)});
    return true;
  });
  return out;
}

/// A job that a write has moved on. A new one has no `gate`, and has passed all stages before `to`.
struct Passage : WaitingJob {
  GateStage to = GateStage::open;
  bool passes(GateStage stage) const {
    return (gate == nullptr || gate->stage <= stage) && stage < to && to != GateStage::failed;
  }
};

std::vector<Passage> passages_of(const Change& change) {
  std::vector<Passage> out;
  const auto add = [&](const WaitingJob& one) {
    const auto gate = gate_in(change.after, *one.job);
    out.push_back({one, gate != nullptr ? gate->stage : GateStage::open});
  };
  for (const auto& [before, after] : change.jobs)
    if (before == nullptr && !after->stop && !after->is_periodic() && !after->is_parameterized()) add({nullptr, after});
  if (change.after.table_index(core::state::Table::job_gates) != change.after.index()) return out;
  for (const WaitingJob& one : waiting_jobs(change.before)) {
    // Stopping or replacing a waiting job cancels its evaluation.
    const auto eval = change.after.eval(one.gate->eval_id);
    if (one.gate->waits() && eval != nullptr && eval->status != model::EvalStatus::canceled) add(one);
  }
  return out;
}

Allocs allocs_of_whole_job(const State& state, const model::Job& job) {
  Allocs out;
  state.allocs_of_job(job.namespace_, job.id, [&](const Alloc& alloc) {
    out.push_back(alloc);
    return true;
  });
  return out;
}

// Returns nullopt where the manual's answer depends on more than plain successes, failures and counts.
std::optional<bool> has_status(const State& state, const model::Job& waiter, const model::JobDependency& wanted) {
  const auto job = state.job(waiter.namespace_, wanted.name);
  if (job == nullptr || job->is_periodic() || job->is_parameterized()) return false;
  if (wanted.status != "jobRunning" && !is_batch(*job)) return false;
  if (const auto gate = gate_in(state, *job); gate != nullptr && gate->stage != GateStage::placing)
    return !gate->waits() && wanted.status == "jobFailed";
  const Allocs allocs = allocs_of_whole_job(state, *job);
  if (wanted.status == "jobRunning") {
    std::int64_t total = 0;
    for (const model::TaskGroup& group : job->task_groups) {
      const auto serving = std::ranges::count_if(allocs, [&](const Alloc& one) {
        return one->task_group == group.name && has_version(*one, *job) && is_reported_serving(state, *one);
      });
      const std::int32_t count = std::min(group.count.value_or(1), is_per_node(*job) ? 1 : INT32_MAX);
      if (serving < count) return false;
      total += count;
    }
    return total > 0;
  }
  if (job->status != model::JobStatus::dead) return false;
  for (const auto status : {model::ClientStatus::complete, model::ClientStatus::failed}) {
    const auto ended_so = [&](const Alloc& one) {
      return one->client_status == status && has_version(*one, *job) && !one->server_terminal() &&
             !is_migrating(*one) && !spec_of(*one).max_run_duration;
    };
    if (!allocs.empty() && std::ranges::all_of(allocs, ended_so))
      return (status == model::ClientStatus::complete) == (wanted.status == "jobComplete");
  }
  return std::nullopt;
}

bool are_met(const State& state, const model::Job& job, bool if_unknown) {
  return !job.dependencies || std::ranges::all_of(job.dependencies->jobs, [&](const model::JobDependency& one) {
    return has_status(state, job, one).value_or(if_unknown);
  });
}

// Returns nullopt if the parent is gone.
std::optional<std::int64_t> free_slots(const State& state, const model::Job& child) {
  const auto parent = state.job(child.namespace_, child.parent_id);
  if (parent == nullptr) return std::nullopt;
  std::int64_t left = parent->periodic            ? parent->periodic->max_concurrent
                      : parent->parameterized_job ? parent->parameterized_job->max_concurrent
                                                  : 0;
  if (left == 0) return INT32_MAX;
  state.jobs(child.namespace_, child.parent_id + "/", [&](const Ref<model::Job>& other) {
    const auto gate = gate_in(state, *other);
    const bool is_admitted = gate == nullptr || gate->stage == GateStage::queue || !gate->blocks();
    if ((is_admitted && !other->stop && other->status != model::JobStatus::dead) ||
        !std::ranges::all_of(allocs_of_whole_job(state, *other), &model::Allocation::client_terminal))
      --left;
    return true;
  });
  return left;
}

bool are_siblings(const model::Job& a, const model::Job& b) {
  return a.namespace_ == b.namespace_ && a.parent_id == b.parent_id;
}

const model::BatchQueueConfig* queue_for(const State& state, const model::Job& job) {
  const auto pool = state.row<core::state::NodePools>(job.node_pool);
  if (pool == nullptr || !pool->batch_queue_config || job.type != "batch" || job.id.contains("/periodic-"))
    return nullptr;
  const auto& dynamic = pool->batch_queue_config->dynamic_priority;
  const bool lacks_tenant = dynamic && dynamic->tenant_fairshare->tenant_type == "metadata" &&
                            !job.meta.contains(dynamic->tenant_fairshare->metadata_key);
  return lacks_tenant ? nullptr : &*pool->batch_queue_config;
}

bool has_unplaced_work(const State& state, const model::Job& job) {
  bool found = false;
  state.evals_of_job(job.namespace_, job.id, [&](const Ref<model::Evaluation>& eval) {
    found = eval->status == model::EvalStatus::blocked || (!eval->terminal() && !eval->wait_until.is_set());
    return !found;
  });
  return found;
}

class EarlyStarts final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs)
      if (const auto gate = before == nullptr ? gate_in(change.before, *after->job) : nullptr; gate && gate->blocks())
        return fmt::format("{} is placed while its job may not start", after->name);
    for (const Passage& one : passages_of(change)) {
      if (one.job->dependencies && one.passes(GateStage::dependency) &&
          judged(!change.was_right([&](const State& state) { return are_met(state, *one.job, true); })))
        return fmt::format("job {} is admitted before its dependencies are met", one.job->id);
      if (one.passes(GateStage::queue) &&
          judged(!change.was_right([&](const State& state) { return has_turn(state, one); })))
        return fmt::format("job {} leaves the queue of pool {} before its turn", one.job->id, one.job->node_pool);
    }
    return std::nullopt;
  }

 private:
  static bool has_turn(const State& state, const Passage& one) {
    const model::BatchQueueConfig* const queue = queue_for(state, *one.job);
    if (queue == nullptr || (one.gate != nullptr && one.gate->update != nullptr)) return true;
    if (one.gate == nullptr || one.to != GateStage::placing) return false;
    return std::ranges::none_of(waiting_jobs(state), [&](const WaitingJob& other) {
      if (queue_for(state, *other.job) != queue) return false;
      if (other.gate->stage == GateStage::placing)
        return queue->constraint_timeout == Duration{} && has_unplaced_work(state, *other.job);
      return queue->fifo && other.gate->stage == GateStage::queue && other.gate->create_index < one.gate->create_index;
    });
  }
};

class ConcurrencyLimits final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    std::vector<Passage> admitted = passages_of(change);
    std::erase_if(admitted, [](const Passage& one) {
      return one.job->parent_id.empty() || !one.passes(GateStage::limit) || (one.gate && one.gate->update);
    });
    for (const Passage& one : admitted) {
      const auto together =
          std::ranges::count_if(admitted, [&](const Passage& other) { return are_siblings(*one.job, *other.job); });
      // The leader has seen the job at this stage, so no state from before that can excuse it.
      const auto has_slot = [&](const State& state) {
        return (one.gate == nullptr || state.index() >= one.gate->modify_index) &&
               free_slots(state, *one.job).value_or(together) >= together;
      };
      if (judged(!change.was_right(has_slot)))
        return fmt::format("job {} is admitted beyond max_concurrent", one.job->id);
      if (one.gate == nullptr || one.gate->stage != GateStage::limit) continue;
      for (const WaitingJob& other : waiting_jobs(change.after))
        if (other.gate->stage == GateStage::limit && are_siblings(*one.job, *other.job) &&
            other.gate->create_index < one.gate->create_index && other.gate->modify_index <= one.gate->modify_index)
          return fmt::format("job {} gets a slot before the older job {}", one.job->id, other.job->id);
    }
    return std::nullopt;
  }
};

class Admissions final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const Passage& one : passages_of(change)) {
      if (one.to != GateStage::failed) continue;
      const Duration timeout = one.job->dependencies->timeout;
      if (timeout > Duration{} && may_be_over(change.now, one.gate->since, timeout)) continue;
      if (judged(!change.was_right([&](const State& state) { return is_hopeless(state, *one.job, true); })))
        return fmt::format("job {} fails although its dependencies can still be met", one.job->id);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    const std::vector<WaitingJob> all = waiting_jobs(moment.state);
    for (const WaitingJob& one : all)
      if (const char* const why = why_not_wait(moment, one, all); judged(why != nullptr))
        debts.push_back(fmt::format("job {} waits although {}", one.job->id, why));
  }

 private:
  static bool is_hopeless(const State& state, const model::Job& job, bool if_unknown) {
    return std::ranges::any_of(job.dependencies->jobs, [&](const model::JobDependency& wanted) {
      const auto other = state.job(job.namespace_, wanted.name);
      if (other == nullptr || has_status(state, job, wanted).value_or(!if_unknown)) return false;
      if (other->is_periodic() || other->is_parameterized() || (wanted.status != "jobRunning" && !is_batch(*other)))
        return true;
      if (const auto gate = gate_in(state, *other); gate != nullptr && gate->stage != GateStage::placing)
        return !gate->waits();
      if (other->stop && wanted.status == "jobRunning") return true;
      return is_batch(*other) && other->status == model::JobStatus::dead &&
             (if_unknown ||
              std::ranges::all_of(allocs_of_whole_job(state, *other), &model::Allocation::client_terminal));
    });
  }

  const char* why_not_wait(const Moment& moment, const WaitingJob& one, const std::vector<WaitingJob>& all) const {
    const model::Job& job = *one.job;
    if (one.gate->stage == GateStage::dependency) {
      const Duration timeout = job.dependencies->timeout;
      if (timeout > Duration{} && is_over(moment.now, one.gate->since, timeout)) return "its timeout has passed";
      if (is_hopeless(moment.state, job, false)) return "a dependency cannot be met";
      return are_met(moment.state, job, false) ? "its dependencies are met" : nullptr;
    }
    if (one.gate->stage == GateStage::limit) return free_slots(moment.state, job) > 0 ? "a slot is free" : nullptr;
    if (one.gate->stage != GateStage::queue) return nullptr;
    const auto is_ahead = [&](const WaitingJob& other) {
      return other.gate->stage == GateStage::placing && other.job->node_pool == job.node_pool &&
             has_unplaced_work(moment.state, *other.job);
    };
    return queue_for(moment.state, job) != nullptr && std::ranges::any_of(all, is_ahead) ? nullptr
                                                                                         : "no job is ahead of it";
  }
};

}  // namespace

std::unique_ptr<Promise> make_early_starts(const Terms& terms, const Past& past) {
  return std::make_unique<EarlyStarts>(terms, past);
}

std::unique_ptr<Promise> make_limits(const Terms& terms, const Past& past) {
  return std::make_unique<ConcurrencyLimits>(terms, past);
}

std::unique_ptr<Promise> make_admissions(const Terms& terms, const Past& past) {
  return std::make_unique<Admissions>(terms, past);
}

}  // namespace simulator::promises
