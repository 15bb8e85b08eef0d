#include "core/agent/requests/router.hpp"

#include <utility>

#include "core/agent/requests/forwarder.hpp"
#include "core/api/limits.hpp"

namespace core::agent {

void Router::route(Turn& turn, ApiRequest request, bool timed_out) {
  if (!request.node_id.empty() && (!client_ || client_->status().node_id != request.node_id))
    return turn.carry_out(request, api::ToNode{request.node_id});
  if (is_volume_call(request)) return client_requests_.serve_volume_call(turn, request);
  const auto view = turn.view();
  request.timed_out = timed_out;
  auto admitted = api::admit(*view, request.request, turn.now, request.asked);
  if (admitted && admitted->is_computed) return compute(turn, request, std::move(*admitted), *view);
  if (!admitted && is_premature_refusal(admitted.error())) return held_.until_caught_up(turn, std::move(request));
  base::Budget budget(api::request_budget);
  api::Outcome outcome =
      admitted ? api::serve(*view, request.request, *admitted, {turn.now, request.asked, timed_out}, rng_, budget)
               : std::move(admitted.error());
  turn.steps += budget.spent().steps;
  if (server_ && !request.request.body_follows) rates_.count(*view, request.request, outcome);
  turn.carry_out(request, std::move(outcome));
}

// The state of a server that has not caught up is that of its last snapshot, or empty, so a refusal would be a guess.
bool Router::is_premature_refusal(const api::Outcome& outcome) const {
  const auto* const refusal = std::get_if<api::Answer>(&outcome);
  return refusal != nullptr && refusal->status == 403 && config_.acl.enabled && server_ && !server_->has_caught_up();
}

// No time limit and no cancellation: the budget bounds the work, and its place is taken until it has ended.
void Router::compute(Turn& turn, ApiRequest& request, api::Admitted admitted, const api::View& view) {
  if (!computations_.has_place(request)) {
    if (!computations_.enqueue(request))
      replies_.fail(turn, request.caller, 429, "too many requests wait to be computed");
    return;
  }
  const parts::Ticket ticket =
      calls_.open<world::Computed>(turn.now.instant, parts::Wait::without_limit("an API handler"),
                                   [this](Turn& later, const world::Computed& done) { computed(later, done.token); });
  turn.out.emplace_back(
      computations_.start({ticket.value}, std::move(request), std::move(admitted), view, turn.now, rng_.fork()));
}

void Router::computed(Turn& turn, world::ComputeToken token) {
  auto done = computations_.finish(token, server_ ? server_->state().index() : 0);
  if (!done) return;
  ApiRequest& request = done->request;
  // Nothing was written yet, so whoever leads now can take it.
  if (done->outcome && std::holds_alternative<api::Write>(*done->outcome) && !server_->is_established())
    done->outcome.reset();
  if (!done->outcome) {
    const bool timed_out = request.timed_out;
    return route(turn, std::move(request), timed_out);
  }
  if (server_) rates_.count(*turn.view(), request.request, *done->outcome);
  // A blocking query that has to wait starts small again: waiting costs little.
  if (std::holds_alternative<api::Wait>(*done->outcome)) request.is_large = false;
  turn.carry_out(request, std::move(*done->outcome));
}

bool Router::work(Turn& turn) {
  auto request = computations_.take_next();
  if (!request) return false;
  const bool timed_out = request->timed_out;
  route(turn, std::move(*request), timed_out);
  return true;
}

void Router::on(Turn&, const RowsChanged& changed) { computations_.touched(changed.rows); }

void Router::on(Turn&, const CallersLeft& left) { computations_.cancel(left); }

void Router::add_metrics(Now, std::vector<base::Metric>& out) const {
  if (server_) rates_.add_metrics(out);
  computations_.add_metrics(out);
}

}  // namespace core::agent
