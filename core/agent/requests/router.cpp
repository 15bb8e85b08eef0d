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
  // The request has waited in vain for a leader, who may know a token that this server lacks.
  const auto* const refusal = admitted ? nullptr : base::get_if<api::Answer>(&admitted.error());
  if (refusal != nullptr && refusal->status == 403 && server_ && !server_.leader_address() &&
      !held_.can_hold(turn.now, request))
    return held_.until_caught_up(turn, std::move(request));
  base::Budget budget(api::request_budget);
  api::Outcome outcome =
      admitted ? api::serve(*view, request.request, *admitted, {turn.now, request.asked, timed_out}, rng_, budget)
               : std::move(admitted.error());
  turn.steps += budget.spent().steps;
  if (server_ && !request.request.body_follows) rates_.count(*view, request.request, outcome);
  turn.carry_out(request, std::move(outcome));
}

// Until a server has caught up, its state is empty or as old as its last snapshot, so a rejection could be wrong.
bool Router::is_premature_refusal(const api::Outcome& outcome) const {
  const auto* const refusal = base::get_if<api::Answer>(&outcome);
  return refusal != nullptr && refusal->status == 403 && config_.acl.enabled && server_ && !server_->has_caught_up();
}

void Router::compute(Turn& turn, ApiRequest& request, api::Admitted admitted, const api::View& view) {
  if (!request.is_large) {
    const api::Occasion occasion{turn.now, request.asked, request.timed_out};
    if (auto outcome = quick_reads_.serve(view, request.request, admitted, occasion, turn.steps)) {
      Computations::Done done{std::move(request), std::move(outcome)};
      return carry_out(turn, done);
    }
  }
  const Computations::Lane lane = Computations::lane_of(request);
  if (std::string key = api::answer_key(request.request, admitted); !key.empty()) {
    // work() starts the group after all queries woken by this event have joined it.
    if (!watchers_.is_full()) return watchers_.add(std::move(key), std::move(request));
  } else if (computations_.has_place(lane)) {
    std::vector<Computations::Admitted> alone;
    alone.push_back({std::move(request), std::move(admitted)});
    return start(turn, lane, "", std::move(alone), view);
  } else if (computations_.enqueue(request)) {
    return;
  }
  replies_.fail(turn, request.caller, 429, "too many queued requests");
}

// A computation cannot time out or be cancelled. Its budget limits the work, and it keeps its slot until it finishes.
void Router::start(Turn& turn, Computations::Lane lane, std::string group, std::vector<Computations::Admitted> requests,
                   const api::View& view) {
  const parts::Ticket ticket =
      calls_.open<world::Computed>(turn.now.instant, parts::Wait::without_limit("an API handler"),
                                   [this](Turn& later, const world::Computed& done) { computed(later, done.token); });
  turn.out.emplace_back(
      computations_.start({ticket.value}, lane, std::move(group), std::move(requests), view, turn.now, rng_.fork()));
}

// Starts computing a group of blocking queries. Each request goes through api::admit again, because its token may have
// lost permissions or this server may have lost leadership.
void Router::start_group(Turn& turn, Computations::Lane lane, const std::string& key) {
  const auto view = turn.view();
  std::vector<Computations::Admitted> together;
  std::vector<ApiRequest> others;
  for (ApiRequest& request : watchers_.take_members(key)) {
    if (auto admitted = api::admit(*view, request.request, turn.now, request.asked))
      together.push_back({std::move(request), std::move(*admitted)});
    else
      others.push_back(std::move(request));
  }
  if (together.empty())
    watchers_.done(key, turn.now.instant, 0);
  else
    start(turn, lane, key, std::move(together), *view);
  for (ApiRequest& request : others) route_again(turn, std::move(request));
}

void Router::route_again(Turn& turn, ApiRequest request) {
  const bool timed_out = request.timed_out;
  route(turn, std::move(request), timed_out);
}

void Router::computed(Turn& turn, world::ComputeToken token) {
  Computations::Finished finished = computations_.finish(token, server_ ? server_->state().index() : 0);
  if (!finished.group.empty()) watchers_.done(finished.group, turn.now.instant, finished.answer_steps);
  for (Computations::Done& done : finished.requests) carry_out(turn, done);
}

void Router::carry_out(Turn& turn, Computations::Done& done) {
  ApiRequest& request = done.request;
  // If this server lost leadership during the computation, route the request again. This is safe because nothing has
  // been written yet.
  if (done.outcome && base::holds_alternative<api::Write>(*done.outcome) && !server_->is_established())
    done.outcome.reset();
  if (!done.outcome) return route_again(turn, std::move(request));
  if (server_) rates_.count(*turn.view(), request.request, *done.outcome);
  // A blocking query that has to wait returns to the small budget, because waiting is cheap.
  if (base::holds_alternative<api::Wait>(*done.outcome)) request.is_large = false;
  turn.carry_out(request, std::move(*done.outcome));
}

bool Router::work(Turn& turn) {
  while (auto group = watchers_.take_ready()) computations_.enqueue(std::move(*group));
  auto next = computations_.take_next();
  if (!next) return false;
  if (next->group.empty())
    route_again(turn, std::move(next->request));
  else
    start_group(turn, next->lane, next->group);
  return true;
}

void Router::on(Turn&, const RowsChanged& changed) { computations_.touched(changed.rows); }

void Router::on(Turn&, const CallersLeft& left) {
  computations_.cancel(left);
  watchers_.cancel(left);
}

void Router::add_metrics(Now, std::vector<base::Metric>& out) const {
  if (server_) rates_.add_metrics(out);
  computations_.add_metrics(watchers_.size(), out);
}

}  // namespace core::agent
