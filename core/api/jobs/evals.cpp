// Routes that read evaluations.
#include <deque>
#include <set>

#include <boost/json/array.hpp>

#include "core/api/allocs/alloc_health.hpp"
#include "core/api/creation_order.hpp"
#include "core/api/read_ahead.hpp"
#include "core/api/routes.hpp"
#include "core/api/shapes.hpp"
#include "core/api/status_order.hpp"
#include "core/state/shortlists.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
namespace watch = state::watch;
using state::Table;

constexpr std::size_t max_related_evals = 100;

// Returns the evaluations reachable through the previous, next and blocked links, up to max_related_evals.
json::array related_evals(const state::State& state, const model::Evaluation& of) {
  json::array out;
  std::set<std::string> seen{of.id};
  std::deque<std::string> open{of.next_eval, of.previous_eval, of.blocked_eval};
  while (!open.empty() && out.size() < max_related_evals) {
    const std::string id = std::move(open.front());
    open.pop_front();
    if (id.empty() || !seen.insert(id).second) continue;
    const auto eval = state.eval(id);
    if (eval == nullptr) continue;
    out.push_back(describe::to_tree({&eval_stub_shape(), eval.get()}));
    for (const auto& next : {eval->next_eval, eval->previous_eval, eval->blocked_eval}) open.push_back(next);
  }
  return out;
}

// Visits the evaluations that match `prefix`, `job` and `status` until `visit` returns false.
void for_each_eval(const Call& call, const state::State::WantsCold& wants,
                   const state::State::Scan<model::Evaluation>& visit) {
  const std::string job = call.query.get("job");
  const std::string status = call.query.get("status");
  const std::string id = id_prefix(call);
  const auto& status_type = describe::type_of<model::EvalStatus>();
  const auto scan = [&](const auto& offer) {
    const auto offer_held = [&](const state::Ref<model::Evaluation>& eval) { return offer(*eval, nullptr); };
    if (!job.empty() && call.namespace_() != "*") return call.state().evals_of_job(call.namespace_(), job, offer_held);
    if (status == "pending" || status == "blocked")
      return state::for_each_prefixed(call.state().shortlists().live_evals(), "", offer_held);
    call.state().scan_evals(id, wants, offer);
  };
  read_ahead<model::Evaluation>(scan, [&](const model::Evaluation& eval, state::Ref<model::Evaluation> owner) {
    const std::string* const name = status.empty() ? &status : describe::enumerator_name(status_type, &eval.status);
    const bool is_wanted = (job.empty() || eval.job_id == job) && name != nullptr && *name == status &&
                           (id.empty() || eval.id.starts_with(id));
    return is_wanted ? visit(eval, std::move(owner)) : spend_on_row(call.budget);
  });
}

std::uint64_t listed_evals(const Call& call) {
  std::uint64_t count = 0;
  for (const auto& [namespace_, rows] : call.state().shortlists().evals_by_namespace())
    count += call.is_listed(namespace_) ? static_cast<std::uint64_t>(rows) : 0;
  return count;
}

bool selects_all_evals(const Call& call) {
  return call.query.get("job").empty() && call.query.get("status").empty() && call.query.get("prefix").empty();
}

}  // namespace

Outcome evaluations_list(Call& call) {
  auto page = Page::of(call, Page::Order::by_creation, Page::From::the_query);
  if (!page) return page.error();
  return read_from_zero(call, call.state().table_index(Table::evals), {prefix(watch::eval(id_prefix(call)))}, [&] {
    const Page::Shapes shapes{eval_shape(), eval_shape()};
    if (selects_all_evals(call) && offer_evals_by_status(call, *page, shapes)) return page->answer(call);
    if (wants_page_by_creation(call) && selects_all_evals(call)) {
      const auto offer = [&](const state::State& state, std::string_view namespace_, std::string_view job_id) {
        std::int64_t rows = 0;
        state.evals_of_job(namespace_, job_id, [&](const state::Ref<model::Evaluation>& eval) {
          ++rows;
          return page->add(*eval, eval->id, eval->create_index, shapes, eval);
        });
        return rows;
      };
      offer_jobs_by_creation(call, call.state().shortlists().evals_by_creation(), *page, offer);
      return page->answer(call);
    }
    if (selects_all_evals(call)) page->expect(listed_evals(call));
    const auto wants = [&](const std::string& id, std::uint64_t index) { return page->wants(id, index); };
    for_each_eval(call, wants, [&](const model::Evaluation& eval, state::Ref<model::Evaluation> owner) {
      return page->add(eval, eval.id, eval.create_index, shapes, std::move(owner));
    });
    return page->answer(call);
  });
}

Outcome evaluations_count(Call& call) {
  auto filter = filter_of(call);
  if (!filter) return filter.error();
  return read_from_zero(call, call.state().table_index(Table::evals), {everything(Table::evals)}, [&] {
    std::uint64_t count = 0;
    std::optional<Answer> wrong;
    const auto count_one = [&](const model::Evaluation& eval, const auto& /*owner*/) {
      if (!call.is_listed(eval.namespace_)) return true;
      const auto said = *filter ? (*filter)->matches({&eval_shape(), &eval}, nullptr, call.budget) : true;
      if (!said) wrong = failure(400, "failed to read result page: " + said.error());
      count += said && *said ? 1 : 0;
      return true;
    };
    if (*filter || !selects_all_evals(call))
      for_each_eval(call, state::every_cold_row, count_one);
    else
      count = listed_evals(call);
    if (wrong) return std::move(*wrong);
    return json_answer(call, json::object{{"Count", count},
                                          {"Index", call.state().table_index(Table::evals)},
                                          {"LastContact", last_contact_ms(call.view)},
                                          {"KnownLeader", knows_leader(call.view)},
                                          {"NextToken", ""}});
  });
}

Outcome evaluation_read(Call& call) {
  const state::State& state = call.state();
  const auto eval = state.eval(call.id);
  if (eval == nullptr)
    if (auto bad = bad_uuid("eval", call.id)) return *bad;
  const std::uint64_t index = eval != nullptr ? eval->modify_index : state.table_index(Table::evals);
  return read(call, index, {watch::eval(call.id)}, [&] {
    if (eval == nullptr) return failure(404, "eval not found");
    if (!call.query.flag("related")) return row_answer(call, {&eval_shape(), eval.get()});
    json::value shown = eval_json(*eval);
    shown.as_object()["RelatedEvals"] = related_evals(state, *eval);
    return json_answer(call, shown);
  });
}

Outcome evaluation_allocations(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const AllocHealth health(call);
  const std::uint64_t index = health.index(call.state().table_index(Table::allocs));
  return read_from_zero(call, index, health.watched({watch::eval_allocs(call.id)}), [&] {
    call.state().allocs_of_eval(call.id, [&](const auto& alloc) {
      return page->add(*alloc, alloc->id, alloc->create_index, {health.stub(), health.whole()});
    });
    return page->answer(call);
  });
}

}  // namespace core::api
