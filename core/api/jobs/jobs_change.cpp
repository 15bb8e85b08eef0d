// Routes that stop, re-evaluate and revert existing jobs, and mark job versions as stable or unstable.
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/api/jobs/gateway_entries.hpp"
#include "core/api/jobs/job_gates.hpp"
#include "core/api/jobs/job_intake.hpp"
#include "core/api/jobs/job_redeploy.hpp"
#include "core/api/jobs/job_source.hpp"
#include "core/api/jobs/spec.hpp"
#include "core/api/routes.hpp"
#include "core/api/volumes/routes.hpp"
#include "core/api/volumes/steps.hpp"
#include "core/scheduler/reschedule.hpp"
#include "core/server/leader/gates/gate_status.hpp"
#include "core/state/children.hpp"
#include "core/state/gates.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

// Parses a boolean query parameter. A parameter without a value is true, and an invalid value is an error.
std::expected<bool, Answer> switch_of(const Call& call, std::string_view name) {
  const auto said = call.query.boolean(name, call.query.has(name));
  if (said) return *said;
  return std::unexpected(
      failure(400, fmt::format("Failed to parse value of \"{}\" ({}) as a bool", name, said.error())));
}

// Registers a stored version as the newest version.
Outcome register_again(Call& call, const model::Job& current, const model::Job& wanted) {
  if (!volumes::may_use_volumes(call, wanted)) return denied_without(volumes::missing_capability(call, wanted));
  auto warnings = admit_job(call, wanted);
  if (!warnings) return warnings.error();
  if (const std::string why = refusal_of_dependencies(call, wanted); !why.empty()) return failure(400, why);
  if (auto writing = write_gateway_entries(call, wanted)) return std::move(*writing);
  model::Job job = wanted;
  job.version_tag.reset();
  job.stable = false;  // the new version becomes stable when its deployment succeeds
  note_submitter(call, &current, job);
  job.submit_time = call.now.wall.is_set() ? call.now.wall.unix_ns : 0;
  std::optional<model::Evaluation> eval;
  if (!job.is_periodic() && !job.is_parameterized()) eval = new_eval(call, job, model::EvalTrigger::job_register);
  warn_of_discarded_update(call.state(), job, *warnings);
  auto answer =
      registered(eval ? eval->id : "", warnings_text(*warnings), call.query.pretty(), job.dependencies.has_value());
  // Enforce the index so that a concurrent registration is not overwritten.
  state::RegisterJob command{std::move(job),
                             checked_index(call.state(), &current),
                             std::move(eval),
                             call.now.wall,
                             {},
                             source_of(call.state(), wanted, wanted.version)};
  if (call.state().keeps_history() && wanted.version != current.version) command.reverts_to = wanted.version;
  judge_dependencies(call, command, &wanted);
  return Write{std::move(command), std::move(answer), /*again_when_refused=*/true};
}

// Returns a claim that was kept when the requested job was garbage collected, or "".
std::string kept_claim_id(const Call& call) {
  std::string id;
  const std::string prefix = state::pair_key(state::job_key(call.namespace_(), call.id), "");
  call.state().rows<state::HostVolumeClaims>(prefix, [&](const auto& claim) {
    if (claim->outlived_job && !claim->released) id = claim->id;
    return id.empty();
  });
  return id;
}

std::size_t count_children(const state::State& state, const state::JobName& parent,
                           const std::function<bool(const model::Job&)>& counts) {
  std::size_t out = 0;
  state.hot_jobs(parent.namespace_, parent.job_id + "/", [&](const state::Ref<model::Job>& job) {
    if (job->parent_id == parent.job_id && counts(*job)) ++out;
    return true;
  });
  return out;
}

std::size_t count_waiting_children(const state::State& state, const state::JobName& parent) {
  return count_children(state, parent,
                        [&](const model::Job& job) { return state::is_waiting_child(job, parent.job_id); });
}

// `cancelled` is set if the request has asked to cancel the children that wait.
WriteAnswer deregistered(const Call& call, std::string eval_id, std::optional<std::size_t> cancelled) {
  return [job = state::JobName{call.namespace_(), call.id}, eval_id = std::move(eval_id), cancelled,
          pretty = call.query.pretty()](std::uint64_t index, const state::Applied& applied, const state::State& state) {
    if (!applied.error.empty()) return failure(500, applied.error);
    json::object out{{"EvalID", eval_id},
                     {"EvalCreateIndex", eval_id.empty() ? 0 : index},
                     {"JobModifyIndex", index},
                     {"VolumeEvalID", ""},
                     {"VolumeEvalIndex", 0}};
    if (const std::size_t waiting = count_waiting_children(state, job); waiting > 0) out["WaitingChildren"] = waiting;
    if (cancelled) out["CancelledChildren"] = *cancelled;
    return written(std::move(out), index != 0 ? index : state.index(), pretty);
  };
}

