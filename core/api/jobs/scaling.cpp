// Routes that scale task groups and read scaling policies.
#include "core/api/jobs/scaling.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <boost/describe/class.hpp>

#include "core/api/jobs/job_intake.hpp"
#include "core/api/jobs/job_source.hpp"
#include "core/api/jobs/spec.hpp"
#include "core/api/routes.hpp"
#include "core/api/shape_builder.hpp"
#include "core/describe/hash.hpp"
#include "core/describe/json.hpp"
#include "core/jobspec/support.hpp"
#include "core/server/requests/row_limits.hpp"
#include "core/state/shortlists.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
namespace watch = state::watch;
using state::Table;

/// Returns a stable ID for the group's scaling policy, derived from the policy's target. Policies are stored inside
/// their jobs, not in their own table.
std::string policy_id(const model::Job& job, const model::TaskGroup& group) {
  describe::Hasher hasher;
  for (const std::string_view part : {std::string_view(job.namespace_), std::string_view(job.id),
                                      std::string_view(group.name), std::string_view(group.scaling->type)})
    hasher.add(part);
  hasher.add(job.create_index);
  return Rng(hasher.value()).uuid();
}

struct PolicyStub {
  std::string id;
  bool enabled = false;
  std::string type;
  std::map<std::string, std::string> target;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(PolicyStub, (), (id, enabled, type, target, create_index, modify_index))

PolicyStub policy_stub(const model::Job& job, const model::TaskGroup& group) {
  PolicyStub out{.id = policy_id(job, group),
                 .enabled = group.scaling->enabled && !job.stop,  // autoscalers must skip stopped jobs
                 .type = group.scaling->type,
                 .create_index = job.create_index,
                 .modify_index = job.job_modify_index};
  out.target.emplace("Namespace", job.namespace_);
  out.target.emplace("Job", job.id);
  out.target.emplace("Group", group.name);
  return out;
}

json::object policy_json(const model::Job& job, const model::TaskGroup& group) {
  json::object out = describe::to_json(policy_stub(job, group)).as_object();
  out["Policy"] = group.scaling->policy;
  out["Min"] = group.scaling->min.value_or(0);
  out["Max"] = group.scaling->max;
  return out;
}

/// Calls visit(job, group) for each group that has a policy.
template <class Visit>
void for_each_policy(const Call& call, const std::string& namespace_, Visit visit) {
  const state::State& state = call.state();
  const std::string prefix = namespace_ == "*" ? "" : state::job_key(namespace_, "");
  state.shortlists().scaled_jobs().for_each_from(prefix, [&](const std::string& key, bool /*listed*/) {
    if (!key.starts_with(prefix) || !spend_on_row(call.budget)) return false;
    const state::Ref<model::Job> job = state.row<state::Jobs>(key);
    for (const model::TaskGroup& group : job->task_groups)
      if (group.scaling) visit(job, group);
    return true;
  });
}

json::object event_json(const model::ScalingEvent& event) {
  return {{"Time", event.time.unix_ns},
          {"Count", event.count ? json::value(*event.count) : json::value(nullptr)},
          {"PreviousCount", event.previous_count},
          {"Message", event.message},
          {"Error", event.error},
          {"Meta", event.meta},
          {"EvalID", event.eval_id.empty() ? json::value(nullptr) : json::value(event.eval_id)},
          {"CreateIndex", event.create_index}};
}

/// Returns the group's scaling events, or null if there are none.
json::value scaling_events_of(const model::JobScalingEvents* events, const std::string& group) {
  json::array out;
  if (events != nullptr)
    for (const model::ScalingEvent& event : events->events)
      if (event.task_group == group) out.push_back(event_json(event));
  return out.empty() ? json::value(nullptr) : json::value(std::move(out));
}

struct ScalingOrder {
  std::string group;
  std::int64_t job_modify_index = 0;  // the index that the job must have, or 0 to accept any
  model::ScalingEvent event;
};

std::expected<ScalingOrder, Answer> order_in(const Call& call) {
  const auto body = body_object(call.request);
  if (!body) return std::unexpected(body.error());
  ScalingOrder out;
  if (const auto* target = member(*body, "Target"); target != nullptr && target->is_object()) {
    const auto group = text_member(target->get_object(), "Group");
    if (!group) return std::unexpected(group.error());
    const auto job = text_member(target->get_object(), "Job");
    if (!job) return std::unexpected(job.error());
    if (!job->empty() && *job != call.id) return std::unexpected(failure(400, "job ID in payload did not match URL"));
    out.group = *group;
  }
  if (out.group.empty()) return std::unexpected(failure(400, "missing task group name for scaling action"));
  const auto count = number_member(*body, "Count");
  if (!count) return std::unexpected(count.error());
  const auto message = text_member(*body, "Message");
  if (!message) return std::unexpected(message.error());
  const auto error = bool_member(*body, "Error");
  if (!error) return std::unexpected(error.error());
  const auto index = number_member(*body, "JobModifyIndex");
  if (!index) return std::unexpected(index.error());
  out.job_modify_index = *index;
  out.event = {.task_group = out.group, .time = call.now.wall, .message = *message, .error = *error};
  if (const auto* meta = member(*body, "Meta"); meta != nullptr) out.event.meta = *meta;
  if (std::string why = server::refusal_of_event(out.event); !why.empty())
    return std::unexpected(failure(413, std::move(why)));
  if (const auto* given = member(*body, "Count"); given == nullptr || given->is_null()) return out;
  if (*count < 0) return std::unexpected(failure(400, "scaling action count can't be negative"));
  if (*error) return std::unexpected(failure(400, "scaling action should not contain count if error is true"));
  out.event.count = *count;
  return out;
}

/// Returns an error if the group cannot be scaled as ordered.
std::optional<Answer> validate_count(const Call& call, const model::Job& job, const model::TaskGroup& group,
                                     const ScalingOrder& order) {
  if (auto refusal = refusal_of_count(call, job, group, *order.event.count)) return refusal;
  if (order.job_modify_index != 0 && std::cmp_not_equal(order.job_modify_index, job.job_modify_index))
    return failure(400, fmt::format("Enforcing job modify index {}: job exists with conflicting job modify index: {}",
                                    order.job_modify_index, job.job_modify_index));
  return std::nullopt;
}

/// Builds the response to a scale request without a count, which only records a scaling event.
WriteAnswer noted(std::uint64_t job_modify_index, bool pretty) {
  return [=](std::uint64_t index, const state::Applied& applied, const state::State&) {
    if (!applied.error.empty()) return failure(500, applied.error);
    return written({{"EvalID", ""}, {"EvalCreateIndex", 0}, {"JobModifyIndex", job_modify_index}, {"Warnings", ""}},
                   index, pretty);
  };
}

}  // namespace

