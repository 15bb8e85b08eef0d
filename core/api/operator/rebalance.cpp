// Routes that plan, start, show and cancel a rebalance. They cover only the jobs that the caller may read.
#include "core/scheduler/rebalance.hpp"

#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/api/routes.hpp"
#include "core/describe/json.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/watch.hpp"

namespace core::api {

namespace json = boost::json;

namespace {

using RebalancedJobs = std::vector<state::Ref<model::Job>>;

std::expected<RebalancedJobs, Answer> named_jobs_to_rebalance(const Call& call, const json::value& names) {
  const auto wrong = std::unexpected(failure(400, "Jobs must be a list of job IDs"));
  if (!names.is_array()) return wrong;
  std::set<std::string_view> ids;
  for (const json::value& name : names.get_array()) {
    if (!name.is_string()) return wrong;
    ids.insert(name.get_string());
  }
  if (call.namespace_() == "*") return std::unexpected(failure(400, "named jobs need one namespace, not \"*\""));
  RebalancedJobs jobs;
  for (const std::string_view id : ids)
    if (jobs.emplace_back(call.state().job(call.namespace_(), id)) == nullptr)
      return std::unexpected(failure(404, fmt::format("job \"{}\" not found", id)));
  return jobs;
}

std::expected<scheduler::RebalancePlan, Answer> requested_rebalance(const Call& call, const json::object& body) {
  if (!call.may("read-job", call.namespace_())) return std::unexpected(denied_without("read-job", call.namespace_()));
  // A misspelt "Jobs" must not rebalance everything.
  for (const auto& given : body)
    if (&given.value() != member(body, "Jobs") && &given.value() != member(body, "PlanID"))
      return std::unexpected(
          failure(400, fmt::format("unknown field \"{}\": expected Jobs or PlanID", std::string_view(given.key()))));
  if (const json::value* const names = member(body, "Jobs"); names != nullptr && !names->is_null()) {
    const auto named = named_jobs_to_rebalance(call, *names);
    if (!named) return std::unexpected(named.error());
    return scheduler::plan_rebalance(call.state(), *named, call.budget);
  }
  RebalancedJobs jobs;
  call.state().hot_jobs(call.namespace_(), "", [&](const state::Ref<model::Job>& job) {
    if (job->is_service() && !job->stop && job->status != model::JobStatus::dead &&
        call.may("read-job", job->namespace_))
      jobs.push_back(job);
    return spend_on_row(call.budget);
  });
  return scheduler::plan_rebalance(call.state(), jobs, call.budget);
}

std::string rebalance_plan_id(const scheduler::RebalancePlan& plan) {
  return fmt::format("{:016x}", describe::hash_of(model::Rebalance{.moves = plan.moves}));
}

json::object rebalance_plan_json(const scheduler::RebalancePlan& plan) {
  json::array moves;
  for (const model::RebalanceMove& move : plan.moves) moves.push_back(describe::to_json(move));
  json::array stays;
  for (const auto& stay : plan.stays)
    stays.push_back(json::object{{"Namespace", stay.namespace_},
                                 {"JobID", stay.job_id},
                                 {"TaskGroup", stay.task_group},
                                 {"Reason", stay.reason}});
  return {{"PlanID", rebalance_plan_id(plan)},
          {"Moves", std::move(moves)},
          {"Stays", std::move(stays)},
          {"Partial", plan.is_partial}};
}

Outcome write_rebalance(const Call& call, state::Command command, json::object body) {
  return Write{std::move(command), [body = std::move(body), pretty = call.query.pretty()](
                                       std::uint64_t index, const state::Applied& applied, const state::State&) {
                 if (applied.error.empty()) return written(body, index, pretty);
                 return failure(applied.code == state::ErrorCode::conflict ? 409 : 500, applied.error);
               }};
}

}  // namespace

Outcome rebalance_plan(Call& call) {
  const auto body = body_object(call.request, true);
  if (!body) return body.error();
  const auto plan = requested_rebalance(call, *body);
  return plan ? json_answer(call, rebalance_plan_json(*plan)) : plan.error();
}

Outcome rebalance_start(Call& call) {
  const auto body = body_object(call.request, true);
  if (!body) return body.error();
  const auto expected_id = text_member(*body, "PlanID");
  if (!expected_id) return expected_id.error();
  if (const auto latest = call.state().row<state::Rebalances>(state::Rebalances::latest);
      latest && latest->is_running())
    return failure(409, fmt::format("rebalance {} is still running", latest->id));
  auto plan = requested_rebalance(call, *body);
  if (!plan) return plan.error();
  if (!expected_id->empty() && *expected_id != rebalance_plan_id(*plan))
    return failure(409, "the moves differ from those of the given plan; plan the rebalance again");
  json::object answer = rebalance_plan_json(*plan);
  const std::string id = plan->moves.empty() ? "" : call.rng.uuid();
  answer["RebalanceID"] = id;
  if (id.empty()) return json_answer(call, answer);
  return write_rebalance(call, state::StartRebalance{{.id = id, .moves = std::move(plan->moves)}, call.now.wall},
                         std::move(answer));
}

Outcome rebalance_status(Call& call) {
  return read(call, index_of(call, state::Table::rebalances), {everything(state::Table::rebalances)}, [&] {
    const auto latest = call.state().row<state::Rebalances>(state::Rebalances::latest);
    if (latest == nullptr) return failure(404, "no rebalance has been started");
    model::Rebalance shown = *latest;
    std::erase_if(shown.moves,
                  [&](const model::RebalanceMove& move) { return !call.may("read-job", move.namespace_); });
    return json_answer(call, describe::to_json(shown));
  });
}

Outcome rebalance_cancel(Call& call) {
  const auto latest = call.state().row<state::Rebalances>(state::Rebalances::latest);
  if (latest == nullptr || !latest->is_running()) return failure(409, "no rebalance is running");
  state::UpdateRebalance command{
      .rebalance_id = latest->id, .status = model::RebalanceStatus::cancelled, .time = call.now.wall};
  command.evals = server::evaluations_of_rebalance(call.state(), command, call.now, call.rng);
  return write_rebalance(call, std::move(command), {{"RebalanceID", latest->id}});
}

}  // namespace core::api
