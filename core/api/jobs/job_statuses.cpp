// Implements /v1/jobs/statuses, which returns jobs with their allocations and latest deployment in one response.
#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/api/allocs/alloc_health.hpp"
#include "core/api/read_ahead.hpp"
#include "core/api/routes.hpp"
#include "core/api/shape_builder.hpp"
#include "core/api/shapes.hpp"
#include "core/state/shortlists.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

struct StatusSelection {
  std::string namespace_;
  std::set<std::pair<std::string, std::string>> jobs;  // namespace and ID pairs; empty selects all jobs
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
    if (!job.is_object()) return std::unexpected(failure(400, "Jobs: expected objects with ID and Namespace"));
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

const state::State& state_in(const describe::JsonScratch& scratch) {
  return *static_cast<const state::State*>(scratch.context);
}

describe::JsonShape alloc_status_shape() {
  using model::Allocation;
  describe::JsonShape alloc = plain_shape<Allocation>();
  describe::JsonShape whole_health = plain_shape<model::AllocDeploymentStatus>();
  describe::JsonShape health;
  pick_members(health, whole_health, {"Canary", "Healthy"});
  describe::JsonShape out;
  pick_members(out, alloc, {"ID"});
  out.add(describe::renamed(alloc.member("TaskGroup"), "Group"));
  pick_members(out, alloc, {"ClientStatus", "NodeID"});
  out.add(found_member<Allocation>("DeploymentStatus", std::move(health), [](const Allocation& row, auto&) {
    static const model::AllocDeploymentStatus none;
    return row.deployment_status ? &*row.deployment_status : &none;
  }));
  out.add(built_member<Allocation>("JobVersion",
                                   [](const Allocation& row) { return row.job != nullptr ? row.job->version : 0; }));
  pick_members(out, alloc, {"FollowupEvalID"});
  out.add(built_member<Allocation>("HasPausedTask", [](const Allocation&) { return false; }));
  return out;
}

describe::JsonShape deployment_status_shape() {
  using model::Deployment;
  describe::JsonShape deployment = deployment_shape();
  describe::JsonShape out;
  pick_members(out, deployment, {"ID"});
  out.add(built_member<Deployment>("IsActive", [](const Deployment& row) { return row.active(); }));
  pick_members(out, deployment, {"JobVersion", "Status", "StatusDescription"});
  out.add(built_member<Deployment>("AllAutoPromote", [](const Deployment& row) { return row.promotes_itself(); }));
  out.add(
      built_member<Deployment>("RequiresPromotion", [](const Deployment& row) { return row.requires_promotion(); }));
  return out;
}

const void* allocs_for_status(const void* row, describe::JsonScratch& scratch) {
  const auto& job = *static_cast<const model::Job*>(row);
  scratch.items.clear();
  state_in(scratch).allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    scratch.items.push_back(alloc.get());
    return true;
  });
  return scratch.items.empty() ? nullptr : &scratch.items;
}

const void* child_statuses(const void* row, describe::JsonScratch& scratch) {
  const auto& parent = *static_cast<const model::Job*>(row);
  if (!parent.is_periodic() && !parent.is_parameterized()) return nullptr;
  scratch.items.clear();
  static constexpr std::array statuses{model::JobStatus::pending, model::JobStatus::running, model::JobStatus::dead};
  state_in(scratch).scan_jobs(parent.namespace_, parent.id, [&](const model::Job& job, const state::Ref<model::Job>&) {
    if (job.parent_id == parent.id) scratch.items.push_back(std::ranges::find(statuses, job.status));
    return true;
  });
  return &scratch.items;
}

describe::JsonShape make_job_status_shape(bool shows_health) {
  using model::Job;
  describe::JsonShape job = plain_shape<Job>();
  job.member("Datacenters").null_when_empty = false;
  describe::JsonShape out;
  pick_members(out, job,
               {"ID", "Namespace", "Name", "Type", "NodePool", "Datacenters", "Priority", "Version", "SubmitTime",
                "ModifyIndex"});
  out.add(describe::computed(
      "Allocs", describe::pointers_to(shows_health ? with_health(alloc_status_shape()) : alloc_status_shape()),
      allocs_for_status));
  out.add(built_member<Job>("GroupCountSum", [](const Job& row) {
    std::int64_t count = 0;
    for (const model::TaskGroup& group : row.task_groups) count += group.count.value_or(0);
    return count;
  }));
  out.add(describe::computed("ChildStatuses", describe::pointers_to(plain_shape<model::JobStatus>()), child_statuses));
  pick_members(out, job, {"ParentID"});
  out.add(found_member<Job>("LatestDeployment", deployment_status_shape(), [](const Job& row, const auto& scratch) {
    return state_in(scratch).latest_deployment(row.namespace_, row.id).get();  // the state keeps the deployment alive
  }));
  pick_members(out, job, {"Stop"});
  out.add(built_member<Job>("IsPack", [](const Job& row) { return row.meta.contains("pack.name"); }));
  pick_members(out, job, {"Status"});
  return out;
}

/// Scans the jobs from the latest change back, until the page is full.
void scan_newest_jobs(const Call& call, std::string_view namespace_, const Page& page,
                      const state::State::Scan<model::Job>& visit) {
  const state::State& state = call.state();
  bool goes_on = true;
  const auto from = state::change_key(page.first_index());
  state.shortlists().jobs_by_change().for_each_from(from, [&](std::string_view key, bool /*listed*/) {
    if (page.is_full_above(state::index_of_change_key(key))) return false;
    key.remove_prefix(state::change_key_size);
    const std::string_view in = key.substr(0, key.find('\0'));
    if (namespace_ != "*" && namespace_ != in) return call.budget.spend(2);
    const auto visit_first = [&](const model::Job& job, state::Ref<model::Job> owner) {
      goes_on = visit(job, std::move(owner));
      return false;
    };
    state.scan_jobs("*", "", visit_first, key);
    return goes_on;
  });
}

}  // namespace

Outcome job_statuses(Call& call) {
  const auto wanted = status_selection(call);
  if (!wanted) return wanted.error();
  if (!call.may("read-job", wanted->namespace_)) return denied_without("read-job", wanted->namespace_);
  auto page = Page::of(call, Page::Order::newest_first);
  if (!page) return page.error();
  const state::State& state = call.state();
  std::uint64_t index = 0;
  std::vector<state::Touched> watched;
  for (const state::Table table : {state::Table::jobs, state::Table::allocs, state::Table::deployments}) {
    index = std::max(index, index_of(call, table));
    watched.push_back(everything(table));
  }
  const AllocHealth health(call);
  return read(call, health.index(index), health.watched(std::move(watched)), [&] {
    const Page::Shapes shapes{
        health.is_wanted() ? made_once<make_job_status_shape, true>() : made_once<make_job_status_shape, false>(),
        job_shape()};
    std::string seen;  // the last namespace checked
    bool may_read = false;
    const auto add = [&](const model::Job& job, state::Ref<model::Job> owner) {
      if (seen != job.namespace_) {
        seen = job.namespace_;
        may_read = call.may("read-job", seen);
      }
      if (!may_read || !wanted->contains(job)) return spend_on_row(call.budget);
      return page->add(job, {job.namespace_, job.id}, job.modify_index, shapes, std::move(owner));
    };
    page->expect(state.job_count());
    if (page->takes_newest_first() && call.query.has("per_page"))
      scan_newest_jobs(call, wanted->namespace_, *page, add);
    else
      read_ahead<model::Job>([&](const auto& offer) { state.scan_jobs(wanted->namespace_, "", offer); }, add);
    return page->answer(call);
  });
}

}  // namespace core::api
