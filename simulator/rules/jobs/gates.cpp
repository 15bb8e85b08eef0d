// EARLY, LIMIT and ADMITTED: jobs wait for their dependencies, for a slot of their parent and in their pool's queue,
// and no longer than they must. A job that fits no node holds up none that fits (docs/jobs/waiting.md).
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "simulator/rules/jobs/dependencies.hpp"
#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"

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
    // Stopping or replacing a waiting job cancels its evaluation, and so does skipping it.
    const auto eval = change.after.eval(one.gate->eval_id);
    const auto later = gate_in(change.after, *one.job);
    const bool is_skipped = later != nullptr && later->skipped;
    if (one.gate->waits() && eval != nullptr && (is_skipped || eval->status != model::EvalStatus::canceled)) add(one);
  }
  return out;
}

bool any_dependency(const State& state, const model::Job& job, bool (*is)(const AllowedVerdicts&)) {
  return job.dependencies && std::ranges::any_of(job.dependencies->jobs, [&](const model::JobDependency& one) {
           return is(verdicts_on(state, job, one));
         });
}

// Returns whether each group fits a ready node that runs nothing else. False means that a group without allocations
// fits no node at all, and nullopt that neither is certain.
std::optional<bool> fits_empty_node(const State& state, const model::Job& job) {
  std::optional<bool> out = true;
  for (const model::TaskGroup& group : job.task_groups) {
    if (group.count == 0) continue;
    bool fits = false;
    bool may_fit = !group_in(state, job, group.name).allocs.empty();
    state.nodes("", [&](const Ref<model::Node>& node) {
      fits = has_room(Outlook{state, {}, Outlook{state}.of_node(node->id)}, job, group, *node);
      may_fit = may_fit || (may_run_on(job, group, *node) != false &&
                            needs_of(group, *node).is_within(promises::capacity_of(*node)));
      return !fits;
    });
    if (!fits && !may_fit) return false;
    if (!fits) out.reset();
  }
  return out;
}

// An allocation is `failed` as soon as one task fails, while the others may still run.
bool has_tasks(const State& state, const model::Allocation& alloc) {
  if (alloc.client_status != model::ClientStatus::failed) return !alloc.client_terminal();
  const auto node = state.node(alloc.node_id);
  const auto is_alive = [](const auto& task) { return task.second.state != model::TaskRunState::dead; };
  return node != nullptr && node->status != model::NodeStatus::down &&
         node->status != model::NodeStatus::disconnected && std::ranges::any_of(alloc.task_states, is_alive);
}

// A purged child keeps its slot until its tasks have stopped.
std::int64_t stopping_purged_children(const State& state, const model::Job& parent) {
  std::set<std::string> ids;
  state.allocs("", [&](const Alloc& alloc) {
    if (has_tasks(state, *alloc) && alloc->namespace_ == parent.namespace_ && alloc->job->parent_id == parent.id &&
        state.job(alloc->namespace_, alloc->job_id) == nullptr)
      ids.insert(alloc->job_id);
    return true;
  });
  return std::ssize(ids);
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
        std::ranges::any_of(allocs_of_whole_job(state, *other),
                            [&](const Alloc& one) { return has_tasks(state, *one); }))
      --left;
    return true;
  });
  return left > 0 ? left - stopping_purged_children(state, *parent) : left;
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
          judged(!change.was_right([&](const State& state) {
            return !any_dependency(state, *one.job, [](const AllowedVerdicts& may) { return !may.met; });
          })))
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
        return queue->constraint_timeout == Duration{} && has_unplaced_work(state, *other.job) &&
               fits_empty_node(state, *other.job) == true;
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
            other.gate->create_index < one.gate->create_index && other.gate->modify_index <= one.gate->modify_index &&
            !change.was_right([&](const State& state) { return fits_empty_node(state, *other.job) != true; }))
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
      const auto may_end = [&](bool (*is)(const AllowedVerdicts&)) {
        return change.was_right([&](const State& state) { return any_dependency(state, *one.job, is); });
      };
      const bool may_skip = may_end([](const AllowedVerdicts& may) { return may.not_needed; });
      if (gate_in(change.after, *one.job)->skipped) {
        if (judged(!may_skip)) return fmt::format("job {} is skipped although it may be needed", one.job->id);
        continue;
      }
      const Duration timeout = one.job->dependencies->timeout;
      if (timeout > Duration{} && may_be_over(change.now, one.gate->since, timeout)) continue;
      if (excused("older servers", may_skip && terms_.has_older_servers)) continue;
      if (judged(!may_end([](const AllowedVerdicts& may) { return may.impossible; })))
        return fmt::format("job {} fails although {}", one.job->id,
                           may_skip ? "it is only not needed" : "its dependencies can still be met");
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
  static bool has_unfit_sibling(const Moment& moment, const model::Job& job) {
    return std::ranges::any_of(moment.groups, [&](const Group& group) {
      return group.is_wanted() && group.is_blocked && are_siblings(*group.job, job) &&
             allocs_of_whole_job(moment.state, *group.job).empty() &&
             fits_empty_node(moment.state, *group.job) == false;
    });
  }

  const char* why_not_wait(const Moment& moment, const WaitingJob& one, const std::vector<WaitingJob>& all) const {
    const model::Job& job = *one.job;
    if (one.gate->stage == GateStage::dependency) {
      const Duration timeout = job.dependencies->timeout;
      if (timeout > Duration{} && is_over(moment.now, one.gate->since, timeout)) return "its timeout has passed";
      if (any_dependency(moment.state, job, [](const AllowedVerdicts& may) { return !may.met && !may.open; }))
        return "a dependency cannot be met";
      const bool is_open = any_dependency(moment.state, job, [](const AllowedVerdicts& may) { return may.open; });
      return is_open ? nullptr : "its dependencies are decided";
    }
    if (one.gate->stage == GateStage::limit) {
      if (free_slots(moment.state, job) > 0) return "a slot is free";
      const bool must_pass = fits_empty_node(moment.state, job) == true && has_unfit_sibling(moment, job) &&
                             !excused("older servers", terms_.has_older_servers);
      return must_pass ? "a child that fits no node holds a slot" : nullptr;
    }
    if (one.gate->stage != GateStage::queue) return nullptr;
    const auto is_ahead = [&](const WaitingJob& other) {
      return other.gate->stage == GateStage::placing && other.job->node_pool == job.node_pool &&
             has_unplaced_work(moment.state, *other.job);
    };
    const model::BatchQueueConfig* const queue = queue_for(moment.state, job);
    const auto ahead = std::ranges::find_if(all, is_ahead);
    if (queue == nullptr || ahead == all.end()) return "no job is ahead of it";
    const bool must_pass = fits_empty_node(moment.state, *ahead->job) == false &&
                           fits_empty_node(moment.state, job) == true &&
                           is_over(moment.now, ahead->gate->stage_since, queue->constraint_timeout);
    return must_pass ? "the job ahead of it fits no node" : nullptr;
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