Outcome deregister(Call& call, std::size_t cancelled);

// Stops the job together with as many children as one command may cancel, and then looks at the request again.
Outcome cancel_children(Call& call, state::DeregisterJob command, std::size_t cancelled) {
  if (!call.view.knows_admissions())
    return failure(400, "waiting children can be cancelled only when all servers are upgraded; stop them one by one");
  command.purge = false;
  command.cancels_waiting_children = true;
  return volumes::commit_then(
      std::move(command),
      [cancelled, before = call.state().index()](Call& later, const volumes::Result& result) -> Outcome {
        if (!result) return failure(500, result.error());
        const auto is_cancelled = [&](const model::Job& job) { return job.stop && job.job_modify_index > before; };
        return deregister(later,
                          cancelled + count_children(later.state(), {later.namespace_(), later.id}, is_cancelled));
      });
}

// `cancelled` counts the children that earlier steps of the request have cancelled.
Outcome deregister(Call& call, std::size_t cancelled) {
  const auto priority = call.query.number("eval_priority", 0);
  const std::int32_t max_priority = call.view.job_limits().max_priority;
  if (!priority || std::cmp_greater(*priority, max_priority))
    return failure(400, fmt::format("eval_priority must be a whole number between 1 and {}", max_priority));
  const auto purge = switch_of(call, "purge");
  if (!purge) return purge.error();
  if (*purge && !call.may("purge-job", call.namespace_())) return denied_without("purge-job", call.namespace_());
  const auto no_shutdown_delay = switch_of(call, "no_shutdown_delay");
  if (!no_shutdown_delay) return no_shutdown_delay.error();
  const auto cancels = switch_of(call, "cancel_waiting");
  if (!cancels) return cancels.error();
  const auto job = call.state().job(call.namespace_(), call.id);
  if (const std::string claim = job == nullptr && *purge ? kept_claim_id(call) : ""; !claim.empty())
    return volumes::commit_then(state::DeleteHostVolumeClaim{call.namespace_(), claim, call.now.wall},
                                [cancelled](Call& later, const volumes::Result& result) -> Outcome {
                                  if (!result) return failure(500, result.error());
                                  return deregister(later, cancelled);
                                });
  state::DeregisterJob command{.namespace_ = call.namespace_(),
                               .job_id = call.id,
                               .purge = *purge,
                               .eval = std::nullopt,
                               .time = call.now.wall,
                               .no_shutdown_delay = *no_shutdown_delay};
  if (job != nullptr && !job->is_periodic() && !job->is_parameterized()) {
    command.eval = new_eval(call, *job, model::EvalTrigger::job_deregister);
    if (*priority > 0) command.eval->priority = static_cast<std::int32_t>(*priority);
  }
  if (*cancels && count_waiting_children(call.state(), {call.namespace_(), call.id}) > 0)
    return cancel_children(call, std::move(command), cancelled);
  auto answer =
      deregistered(call, command.eval ? command.eval->id : "", *cancels ? std::optional(cancelled) : std::nullopt);
  // Stopping a job that does not exist succeeds, because cleanup tools do not check first whether the job exists.
  if (job == nullptr) return answer(0, {}, call.state());
  return Write{std::move(command), std::move(answer), /*again_when_refused=*/true};
}

}  // namespace

Outcome job_deregister(Call& call) { return deregister(call, 0); }

bool allows_rescheduling(const model::TaskGroup* group) {
  return group != nullptr && group->reschedule_policy &&
         (group->reschedule_policy->unlimited || group->reschedule_policy->attempts > 0);
}

