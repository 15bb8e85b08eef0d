// Allocations: read and stopped.
#include <fmt/format.h>

#include "core/api/allocs/alloc_health.hpp"
#include "core/api/creation_order.hpp"
#include "core/api/jobs/payload.hpp"
#include "core/api/read_ahead.hpp"
#include "core/api/routes.hpp"
#include "core/api/status_order.hpp"
#include "core/server/leader/gates/gate_status.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace watch = state::watch;
using state::Table;

Answer alloc_not_found() { return failure(404, "alloc not found"); }

}  // namespace

Outcome allocations_list(Call& call) {
  auto page = Page::of(call, Page::Order::by_creation, Page::From::the_query);
  if (!page) return page.error();
  const auto task_states = call.query.boolean("task_states", true);
  if (!task_states)
    return failure(400,
                   fmt::format("Failed to parse value of \"task_states\" (\"{}\") as a bool", task_states.error()));
  const bool resources = call.query.flag("resources");
  const std::string wanted = id_prefix(call);
  const AllocHealth health(call);
  const std::uint64_t newest = health.index(call.state().table_index(Table::allocs));
  return read_from_zero(call, newest, health.watched({prefix(watch::alloc(wanted))}), [&] {
    const Page::Shapes shapes{health.stub(resources, *task_states), health.whole()};
    if (offer_allocs_by_status(call, *page, shapes)) return page->answer(call);
    if (wants_page_by_creation(call)) {
      const auto offer = [&](const state::State& state, std::string_view namespace_, std::string_view job_id) {
        std::int64_t rows = 0;
        state.allocs_of_job(namespace_, job_id, [&](const state::Ref<model::Allocation>& alloc) {
          ++rows;
          return page->add(*alloc, alloc->id, alloc->create_index, shapes, alloc);
        });
        return rows;
      };
      offer_jobs_by_creation(call, call.state().shortlists().allocs_by_creation(), *page, offer);
      return page->answer(call);
    }
    if (wanted.empty()) page->expect(call.state().alloc_count());
    const auto wants = [&](const std::string& id, std::uint64_t index) { return page->wants(id, index); };
    const auto scan = [&](const auto& offer) { call.state().scan_allocs(wanted, wants, offer); };
    read_ahead<model::Allocation>(scan, [&](const model::Allocation& alloc, state::Ref<model::Allocation> owner) {
      return page->add(alloc, alloc.id, alloc.create_index, shapes, std::move(owner));
    });
    return page->answer(call);
  });
}

Outcome allocation_read(Call& call) {
  if (call.id.find('/') != std::string::npos) return failure(404, "resource not found");
  const auto alloc = call.state().alloc(call.id);
  if (alloc == nullptr)
    if (auto bad = bad_uuid("alloc", call.id)) return *bad;
  const std::uint64_t index = alloc != nullptr ? alloc->modify_index : call.state().table_index(Table::allocs);
  const AllocHealth health(call);
  return read(call, health.index(index), health.watched({watch::alloc(call.id)}), [&]() -> Answer {
    if (alloc == nullptr) return alloc_not_found();
    auto job = with_plain_payload(alloc->job);
    if (job == alloc->job) return row_answer(call, {&health.whole(), alloc.get()});
    model::Allocation plain = *alloc;
    plain.job = std::move(job);
    return row_answer(call, {&health.whole(), &plain});
  });
}

Outcome allocation_stop(Call& call) {
  const auto alloc = call.state().alloc(call.id);
  if (alloc == nullptr) {
    if (auto bad = bad_uuid("alloc", call.id)) return *bad;
    return alloc_not_found();
  }
  auto job = call.state().job(alloc->namespace_, alloc->job_id);
  if (job == nullptr) job = alloc->job;
  if (job == nullptr) return failure(404, "job not found");
  const model::Evaluation eval = new_eval(call, *job, model::EvalTrigger::alloc_stop);
  model::DesiredTransition transition;
  transition.migrate = true;
  if (call.query.flag("no_shutdown_delay")) transition.no_shutdown_delay = true;
  if (call.query.flag("reschedule")) transition.reschedule = true;
  state::UpdateDesiredTransition command{{{alloc->id, transition}}, {eval}, call.now.wall};
  // The evaluation would place a finished sysbatch job on the nodes that have joined since.
  command.waits_for_slot = job->is_sysbatch() && call.view.knows_admissions() && server::has_limit(call.state(), *job);
  const bool pretty = call.query.pretty();
  return Write{std::move(command),
               [eval_id = eval.id, pretty](std::uint64_t index, const state::Applied& applied, const state::State&) {
                 if (!applied.error.empty()) return failure(500, applied.error);
                 return written({{"EvalID", eval_id}}, index, pretty);
               }};
}

}  // namespace core::api
