// /v1/jobs/statuses: jobs with their allocations and latest deployment in one answer, for dashboards.
#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/api/routes.hpp"
#include "core/api/shapes.hpp"
#include "core/describe/json.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

struct StatusSelection {
  std::string namespace_;
  std::set<std::pair<std::string, std::string>> jobs;  // namespace and ID; empty: all
  bool children = false;

  bool contains(const model::Job& job) const {
    return (children || job.parent_id.empty()) && (jobs.empty() || jobs.contains({job.namespace_, job.id}));
  }
};

std::expected<StatusSelection, Answer> status_selection(const Call& call) {
  const auto children = call.query.boolean("include_children", false);
  if (!children)
    return std::unexpected(
        failure(400, fmt::format(R"(Failed to parse value of "include_children" ({}) as a bool)", children.error())));
  StatusSelection out{call.namespace_(), {}, *children};
  if (call.request.body.empty()) return out;

  const auto body = body_object(call.request);
  if (!body) return std::unexpected(body.error());
  const auto children_by_body = bool_member(*body, "IncludeChildren");
  if (!children_by_body) return std::unexpected(children_by_body.error());
  out.children = out.children || *children_by_body;
  const json::value* const jobs = member(*body, "Jobs");
  if (jobs == nullptr || !jobs->is_array() || jobs->get_array().empty())
    return std::unexpected(failure(400, "no jobs in request"));
  for (const json::value& job : jobs->get_array()) {
    if (!job.is_object()) return std::unexpected(failure(400, "Jobs: wanted objects with ID and Namespace"));
    const auto id = text_member(job.get_object(), "ID");
    const auto in = text_member(job.get_object(), "Namespace");
    if (!id || !in) return std::unexpected(id ? in.error() : id.error());
    out.jobs.emplace(in->empty() ? "default" : *in, *id);
  }
  if (out.jobs.begin()->first == out.jobs.rbegin()->first)
    out.namespace_ = out.jobs.begin()->first;
  else if (out.namespace_ == "default")
    out.namespace_ = "*";
  return out;
}

json::value alloc_statuses(const state::State& state, const model::Job& job) {
  json::array out;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    const auto health = alloc->deployment_status.value_or(model::AllocDeploymentStatus{});
    const json::value healthy = health.healthy ? json::value(*health.healthy) : json::value();
    out.push_back(json::object{{"ID", alloc->id},
                               {"Group", alloc->task_group},
                               {"ClientStatus", describe::to_json(alloc->client_status)},
                               {"NodeID", alloc->node_id},
                               {"DeploymentStatus", json::object{{"Canary", health.canary}, {"Healthy", healthy}}},
                               {"JobVersion", alloc->job != nullptr ? alloc->job->version : 0},
                               {"FollowupEvalID", alloc->followup_eval_id},
                               {"HasPausedTask", false}});
    return true;
  });
  return out.empty() ? json::value() : json::value(std::move(out));
}

json::value child_statuses(const state::State& state, const model::Job& parent) {
  if (!parent.is_periodic() && !parent.is_parameterized()) return nullptr;
  json::array out;
  state.jobs(parent.namespace_, parent.id, [&](const state::Ref<model::Job>& job) {
    if (job->parent_id == parent.id) out.push_back(describe::to_json(job->status));
    return true;
  });
  return out;
}

json::value latest_deployment_status(const state::State& state, const model::Job& job) {
  const auto latest = state.latest_deployment(job.namespace_, job.id);
  if (latest == nullptr) return nullptr;
  return json::object{{"ID", latest->id},
                      {"IsActive", latest->active()},
                      {"JobVersion", latest->job_version},
                      {"Status", describe::to_json(latest->status)},
                      {"StatusDescription", latest->status_description},
                      {"AllAutoPromote", latest->promotes_itself()},
                      {"RequiresPromotion", latest->requires_promotion()}};
}

json::value job_status_json(const state::State& state, const model::Job& job) {
  std::int64_t count = 0;
  for (const model::TaskGroup& group : job.task_groups) count += group.count.value_or(0);
  return json::object{{"ID", job.id},
                      {"Namespace", job.namespace_},
                      {"Name", job.name},
                      {"Type", describe::to_json(job.type)},
                      {"NodePool", job.node_pool},
                      {"Datacenters", describe::to_json(job.datacenters)},
                      {"Priority", job.priority},
                      {"Version", job.version},
                      {"SubmitTime", job.submit_time},
                      {"ModifyIndex", job.modify_index},
                      {"Allocs", alloc_statuses(state, job)},
                      {"GroupCountSum", count},
                      {"ChildStatuses", child_statuses(state, job)},
                      {"ParentID", job.parent_id},
                      {"LatestDeployment", latest_deployment_status(state, job)},
                      {"Stop", job.stop},
                      {"IsPack", job.meta.contains("pack.name")},
                      {"Status", describe::to_json(job.status)}};
}

}  // namespace

Outcome job_statuses(Call& call) {
  const auto wanted = status_selection(call);
  if (!wanted) return wanted.error();
  if (!call.may("read-job", wanted->namespace_)) return permission_denied();
  auto page = Page::of(call, Page::Order::newest_first);
  if (!page) return page.error();
  const state::State& state = call.state();
  std::uint64_t index = 0;
  std::vector<state::Touched> watched;
  for (const state::Table table : {state::Table::jobs, state::Table::allocs, state::Table::deployments}) {
    index = std::max(index, index_of(call, table));
    watched.push_back(everything(table));
  }
  return read(call, index, std::move(watched), [&] {
    state.jobs(wanted->namespace_, "", [&](const state::Ref<model::Job>& job) {
      if (wanted->contains(*job) && call.may("read-job", job->namespace_))
        page->add(
            *job, job->namespace_ + "." + job->id, job->modify_index,
            [&state, job] { return job_status_json(state, *job); }, [job] { return job_json(*job); });
      return true;
    });
    return page->answer(call);
  });
}

}  // namespace core::api