std::optional<Answer> refusal_of_count(const Call& call, const model::Job& job, const model::TaskGroup& group,
                                       std::int64_t count) {
  if (const std::int64_t maximum = call.view.job_limits().max_count; count > maximum)
    return failure(400, fmt::format("group count must be at most {}", maximum));
  if (job.is_system() && count > 1) return failure(400, "jobs of type \"system\" can only be scaled between 0 and 1");
  std::int64_t total = count - group.count.value_or(0);
  for (const model::TaskGroup& each : job.task_groups) total += each.count.value_or(0);
  if (const std::int64_t maximum = call.view.job_limits().max_count; total > maximum && count > group.count)
    return failure(400, fmt::format("total count was greater than configured job_max_count: {} > {}", total, maximum));
  if (group.scaling && group.scaling->min && count < *group.scaling->min)
    return failure(
        400, fmt::format("group count was less than scaling policy minimum: {} < {}", count, *group.scaling->min));
  if (group.scaling && count > group.scaling->max)
    return failure(
        400, fmt::format("group count was greater than scaling policy maximum: {} > {}", count, group.scaling->max));
  const auto deployment = call.state().latest_deployment(job.namespace_, job.id);
  if (deployment != nullptr && deployment->active() && deployment->job_create_index == job.create_index)
    return failure(400, "job scaling blocked due to active deployment");
  return std::nullopt;
}

bool may_search_scaling_policies(const Call& call) {
  return call.may("read-job", call.namespace_()) || call.may("list-scaling-policies", call.namespace_());
}

std::vector<std::string> find_scaling_policies(const Call& call, const std::string& prefix) {
  const std::string wanted = stored_id(prefix);
  std::vector<std::string> out;
  for_each_policy(call, call.namespace_(), [&](const auto& job, const model::TaskGroup& group) {
    if (!spend_on_row(call.budget)) return;
    if (!call.may("read-job", job->namespace_) && !call.may("list-scaling-policies", job->namespace_)) return;
    if (std::string id = policy_id(*job, group); id.starts_with(wanted)) out.push_back(std::move(id));
  });
  std::ranges::sort(out);
  return out;
}

