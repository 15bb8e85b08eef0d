// Deletes evaluations while the eval broker is paused, so that operators can clear a large backlog.
#include <expected>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include <boost/json/array.hpp>

#include "core/api/routes.hpp"
#include "core/api/shapes.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr std::size_t max_evals_at_once = 7281;  // Nomad's limit on evaluation IDs per request
constexpr std::size_t max_by_filter = 50'000;    // limits the Raft entry's size; repeat the request to delete more

// An evaluation is safe to delete if its job is missing, stopped or dead, or if none of its allocations can still be
// running or be rescheduled.
bool is_safe_to_delete(const state::State& state, const model::Evaluation& eval) {
  const auto job = state.job(eval.namespace_, eval.job_id);
  if (job == nullptr || job->stop || job->status == model::JobStatus::dead) return true;
  bool may = true;
  state.allocs_of_eval(eval.id, [&](const auto& alloc) {
    using enum model::ClientStatus;
    if (alloc->client_status == running || alloc->client_status == unknown) may = false;
    if (alloc->client_status == failed) {
      const model::TaskGroup* const group = job->find_group(alloc->task_group);
      const bool is_replaced = group == nullptr || !group->reschedule_policy ||
                               (!group->reschedule_policy->unlimited && group->reschedule_policy->attempts == 0);
      if (!is_replaced) may = false;
    }
    return may;
  });
  return may;
}

std::expected<std::vector<std::string>, Answer> ids_in(const json::object& body) {
  std::vector<std::string> out;
  const json::value* const given = member(body, "EvalIDs");
  if (given == nullptr) return out;
  if (!given->is_array()) return std::unexpected(failure(400, "EvalIDs: expected a list"));
  for (const json::value& id : given->get_array()) {
    if (!id.is_string()) return std::unexpected(failure(400, "EvalIDs: expected a list of strings"));
    out.push_back(stored_id(id.get_string()));
  }
  if (out.size() > max_evals_at_once)
    return std::unexpected(failure(
        400, fmt::format("request includes {} evaluation IDs, must be {} or fewer", out.size(), max_evals_at_once)));
  return out;
}

// Returns the IDs of up to max_by_filter evaluations that match the filter and are safe to delete.
std::expected<std::vector<std::string>, Answer> ids_by(RowFilter& filter, const Call& call) {
  const state::State& state = call.state();
  std::vector<std::string> out;
  std::string error;
  state.scan_evals("", state::every_cold_row, [&](const model::Evaluation& eval, const auto& /*owner*/) {
    const auto said = filter.matches({&eval_shape(), &eval}, nullptr, call.budget);
    if (!said) error = said.error();
    if (said && *said && is_safe_to_delete(state, eval)) out.push_back(eval.id);
    return error.empty() && out.size() < max_by_filter;
  });
  if (!error.empty()) return std::unexpected(failure(500, error));
  return out;
}

}  // namespace

Outcome evaluations_delete(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto text = text_member(*body, "Filter");
  if (!text) return text.error();
  auto ids = ids_in(*body);
  if (!ids) return std::move(ids.error());
  if (!text->empty() && !ids->empty()) return failure(400, "evals cannot be deleted by both ID and filter");
  if (text->empty() && ids->empty()) return failure(400, "evals must be deleted by either ID or filter");
  if (!call.state().scheduler_config().pause_eval_broker)
    return failure(500, "eval broker is enabled; eval broker must be paused to delete evals");
  for (const std::string& id : *ids) {
    const auto eval = call.state().eval(id);
    if (eval == nullptr) return failure(500, "eval not found");
    if (!is_safe_to_delete(call.state(), *eval)) return failure(500, fmt::format("eval {} is not safe to delete", id));
  }
  if (!text->empty()) {
    auto filter = RowFilter::parse(*text, call.budget);
    if (!filter) return failure(400, "failed to read filter expression: " + filter.error());
    ids = ids_by(*filter, call);
    if (!ids) return std::move(ids.error());
  }
  return Write{state::DeleteEvals{.eval_ids = *ids, .alloc_ids = {}, .time = call.now.wall},
               [count = ids->size(), pretty = call.query.pretty()](std::uint64_t index, const state::Applied& applied,
                                                                   const state::State&) {
                 return applied.error.empty() ? written({{"Count", count}}, index, pretty)
                                              : failure(500, applied.error);
               }};
}

}  // namespace core::api
