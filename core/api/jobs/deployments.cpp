// Routes that read and update deployments.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include <boost/json/array.hpp>

#include "core/api/allocs/alloc_health.hpp"
#include "core/api/creation_order.hpp"
#include "core/api/routes.hpp"
#include "core/api/shapes.hpp"
#include "core/scheduler/in_service.hpp"
#include "core/scheduler/progress.hpp"
#include "core/server/leader/rollback.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
namespace watch = state::watch;
namespace text = model::deployment_text;
using model::DeploymentStatus;
using state::Table;

/// A deployment that an operator wants to change, and its job.
struct Wanted {
  json::object body;
  state::Ref<model::Deployment> deployment;
  state::Ref<model::Job> job;
};

/// Looks up the request's deployment and its job, and fails if the deployment is not active. `done_to_it` is the verb
/// for the error "can't ... terminal deployment".
std::expected<Wanted, Answer> wanted(const Call& call, bool is_named, std::string_view done_to_it) {
  auto body = body_object(call.request, !is_named);
  if (!body) return std::unexpected(body.error());
  const auto named = text_member(*body, "DeploymentID");
  if (!named) return std::unexpected(named.error());
  if (is_named && named->empty()) return std::unexpected(failure(400, "DeploymentID must be specified"));
  if (is_named && stored_id(*named) != call.id) return std::unexpected(failure(400, "Deployment ID does not match"));
  const auto deployment = call.state().deployment(call.id);
  if (deployment == nullptr) return std::unexpected(failure(404, "deployment not found"));
  if (!deployment->active())
    return std::unexpected(failure(400, fmt::format("can't {} terminal deployment", done_to_it)));
  auto job = call.state().job(deployment->namespace_, deployment->job_id);
  if (job == nullptr) return std::unexpected(failure(404, "job not found"));
  return Wanted{std::move(*body), deployment, std::move(job)};
}

std::function<Answer(std::uint64_t, const state::Applied&, const state::State&)> updated(
    const std::optional<model::Evaluation>& eval, std::optional<std::uint64_t> reverted, bool pretty) {
  return [id = eval ? eval->id : "", reverted, pretty](std::uint64_t index, const state::Applied& applied,
                                                       const state::State&) {
    if (!applied.error.empty()) return failure(400, applied.error);
    return written({{"EvalID", id},
                    {"EvalCreateIndex", id.empty() ? 0 : index},
                    {"DeploymentModifyIndex", index},
                    {"RevertedJobVersion", reverted ? json::value(*reverted) : json::value(nullptr)}},
                   index, pretty);
  };
}

Outcome update(Call& call, state::UpdateDeployment command, std::optional<std::uint64_t> reverted = std::nullopt) {
  command.time = call.now.wall;
  auto answer = updated(command.eval, reverted, call.query.pretty());
  return Write{std::move(command), std::move(answer)};
}

std::expected<std::vector<std::string>, Answer> texts_member(const json::object& object, std::string_view name) {
  std::vector<std::string> out;
  const json::value* const given = member(object, name);
  if (given == nullptr) return out;
  if (const auto* list = given->if_array(); list != nullptr) {
    for (const json::value& one : *list) {
      if (!one.is_string()) return std::unexpected(failure(400, fmt::format("{}: expected a list of strings", name)));
      out.emplace_back(one.get_string());
    }
    return out;
  }
  return std::unexpected(failure(400, fmt::format("{}: expected a list of strings", name)));
}

/// Marks the deployment as failed. If `rolls_back` is set, also reverts the job to an earlier stable version, if there
/// is one.
Outcome fail(Call& call, const Wanted& wanted, state::UpdateDeployment command, std::string_view why, bool rolls_back) {
  auto rollback = server::rollback_of(call.state(), *wanted.deployment, why, rolls_back, call.now.wall);
  std::optional<std::uint64_t> reverted;
  if (rollback.job != nullptr) reverted = rollback.job->version;
  command.change =
      model::DeploymentChange{wanted.deployment->id, DeploymentStatus::failed, std::move(rollback.description)};
  command.job = std::move(rollback.job);
  command.only_if_current = command.job != nullptr;
  command.eval = server::evaluation_of(*wanted.deployment, *wanted.job, call.now, call.rng);
  return update(call, std::move(command), reverted);
}

}  // namespace

Outcome deployments_list(Call& call) {
  auto page = Page::of(call, Page::Order::by_creation, Page::From::the_query);
  if (!page) return page.error();
  const std::string wanted = id_prefix(call);
  return read(call, call.state().table_index(Table::deployments), {prefix(watch::deployment(wanted))}, [&] {
    const auto add = [&](const state::Ref<model::Deployment>& deployment) {
      return page->add(*deployment, deployment->id, deployment->create_index, {deployment_shape(), deployment_shape()});
    };
    const auto offer = [&](const state::State& state, std::string_view namespace_, std::string_view job_id) {
      std::int64_t rows = 0;
      state.deployments_of_job(namespace_, job_id, [&](const auto& deployment) { return ++rows, add(deployment); });
      return rows;
    };
    if (wants_page_by_creation(call))
      offer_jobs_by_creation(call, call.state().shortlists().deployments_by_creation(), *page, offer);
    else
      call.state().deployments(wanted, add);
    return page->answer(call);
  });
}