Outcome job_scale(Call& call) {
  if (auto refused = refused_by_operators(call)) return std::move(*refused);
  auto order = order_in(call);
  if (!order) return order.error();
  const auto stored = call.state().job(call.namespace_(), call.id);
  if (stored == nullptr) return failure(404, fmt::format("job \"{}\" not found", call.id));
  model::Job job = *stored;
  const auto group = std::ranges::find(job.task_groups, order->group, &model::TaskGroup::name);
  if (group == job.task_groups.end())
    return failure(400, fmt::format("task group \"{}\" specified for scaling does not exist in job", order->group));
  order->event.previous_count = group->count.value_or(1);
  std::optional<model::Evaluation> eval;
  if (order->event.count) {
    if (auto no = validate_count(call, job, *group, *order)) return std::move(*no);
    group->count = static_cast<std::int32_t>(*order->event.count);
    job.submit_time = call.now.wall.is_set() ? call.now.wall.unix_ns : 0;
    if (!job.is_periodic() && !job.is_parameterized()) eval = new_eval(call, job, model::EvalTrigger::job_scaling);
    if (eval) order->event.eval_id = eval->id;
  }
  std::vector<std::string> warnings;
  if (std::string warning = jobspec::count_warning(job, *group); !warning.empty())
    warnings.push_back(std::move(warning));
  auto answer = order->event.count ? registered(order->event.eval_id, warnings_text(warnings), call.query.pretty())
                                   : noted(stored->job_modify_index, call.query.pretty());
  // Enforce the index so that a concurrent registration is not overwritten.
  const auto events = call.state().scaling_events(job.namespace_, job.id);
  const std::uint64_t dropped = events != nullptr ? server::events_to_drop(*events, order->event) : 0;
  auto source = order->event.count ? source_of(call.state(), *stored, stored->version) : nullptr;
  return Write{state::RegisterJob{std::move(job), stored->job_modify_index, eval, call.now.wall,
                                  std::move(order->event), std::move(source), dropped},
               std::move(answer), /*again_when_refused=*/true};
}

Outcome job_scale_status(Call& call) {
  const state::State& state = call.state();
  const auto job = state.job(call.namespace_(), call.id);
  const auto events = state.scaling_events(call.namespace_(), call.id);
  const std::uint64_t index =
      std::max({job != nullptr ? job->modify_index : state.table_index(Table::jobs),
                job != nullptr ? state.table_index(Table::allocs) : 0, events != nullptr ? events->modify_index : 0});
  return read(call, index,
              {watch::job(call.namespace_(), call.id), watch::job_allocs(call.namespace_(), call.id),
               watch::scaling_events(call.namespace_(), call.id)},
              [&] {
                if (job == nullptr) return failure(404, "job not found");
                struct Count {
                  std::int64_t placed = 0, running = 0, healthy = 0, unhealthy = 0;
                };
                std::map<std::string, Count> counts;
                state.allocs_of_job(call.namespace_(), call.id, [&](const auto& alloc) {
                  if (alloc->terminal()) return true;
                  Count& count = counts[alloc->task_group];
                  ++count.placed;
                  if (alloc->client_status == model::ClientStatus::running) ++count.running;
                  if (alloc->deployment_status && alloc->deployment_status->healthy)
                    ++(*alloc->deployment_status->healthy ? count.healthy : count.unhealthy);
                  return true;
                });
                json::object groups;
                for (const auto& group : job->task_groups) {
                  const Count& count = counts[group.name];
                  groups[group.name] = json::object{
                      {"Desired", group.count.value_or(1)}, {"Placed", count.placed},
                      {"Running", count.running},           {"Healthy", count.healthy},
                      {"Unhealthy", count.unhealthy},       {"Events", scaling_events_of(events.get(), group.name)}};
                }
                return json_answer(call, json::object{{"JobID", job->id},
                                                      {"Namespace", job->namespace_},
                                                      {"JobCreateIndex", job->create_index},
                                                      {"JobModifyIndex", job->modify_index},
                                                      {"JobStopped", job->stop},
                                                      {"TaskGroups", std::move(groups)}});
              });
}

Outcome scaling_policies(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const std::string job_id = call.query.get("job");
  const std::string type = call.query.get("type");
  const std::string id = id_prefix(call);
  return read(call, call.state().table_index(Table::jobs), {prefix(watch::all(Table::jobs))}, [&] {
    // Page needs the rows sorted by policy ID, which differs from the job order.
    std::map<std::string, PolicyStub> by_id;
    for_each_policy(call, call.namespace_(), [&](const auto& job, const model::TaskGroup& group) {
      if (!call.is_listed(job->namespace_)) return;
      if (!job_id.empty() && job->id != job_id) return;
      if (!type.empty() && group.scaling->type != type) return;
      PolicyStub stub = policy_stub(*job, group);
      if (std::string own = stub.id; own.starts_with(id)) by_id.try_emplace(std::move(own), std::move(stub));
    });
    const describe::JsonShape& shape = made_once<plain_shape<PolicyStub>>();
    for (const auto& [own, stub] : by_id)
      if (!page->add(stub, own, stub.create_index, {shape, shape})) break;
    return page->answer(call);
  });
}

Outcome scaling_policy(Call& call) {
  return read(call, call.state().table_index(Table::jobs), {prefix(watch::all(Table::jobs))}, [&] {
    std::optional<json::object> found;
    for_each_policy(call, "*", [&](const auto& job, const model::TaskGroup& group) {
      if (!found && policy_id(*job, group) == call.id && call.may("read-scaling-policy", job->namespace_))
        found = policy_json(*job, group);
    });
    return found ? json_answer(call, std::move(*found)) : failure(404, "policy not found");
  });
}

}  // namespace core::api
