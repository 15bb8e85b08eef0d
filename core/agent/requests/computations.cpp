#include "core/agent/requests/computations.hpp"

#include <algorithm>
#include <utility>

#include "core/agent/requests/blocking.hpp"
#include "core/api/limits.hpp"
#include "core/base/check.hpp"

namespace core::agent {
namespace {

constexpr std::size_t max_noted_rows = 1024;
constexpr std::array<std::size_t, 4> places_by_lane{16, 8, 1, 1};

}  // namespace

Computations::Lane Computations::lane_of(const ApiRequest& request) {
  if (request.is_large) return Lane::large;
  return request.request.method == "GET" ? Lane::reads : Lane::writes;
}

bool Computations::has_place(Lane lane) const {
  return queues_[static_cast<std::size_t>(lane)].running < places_by_lane[static_cast<std::size_t>(lane)];
}

world::Compute Computations::start(world::ComputeToken token, Lane lane, std::string group,
                                   std::vector<Admitted> requests, const api::View& view, Now now, Rng rng) {
  check(has_place(lane) && !requests.empty(), "a computation has a free slot and at least one request");
  ++queue_of(lane).running;
  const bool is_large = lane == Lane::large;
  const bool is_brief = !is_large && requests.front().admitted.is_brief;
  Running& running = running_.emplace(token, Running{lane, std::move(group)}).first->second;
  running.state_index = view.state() != nullptr ? view.state()->index() : 0;
  if (requests.front().admitted.min_index > 0) running.touched.emplace();
  for (auto& [request, admitted] : requests) {
    const api::Occasion occasion{now, request.asked, request.timed_out};
    if (running.work != nullptr)
      running.work->add(std::move(request.request), std::move(admitted), occasion);
    else
      running.work = std::make_shared<api::Computation>(view, std::move(request.request), std::move(admitted), occasion,
                                                        rng, is_large ? api::request_budget : api::small_budget);
    running.requests.emplace_back(std::move(request));
  }
  return {token, is_large ? "large request" : "request", running.work,
          is_large ? world::Pool::large_requests : world::Pool::requests, is_brief};
}

bool Computations::enqueue(ApiRequest& request) {
  const Lane lane = lane_of(request);
  Queue& queue = queue_of(lane);
  if (queue.requests >= (request.is_large ? max_waiting_large : max_waiting_small)) return false;
  ++queue.requests;
  std::string token = api::secret_of(request.request);
  queue.by_token[std::move(token)].push_back({lane, "", std::move(request)});
  return true;
}

void Computations::enqueue(Watchers::Ready group) {
  const Lane lane = group.is_large ? Lane::large : group.is_busy ? Lane::watchers : Lane::reads;
  queue_of(lane).by_token[std::move(group.token)].push_back({lane, std::move(group.key), {}});
}

std::optional<Computations::Next> Computations::take_next() {
  for (const Lane lane : {Lane::writes, Lane::reads, Lane::watchers, Lane::large}) {
    Queue& queue = queue_of(lane);
    if (queue.by_token.empty() || !has_place(lane)) continue;
    auto turn = queue.by_token.upper_bound(queue.served_last);
    if (turn == queue.by_token.end()) turn = queue.by_token.begin();
    queue.served_last = turn->first;
    Next next = std::move(turn->second.front());
    turn->second.pop_front();
    if (turn->second.empty()) queue.by_token.erase(turn);
    if (next.group.empty()) --queue.requests;
    return next;
  }
  return std::nullopt;
}

bool Computations::has_missed(const Running& running, const api::Wait& wait, std::uint64_t state_index) {
  return running.touched ? reads_any(wait.on, *running.touched) : running.state_index != state_index;
}

Computations::Finished Computations::finish(world::ComputeToken token, std::uint64_t state_index) {
  auto found = running_.extract(token);
  if (found.empty()) return {};
  Running& running = found.mapped();
  --queue_of(running.lane).running;
  Finished out{std::move(running.group), 0, {}};
  for (std::size_t which = 0; which < running.requests.size(); ++which) {
    if (!running.requests[which]) continue;
    Done& done =
        out.requests.emplace_back(Done{std::move(*running.requests[which]), running.work->take_outcome(which)});
    done.request.request = running.work->take_request(which);
    if (!done.outcome) continue;
    if (running.work->budget(which).is_used_up()) {
      ++(running.lane == Lane::large ? over_budget_ : large_);
      done.request.is_large = true;
      if (running.lane != Lane::large) done.outcome.reset();
    } else if (const auto* wait = base::get_if<api::Wait>(&*done.outcome)) {
      if (has_missed(running, *wait, state_index)) done.outcome.reset();
    } else if (out.answer_steps == 0) {
      out.answer_steps = running.work->steps();
    }
  }
  return out;
}

void Computations::touched(const std::vector<state::Touched>& rows) {
  for (auto& [token, running] : running_) {
    if (running.touched && running.touched->size() + rows.size() > max_noted_rows) running.touched.reset();
    if (running.touched) running.touched->insert(running.touched->end(), rows.begin(), rows.end());
  }
}

void Computations::cancel(const CallersLeft& left) {
  for (auto& [token, running] : running_) {
    for (std::optional<ApiRequest>& request : running.requests)
      if (request && left.includes(request->caller)) request.reset();
    if (std::ranges::none_of(running.requests, [](const auto& one) { return one.has_value(); })) running.work->cancel();
  }
  const auto has_left = [&](const Next& one) { return one.group.empty() && left.includes(one.request.caller); };
  for (Queue& queue : queues_) {
    for (auto& [token, waiting] : queue.by_token) queue.requests -= std::erase_if(waiting, has_left);
    std::erase_if(queue.by_token, [](const auto& entry) { return entry.second.empty(); });
  }
}

void Computations::add_metrics(std::size_t watchers, std::vector<base::Metric>& out) const {
  out.push_back(base::Metric::counter_of("nomad.http.large_requests", large_));
  out.push_back(base::Metric::counter_of("nomad.http.over_budget", over_budget_));
  std::size_t waiting = watchers;
  for (const Queue& queue : queues_) waiting += queue.requests;
  out.push_back(base::Metric::gauge_of("nomad.http.waiting", static_cast<double>(waiting)));
}

}  // namespace core::agent