Outcome deployment_read(Call& call) {
  const auto deployment = call.state().deployment(call.id);
  if (deployment == nullptr)
    if (auto bad = bad_uuid("deployment", call.id)) return *bad;
  const std::uint64_t index =
      deployment != nullptr ? deployment->modify_index : call.state().table_index(Table::deployments);
  return read(call, index, {watch::deployment(call.id)}, [&] {
    return deployment != nullptr ? row_answer(call, {&deployment_shape(), deployment.get()})
                                 : failure(404, "deployment not found");
  });
}

Outcome deployment_allocations(Call& call) {
  const AllocHealth health(call);
  const auto deployment = call.state().deployment(call.id);
  std::uint64_t index = health.index(call.state().table_index(Table::allocs));
  // The list becomes empty when the deployment is collected, although its allocations may stay.
  if (deployment == nullptr) index = std::max(index, call.state().table_index(Table::deployments));
  return read(call, index, health.watched({everything(Table::allocs), watch::deployment(call.id)}), [&] {
    JsonList out(call);
    if (deployment == nullptr) return out.answer();
    call.state().allocs_of_job(deployment->namespace_, deployment->job_id, [&](const auto& alloc) {
      return alloc->deployment_id != call.id || out.add({&health.stub(), alloc.get()});
    });
    return out.answer();
  });
}

Outcome deployment_fail(Call& call) {
  const auto what = wanted(call, false, "fail");
  if (!what) return what.error();
  bool rolls_back = false;
  for (const auto& [name, group] : what->deployment->task_groups) rolls_back |= group.auto_revert;
  return fail(call, *what, {.deployment_id = what->deployment->id, .healthy = {}, .unhealthy = {}},
              text::failed_by_user, rolls_back);
}

Outcome deployment_pause(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto pause = bool_member(*body, "Pause");
  if (!pause) return pause.error();
  const auto what = wanted(call, true, *pause ? "pause" : "resume");
  if (!what) return what.error();
  state::UpdateDeployment command{.deployment_id = what->deployment->id, .healthy = {}, .unhealthy = {}};
  command.change =
      *pause ? model::DeploymentChange{what->deployment->id, DeploymentStatus::paused, std::string(text::paused)}
             : model::DeploymentChange{what->deployment->id, DeploymentStatus::running, std::string(text::running)};
  if (!*pause) command.eval = server::evaluation_of(*what->deployment, *what->job, call.now, call.rng);
  return update(call, std::move(command));
}

Outcome deployment_promote(Call& call) {
  const auto what = wanted(call, true, "promote");
  if (!what) return what.error();
  const auto all = bool_member(what->body, "All");
  if (!all) return all.error();
  auto groups = texts_member(what->body, "Groups");
  if (!groups) return groups.error();
  if (!*all && groups->empty()) return failure(400, "specify the groups to promote, or set All");
  if (*all) groups->clear();
  for (const auto& [name, group] : what->deployment->task_groups) {
    if (group.promoted || (!*all && std::ranges::count(*groups, name) == 0)) continue;
    for (const std::string& id : group.placed_canaries)
      if (const auto canary = call.state().alloc(id); canary != nullptr && !canary->terminal() &&
                                                      scheduler::was_healthy(*canary) &&
                                                      scheduler::fails_update_checks(*canary))
        return failure(
            400, fmt::format("can't promote task group \"{}\": the checks of canary {:.8} do not pass", name, id));
  }
  model::Evaluation eval = server::evaluation_of(*what->deployment, *what->job, call.now, call.rng);
  auto answer = updated(eval, std::nullopt, call.query.pretty());
  // Groups that the deployment does not have are ignored. If none is left, the history must not show a promotion.
  const auto is_deployed = [&](const std::string& name) { return what->deployment->task_groups.contains(name); };
  if (!*all && std::ranges::none_of(*groups, is_deployed))
    return Write{state::UpdateEvals{{std::move(eval)}, call.now.wall}, std::move(answer)};
  return Write{state::PromoteDeployment{what->deployment->id, std::move(*groups), std::move(eval), call.now.wall},
               std::move(answer)};
}

// Multi-region deployments are not supported.
Outcome deployment_unblock(Call& call) {
  const auto what = wanted(call, true, "unblock");
  if (!what) return what.error();
  return failure(400, "can't unblock running deployment");
}

Outcome deployment_alloc_health(Call& call) {
  const auto what = wanted(call, true, "set health of allocations for a");
  if (!what) return what.error();
  auto healthy = texts_member(what->body, "HealthyAllocationIDs");
  if (!healthy) return healthy.error();
  auto unhealthy = texts_member(what->body, "UnhealthyAllocationIDs");
  if (!unhealthy) return unhealthy.error();
  if (healthy->empty() && unhealthy->empty())
    return failure(400, "must specify at least one healthy/unhealthy allocation ID");
  state::UpdateDeployment command{what->deployment->id, std::move(*healthy), std::move(*unhealthy)};
  if (command.unhealthy.empty()) {
    command.eval = server::evaluation_of(*what->deployment, *what->job, call.now, call.rng);
    return update(call, std::move(command));
  }
  bool rolls_back = false;
  for (const std::string& id : command.unhealthy)
    if (const auto alloc = call.state().alloc(id); alloc != nullptr)
      if (const auto group = what->deployment->task_groups.find(alloc->task_group);
          group != what->deployment->task_groups.end())
        rolls_back |= group->second.auto_revert;
  return fail(call, *what, std::move(command), text::unhealthy, rolls_back);
}

}  // namespace core::api