Outcome job_evaluate(Call& call) {
  const auto body = body_object(call.request, true);
  if (!body) return body.error();
  const auto named = text_member(*body, "JobID");
  if (!named) return named.error();
  if (!named->empty() && *named != call.id) return failure(400, "JobID not same as job name");
  bool force = false;
  if (const auto* options = member(*body, "EvalOptions"); options != nullptr && options->is_object()) {
    const auto wanted = bool_member(options->get_object(), "ForceReschedule");
    if (!wanted) return wanted.error();
    force = *wanted;
  }
  const auto job = call.state().job(call.namespace_(), call.id);
  if (job == nullptr) return failure(404, "job not found");
  if (job->is_periodic()) return failure(500, "can't evaluate periodic job");
  if (job->is_parameterized()) return failure(500, "can't evaluate parameterized job");
  const model::Evaluation eval = new_eval(call, *job, model::EvalTrigger::job_register);
  auto answer = registered(eval.id, "", call.query.pretty());
  state::UpdateDesiredTransition command{{}, {eval}, call.now.wall};
  // Any evaluation places a finished sysbatch job on the nodes that have joined since.
  const bool needs_slot = call.view.knows_admissions() && server::has_limit(call.state(), *job);
  command.waits_for_slot = needs_slot && job->is_sysbatch();
  if (!force && command.waits_for_slot) return Write{std::move(command), std::move(answer)};
  if (!force) return Write{state::UpdateEvals{{eval}, call.now.wall}, std::move(answer)};
  // Immediately reschedule the failed allocations that have no replacement, even if no reschedule attempts are left.
  call.state().allocs_of_job(job->namespace_, job->id, [&](const auto& alloc) {
    if (scheduler::counts_as_failed(*alloc) && !alloc->server_terminal() && alloc->next_allocation.empty() &&
        allows_rescheduling(job->find_group(alloc->task_group))) {
      model::DesiredTransition transition;
      transition.force_reschedule = true;
      command.transitions.emplace(alloc->id, transition);
      command.waits_for_slot = needs_slot;
    }
    return true;
  });
  return Write{std::move(command), std::move(answer)};
}

// Returns the job version named in the body.
std::expected<state::Ref<model::Job>, Answer> version_in(const Call& call, const json::object& body) {
  const auto named = text_member(body, "JobID");
  if (!named) return std::unexpected(named.error());
  if (named->empty()) return std::unexpected(failure(400, "JobID must be specified"));
  if (*named != call.id) return std::unexpected(failure(400, "Job ID does not match"));
  const auto version = number_member(body, "JobVersion");
  if (!version) return std::unexpected(version.error());
  auto job = *version < 0
                 ? nullptr
                 : call.state().submitted_version(call.namespace_(), call.id, static_cast<std::uint64_t>(*version));
  if (job != nullptr) return job;
  return std::unexpected(failure(500, fmt::format("job \"{}\" in namespace \"{}\" at version {} not found", call.id,
                                                  call.namespace_(), *version)));
}

// Registers an older version as the newest version.
Outcome job_revert(Call& call) {
  if (auto refused = refused_by_operators(call)) return std::move(*refused);
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto current = call.state().job(call.namespace_(), call.id);
  if (current == nullptr) return failure(500, fmt::format("job \"{}\" not found", call.id));
  const auto wanted = version_in(call, *body);
  if (!wanted) return wanted.error();
  // A revert to the current version discards the update that waits.
  if ((*wanted)->version == current->version &&
      !state::has_waiting_update(state::gate_of(call.state(), *current).get()))
    return failure(500, "can't revert to current version");
  if (member(*body, "EnforcePriorVersion") != nullptr) {
    const auto enforced = number_member(*body, "EnforcePriorVersion");
    if (!enforced) return enforced.error();
    if (std::cmp_not_equal(*enforced, current->version))
      return failure(500, fmt::format("Current job has version {}; enforcing version {}", current->version, *enforced));
  }
  return register_again(call, *current, **wanted);
}

Outcome job_redeploy(Call& call) {
  if (auto refused = refused_by_operators(call)) return std::move(*refused);
  const auto current = call.state().job(call.namespace_(), call.id);
  if (current == nullptr) return failure(404, "job not found");
  if (current->runs_to_completion()) return failure(400, "only service and system jobs can be redeployed");
  if (current->stop) return failure(400, fmt::format("job \"{}\" is stopped", call.id));
  if (const auto gate = state::gate_of(call.state(), *current); gate != nullptr && gate->waits())
    return failure(400, fmt::format("job \"{}\" has a version that waits for its dependencies", call.id));
  return register_as_new_version(call, *current);
}

Outcome register_as_new_version(Call& call, const model::Job& current) {
  model::Job job = current;
  job.redeploy_version = current.version + 1;
  return register_again(call, current, job);
}

Outcome job_stable(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto job = version_in(call, *body);
  if (!job) return job.error();
  const auto stable = bool_member(*body, "Stable");
  if (!stable) return stable.error();
  if ((*job)->is_unapplied_update()) return failure(400, fmt::format("version {} has never run", (*job)->version));
  const bool pretty = call.query.pretty();
  return Write{state::SetJobStability{(*job)->namespace_, (*job)->id, (*job)->version, *stable, call.now.wall},
               [pretty](std::uint64_t index, const state::Applied& applied, const state::State&) {
                 return applied.error.empty() ? written({}, index, pretty) : failure(500, applied.error);
               }};
}

}  // namespace core::api
