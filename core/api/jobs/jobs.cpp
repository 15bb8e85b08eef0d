// Routes that read jobs and their related objects.
#include <algorithm>
#include <utility>

#include "core/api/allocs/alloc_health.hpp"
#include "core/api/jobs/payload.hpp"
#include "core/api/read_ahead.hpp"
#include "core/api/routes.hpp"
#include "core/api/shapes.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace watch = state::watch;
using state::Table;

Answer job_not_found() { return failure(404, "job not found"); }

// The rows of earlier jobs with the same ID are hidden while there is a job, so registering or purging it changes a
// list.
std::uint64_t index_for_job(const Call& call, Table table) {
  const std::uint64_t index = call.state().table_index(table);
  if (index == 0) return 0;
  const auto job = call.state().job(call.namespace_(), call.id);
  return std::max(index, job != nullptr ? job->create_index : call.state().table_index(Table::jobs));
}

std::vector<state::Ref<model::Deployment>> deployments_of(const Call& call) {
  // Deployments of earlier jobs with the same ID are included only with `all`.
  const auto job = call.state().job(call.namespace_(), call.id);
  const bool all = call.query.flag("all");
  std::vector<state::Ref<model::Deployment>> out;
  call.state().deployments_of_job(call.namespace_(), call.id, [&](const auto& deployment) {
    if (all || job == nullptr || deployment->job_create_index == job->create_index) out.push_back(deployment);
    return true;
  });
  return out;
}

Outcome list_jobs(Call& call, std::optional<std::string_view> pool) {
  auto page = Page::of(call, Page::Order::by_key, Page::From::the_query);
  if (!page) return page.error();
  const state::State& state = call.state();
  const std::string namespace_ = call.namespace_();
  const std::uint64_t index = std::max(state.table_index(Table::jobs), state.table_index(Table::job_summaries));
  const describe::JsonShape& shown = job_stub_shape(call.query.flag("meta"));
  auto jobs = namespace_ == "*" ? everything(Table::jobs) : prefix(watch::jobs_of(namespace_));
  return read(call, index, {std::move(jobs), everything(Table::job_summaries)}, [&] {
    const bool is_filtered = call.query.has("filter");
    const bool of_all = namespace_ == "*";
    std::string seen;  // the last namespace checked; jobs are ordered by namespace
    const describe::JsonShape* filtered = &shown;
    const std::string from = of_all ? page->first_key() : state::job_key(namespace_, page->first_id());
    const auto scan = [&](const auto& offer) { state.scan_jobs(namespace_, call.query.get("prefix"), offer, from); };
    page->expect(state.job_count());
    read_ahead<model::Job>(scan, [&](const model::Job& job, state::Ref<model::Job> owner) {
      if (pool && model::pool_named(job.node_pool) != *pool) return spend_on_row(call.budget);
      // Repeated filters can reveal a field one character at a time, so a caller without read-job may filter only on
      // the fields of the list stub.
      if (is_filtered && seen != job.namespace_) {
        seen = job.namespace_;
        filtered = call.may("read-job", seen) ? &job_shape() : &job_stub_shape(true);
      }
      return page->add(job, {of_all ? job.namespace_ : std::string_view{}, job.id}, job.create_index,
                       {shown, *filtered}, std::move(owner));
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
  return read(call, index, {watch::job(call.namespace_(), call.id)}, [&] {
    return job != nullptr ? row_answer(call, {&job_shape(), with_plain_payload(job).get()}) : job_not_found();
  });
}

Outcome job_allocations(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const state::State& state = call.state();
  const auto job = state.job(call.namespace_(), call.id);
  const bool all = call.query.flag("all");
  const AllocHealth health(call);
  const std::uint64_t index = health.index(index_for_job(call, Table::allocs));
  auto watched =
      health.watched({watch::job_allocs(call.namespace_(), call.id), watch::job(call.namespace_(), call.id)});
  return read_from_zero(call, index, std::move(watched), [&] {
    state.allocs_of_job(call.namespace_(), call.id, [&](const auto& alloc) {
      const bool of_this_job = job == nullptr || alloc->job == nullptr || alloc->job->create_index == job->create_index;
      if (!all && !of_this_job) return true;
      return page->add(*alloc, alloc->id, alloc->create_index, {health.stub(), health.whole()});
    });
    return page->answer(call);
  });
}

Outcome job_evaluations(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const state::State& state = call.state();
  return read_from_zero(call, state.table_index(Table::evals), {watch::job_evals(call.namespace_(), call.id)}, [&] {
    state.evals_of_job(call.namespace_(), call.id, [&](const auto& eval) {
      return page->add(*eval, eval->id, eval->create_index, {eval_shape(), eval_shape()});
    });
    return page->answer(call);
  });
}

Outcome job_deployments(Call& call) {
  return read(call, index_for_job(call, Table::deployments),
              {everything(Table::deployments), watch::job(call.namespace_(), call.id)}, [&] {
                JsonList out(call);
                for (const auto& deployment : deployments_of(call)) out.add({&deployment_shape(), deployment.get()});
                return out.answer();
              });
}

Outcome job_latest_deployment(Call& call) {
  return read(call, index_for_job(call, Table::deployments),
              {everything(Table::deployments), watch::job(call.namespace_(), call.id)}, [&] {
                const auto all = deployments_of(call);
                const auto latest = std::max_element(all.begin(), all.end(), [](const auto& a, const auto& b) {
                  return a->create_index < b->create_index;
                });
                return latest == all.end() ? json_answer(call, nullptr)
                                           : row_answer(call, {&deployment_shape(), latest->get()});
              });
}

Outcome job_summary(Call& call) {
  const auto summary = call.state().job_summary(call.namespace_(), call.id);
  const std::uint64_t index =
      summary != nullptr ? summary->modify_index : call.state().table_index(Table::job_summaries);
  return read(call, index, {watch::job_summary(call.namespace_(), call.id)}, [&] {
    return summary != nullptr ? row_answer(call, {&summary_shape(), summary.get()}) : job_not_found();
  });
}

}  // namespace core::api
