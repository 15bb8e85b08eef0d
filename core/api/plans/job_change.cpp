#include "core/api/plans/job_change.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "core/api/jobs/job_intake.hpp"
#include "core/api/jobs/scaling.hpp"
#include "core/server/leader/rollback.hpp"
#include "core/state/gates.hpp"

namespace core::api {
namespace {

using ChangeResult = std::expected<AppliedChange, std::string>;

struct ChangeContext {
  const Call& call;
  Forecast& forecast;
  const model::Job& job;
  const JobChange& change;

  ChangeResult apply(const state::Command& command, AppliedChange result) const {
    if (std::string error = forecast.apply(command); !error.empty()) return std::unexpected(std::move(error));
    return result;
  }
  ChangeResult register_version(model::Job next, AppliedChange result) const {
    next.version_tag.reset();
    next.stable = false;
    next.admission.reset();
    result.deploys = true;
    return apply(state::RegisterJob{std::move(next), {}, {}, call.now.wall}, std::move(result));
  }
  ChangeResult restore(const model::Job& version) const {
    auto warnings = admit_job(call, version);
    if (!warnings) return std::unexpected(warnings.error().body);
    return register_version(version, {.restored_version = version.version, .warnings = std::move(*warnings)});
  }
  state::Ref<model::Deployment> active_deployment() const {
    auto latest = forecast.state().latest_deployment(job.namespace_, job.id);
    return latest != nullptr && latest->active() && latest->job_version == job.version ? latest : nullptr;
  }
};

ChangeResult forecast_stop(const ChangeContext& in) {
  return in.apply(state::DeregisterJob{in.job.namespace_, in.job.id, false, std::nullopt, in.call.now.wall}, {});
}

// A version whose dependencies have failed after a stop leaves the job as the stop did. If no version has run, the
// newest one waits again.
ChangeResult forecast_start(const ChangeContext& in) {
  const state::State& state = in.forecast.state();
  state::Ref<model::Job> newest;
  state::Ref<model::Job> ran;
  bool was_stopped = false;
  state.job_versions(in.job.namespace_, in.job.id, [&](const state::Ref<model::Job>& version) {
    was_stopped = was_stopped || version->stop;
    if (version->stop) return true;
    if (newest == nullptr) newest = version;
    if (version->admission == nullptr || !version->admission->unmet) ran = version;
    return ran == nullptr;
  });
  const auto gate = state::gate_of(state, in.job);
  const bool has_failed = gate != nullptr && gate->stage == model::GateStage::failed;
  if (!in.job.stop && !(has_failed && was_stopped && ran != nullptr)) return std::unexpected("the job is not stopped");
  const state::Ref<model::Job> last = ran != nullptr ? ran : newest;
  if (last == nullptr) return std::unexpected("all stored versions of the job are stopped; edit it and run it");
  return in.restore(*last);
}

// Finished batch work runs again only in a new version. Stopping and starting the job makes one without changing it.
ChangeResult forecast_rerun(const ChangeContext& in) {
  if (!in.job.runs_to_completion()) return std::unexpected("only a batch job can run again");
  if (in.job.stop) return std::unexpected("the job is stopped; start it instead");
  if (in.job.status != model::JobStatus::dead) return std::unexpected("the job has not ended");
  if (auto stopped = forecast_stop(in); !stopped) return stopped;
  return in.restore(in.job);
}

ChangeResult forecast_revert(const ChangeContext& in) {
  const auto wanted = in.forecast.state().submitted_version(in.job.namespace_, in.job.id,
                                                            static_cast<std::uint64_t>(in.change.version));
  if (wanted == nullptr) return std::unexpected(fmt::format("version {} not found", in.change.version));
  if (wanted->version == in.job.version &&
      !state::has_waiting_update(state::gate_of(in.forecast.state(), in.job).get()))
    return std::unexpected("can't revert to current version");
  return in.restore(*wanted);
}

ChangeResult forecast_scale(const ChangeContext& in) {
  model::Job next = in.job;
  const auto group = std::ranges::find(next.task_groups, in.change.group, &model::TaskGroup::name);
  if (group == next.task_groups.end()) return std::unexpected(fmt::format("group \"{}\" not found", in.change.group));
  if (const auto refusal = refusal_of_count(in.call, next, *group, in.change.count))
    return std::unexpected(refusal->body);
  group->count = static_cast<std::int32_t>(in.change.count);
  return in.register_version(std::move(next), {});
}

ChangeResult forecast_promote(const ChangeContext& in) {
  const auto deployment = in.active_deployment();
  if (deployment == nullptr) return std::unexpected("the job has no active deployment");
  return in.apply(state::PromoteDeployment{deployment->id, {}, std::nullopt, in.call.now.wall}, {.deploys = true});
}

ChangeResult forecast_fail(const ChangeContext& in) {
  const auto deployment = in.active_deployment();
  if (deployment == nullptr) return std::unexpected("the job has no active deployment");
  const bool reverts =
      std::ranges::any_of(deployment->task_groups, [](const auto& one) { return one.second.auto_revert; });
  const auto rollback = server::rollback_of(in.forecast.state(), *deployment, model::deployment_text::failed_by_user,
                                            reverts, in.call.now.wall);
  state::UpdateDeployment command{.deployment_id = deployment->id, .healthy = {}, .unhealthy = {}};
  command.change = model::DeploymentChange{deployment->id, model::DeploymentStatus::failed, rollback.description};
  command.job = rollback.job;
  command.time = in.call.now.wall;
  AppliedChange result;
  if (rollback.job != nullptr) result = {.deploys = true, .restored_version = rollback.job->version};
  return in.apply(command, std::move(result));
}

ChangeResult forecast_alloc_stop(const ChangeContext& in) {
  state::UpdateDesiredTransition command;
  command.time = in.call.now.wall;
  for (const std::string& id : in.change.alloc_ids) {
    const auto alloc = in.forecast.state().alloc(id);
    if (alloc == nullptr || alloc->namespace_ != in.job.namespace_ || alloc->job_id != in.job.id)
      return std::unexpected(fmt::format("the job has no allocation \"{:.36}\"", id));
    command.transitions[id].migrate = true;
    if (in.job.is_batch()) command.transitions[id].reschedule = true;  // as `nomad alloc stop` does
  }
  in.call.budget.spend(500 * command.transitions.size(), 1024 * command.transitions.size());
  return in.apply(std::move(command), {});
}

struct ChangeKind {
  std::string_view action;
  acl::NamespaceCapability needs;
  ChangeResult (*apply)(const ChangeContext&);
  std::string_view required{};  // a field that must be given
};

constexpr std::array change_kinds{
    ChangeKind{"stop", "deregister-job", forecast_stop},
    ChangeKind{"start", "revert-job", forecast_start},
    ChangeKind{"rerun", "revert-job", forecast_rerun},
    ChangeKind{"revert", "revert-job", forecast_revert, "Version"},
    ChangeKind{"scale", "scale-job", forecast_scale, "Count"},
    ChangeKind{"promote", "promote-deployment", forecast_promote},
    ChangeKind{"fail", "fail-deployment", forecast_fail},
    ChangeKind{"stop-allocations", "alloc-lifecycle", forecast_alloc_stop, "AllocIDs"},
};

std::expected<JobChange, Answer> change_fields(const boost::json::object& item) {
  JobChange out;
  for (const auto& [name, into] : {std::pair{"Namespace", &out.namespace_}, std::pair{"JobID", &out.job_id},
                                   std::pair{"Action", &out.action}, std::pair{"Group", &out.group}}) {
    auto text = text_member(item, name);
    if (!text) return std::unexpected(text.error());
    *into = std::move(*text);
  }
  for (const auto& [name, into] : {std::pair{"Version", &out.version}, std::pair{"Count", &out.count}}) {
    const auto number = number_member(item, name);
    if (!number) return std::unexpected(number.error());
    if (*number < 0) return std::unexpected(failure(400, fmt::format("{} must not be negative", name)));
    *into = *number;
  }
  const boost::json::value* const ids = member(item, "AllocIDs");
  if (ids == nullptr) return out;
  if (!ids->is_array() || !std::ranges::all_of(ids->get_array(), &boost::json::value::is_string))
    return std::unexpected(failure(400, "AllocIDs: expected a list of strings"));
  for (const boost::json::value& id : ids->get_array()) out.alloc_ids.push_back(stored_id(id.get_string()));
  return out;
}

}  // namespace

std::expected<JobChange, Answer> job_change_in(const Call& call, const boost::json::value& item) {
  if (!item.is_object()) return std::unexpected(failure(400, "Changes: expected a list of objects"));
  auto change = change_fields(item.get_object());
  if (!change) return change;
  if (change->namespace_.empty()) change->namespace_ = call.namespace_();
  if (change->job_id.empty() || change->namespace_ == "*")
    return std::unexpected(failure(400, "each change needs a JobID and one namespace"));
  const auto* const kind = std::ranges::find(change_kinds, change->action, &ChangeKind::action);
  if (kind == change_kinds.end())
    return std::unexpected(
        failure(400, "Action: expected stop, start, rerun, revert, scale, promote, fail or stop-allocations"));
  if (!kind->required.empty() && member(item.get_object(), kind->required) == nullptr)
    return std::unexpected(failure(400, fmt::format("the action \"{}\" needs {}", kind->action, kind->required)));
  if (!call.may("read-job", change->namespace_) || !call.may(kind->needs, change->namespace_))
    return std::unexpected(denied_without(fmt::format("read-job and {}", kind->needs.name()), change->namespace_));
  if (kind->action == "rerun" && !call.may("deregister-job", change->namespace_))
    return std::unexpected(denied_without("deregister-job", change->namespace_));
  return change;
}

std::expected<AppliedChange, std::string> apply_change(const Call& call, Forecast& forecast, const model::Job& job,
                                                       const JobChange& change) {
  return std::ranges::find(change_kinds, change.action, &ChangeKind::action)->apply({call, forecast, job, change});
}

}  // namespace core::api
