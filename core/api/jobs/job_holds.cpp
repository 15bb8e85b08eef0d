#include "core/api/jobs/job_holds.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/api/jobs/equivalent_job.hpp"
#include "core/api/jobs/server_fields.hpp"
#include "core/describe/text.hpp"
#include "core/state/arrivals.hpp"
#include "core/state/holds.hpp"
#include "core/state/spec.hpp"

namespace core::api {
namespace {

Outcome write_hold(const Call& call, state::HoldJob command) {
  auto answer = [eval_id = command.eval ? command.eval->id : "", pretty = call.query.pretty()](
                    std::uint64_t index, const state::Applied& applied, const state::State& state) {
    if (!applied.error.empty()) return failure(400, applied.error);
    return written({{"EvalID", state.eval(eval_id) != nullptr ? eval_id : ""}}, index, pretty);
  };
  return Write{std::move(command), std::move(answer)};
}

}  // namespace

Outcome job_hold(Call& call) {
  if (call.state().job(call.namespace_(), call.id) == nullptr) return failure(404, "job not found");
  return write_hold(call, {.namespace_ = call.namespace_(), .job_id = call.id, .held = true, .time = call.now.wall});
}

Outcome job_release(Call& call) {
  const auto job = call.state().job(call.namespace_(), call.id);
  if (job == nullptr) return failure(404, "job not found");
  const auto since = call.query.has("since") ? describe::parse_wall_time(call.query.get("since")) : call.now.wall;
  if (!since || !since->is_set())
    return failure(400, fmt::format("since: found \"{}\", expected an RFC 3339 time", call.query.get("since")));
  state::HoldJob command{
      .namespace_ = job->namespace_, .job_id = job->id, .launched_until = *since, .time = call.now.wall};
  if (!job->is_periodic() && !job->is_parameterized() && !job->stop)
    command.eval = new_eval(call, *job, model::EvalTrigger::job_register);
  return write_hold(call, std::move(command));
}

std::optional<std::string> held_warning(const state::State& state, const model::Job& job) {
  if (state::is_held(state, job))
    return fmt::format("job \"{}\" is held: no allocations will start until you run \"nomad job release\"", job.id);
  const auto stored = state.job(job.namespace_, job.id);
  // Every allocation is of another version than a job that has none yet.
  model::Job next;
  next.namespace_ = job.namespace_;
  next.id = job.id;
  next.type = job.type;
  auto awaited = state::awaited_alloc_of(state, next);
  if (awaited != nullptr && stored != nullptr) {
    next = job;
    keep_if_equivalent(next, stored.get());
    next.nomad_token_id = stored->nomad_token_id;
    if (!state::spec_changed(*stored, next)) awaited = state::awaited_alloc_of(state, *stored);
  }
  if (awaited == nullptr) return std::nullopt;
  return fmt::format(
      "job \"{}\" runs on node \"{}\", which has not moved to this cluster yet: the change will wait for it", job.id,
      awaited->node_name);
}

}  // namespace core::api
