// Jobs and what belongs to them, read.
#include <algorithm>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/api/jobs/spec.hpp"
#include "core/api/routes.hpp"
#include "core/api/shapes.hpp"
#include "core/describe/json.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
namespace watch = state::watch;
using state::Table;

Answer job_not_found() { return failure(404, "job not found"); }

std::vector<state::Ref<model::Deployment>> deployments_of(const Call& call) {
  // All deployments of the job as it is; of earlier jobs by that name only where asked for.
  const auto job = call.state().job(call.namespace_(), call.id);
  const bool all = call.query.flag("all");
  std::vector<state::Ref<model::Deployment>> out;
  call.state().deployments("", [&](const auto& deployment) {
    if (deployment->namespace_ != call.namespace_() || deployment->job_id != call.id) return true;
    if (all || job == nullptr || deployment->job_create_index == job->create_index) out.push_back(deployment);
    return true;
  });
  return out;
}

Outcome list_jobs(Call& call, std::optional<std::string_view> pool) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const state::State& state = call.state();
  const std::string namespace_ = call.namespace_();
  const std::uint64_t index = std::max(state.table_index(Table::jobs), state.table_index(Table::job_summaries));
  const bool meta = call.query.flag("meta");
  auto jobs = namespace_ == "*" ? everything(Table::jobs) : prefix(watch::jobs_of(namespace_));
  return read(call, index, {std::move(jobs), everything(Table::job_summaries)}, [&] {
    state.jobs(namespace_, call.query.get("prefix"), [&](const auto& job) {
      if (pool && model::pool_named(job->node_pool) != *pool) return true;
      if (!call.is_listed(job->namespace_)) return true;
      const std::string key = namespace_ == "*" ? job->namespace_ + "." + job->id : job->id;
      page->add(
          *job, key, job->create_index,
          [&state, job, meta] { return job_stub(*job, state.job_summary(job->namespace_, job->id).get(), meta); },
          // A filter tells what it looks at, letter by letter. Who may only list jobs filters by what the list shows.
          [&call, &state, job] {
            if (call.may("read-job", job->namespace_)) return job_json(*job);
            return json::value(job_stub(*job, state.job_summary(job->namespace_, job->id).get(), true));
          });
      return true;
    });
    return page->answer(call);
  });
}

}  // namespace

Outcome jobs_list(Call& call) { return list_jobs(call, std::nullopt); }

Outcome node_pool_jobs(Call& call) {
  if (!call.query.get("prefix").empty()) return failure(400, "prefix argument not allowed");
  call.shows = "list-jobs";
  return list_jobs(call, call.id);
}

Outcome job_read(Call& call) {
  const auto job = call.state().job(call.namespace_(), call.id);
  const std::uint64_t index = job != nullptr ? job->modify_index : call.state().table_index(Table::jobs);
  return read(call, index, {watch::job(call.namespace_(), call.id)},
              [&] { return job != nullptr ? json_answer(call, job_json(*job)) : job_not_found(); });
}

Outcome job_allocations(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const state::State& state = call.state();
  const auto job = state.job(call.namespace_(), call.id);
  const bool all = call.query.flag("all");
  return read(call, state.table_index(Table::allocs), {watch::job_allocs(call.namespace_(), call.id)}, [&] {
    state.allocs_of_job(call.namespace_(), call.id, [&](const auto& alloc) {
      const bool of_this_job = job == nullptr || alloc->job == nullptr || alloc->job->create_index == job->create_index;
      if (all || of_this_job)
        page->add(
            *alloc, alloc->id, alloc->create_index, [alloc] { return alloc_stub(*alloc, false, true); },
            [alloc] { return alloc_json(*alloc); });
      return true;
    });
    return page->answer(call);
  });
}

Outcome job_evaluations(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const state::State& state = call.state();
  return read(call, state.table_index(Table::evals), {watch::job_evals(call.namespace_(), call.id)}, [&] {
    state.evals_of_job(call.namespace_(), call.id, [&](const auto& eval) {
      page->add(*eval, eval->id, eval->create_index, [eval] { return eval_json(*eval); });
      return true;
    });
    return page->answer(call);
  });
}

Outcome job_deployments(Call& call) {
  return read(call, call.state().table_index(Table::deployments), {everything(Table::deployments)}, [&] {
    json::array out;
    for (const auto& deployment : deployments_of(call)) out.push_back(describe::to_json(*deployment));
    return json_answer(call, out);
  });
}

Outcome job_latest_deployment(Call& call) {
  return read(call, call.state().table_index(Table::deployments), {everything(Table::deployments)}, [&] {
    const auto all = deployments_of(call);
    const auto latest = std::max_element(
        all.begin(), all.end(), [](const auto& a, const auto& b) { return a->create_index < b->create_index; });
    return json_answer(call, latest == all.end() ? json::value(nullptr) : describe::to_json(**latest));
  });
}

Outcome job_summary(Call& call) {
  const auto summary = call.state().job_summary(call.namespace_(), call.id);
  const std::uint64_t index =
      summary != nullptr ? summary->modify_index : call.state().table_index(Table::job_summaries);
  return read(call, index, {watch::job_summary(call.namespace_(), call.id)}, [&] {
    return summary != nullptr ? json_answer(call, summary_json(summary.get())) : failure(404, "job not found");
  });
}

}  // namespace core::api
