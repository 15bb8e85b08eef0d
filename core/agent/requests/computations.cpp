#include "core/agent/requests/computations.hpp"

#include <utility>

#include "core/agent/requests/blocking.hpp"
#include "core/api/limits.hpp"
#include "core/base/check.hpp"

namespace core::agent {
namespace {

constexpr std::size_t max_noted_rows = 1024;

}  // namespace

bool Computations::has_place(const ApiRequest& request) const { return has_place(request.is_large); }

world::Compute Computations::start(world::ComputeToken token, ApiRequest request, api::Admitted admitted,
                                   const api::View& view, Now now, Rng rng) {
  check(has_place(request), "a computation starts only in a free place");
  ++lane_of(request).running;
  const bool is_large = request.is_large;
  const bool may_wait = admitted.min_index > 0;
  auto work = std::make_shared<api::Computation>(view, std::move(request.request), std::move(admitted),
                                                 api::Occasion{now, request.asked, request.timed_out}, rng,
                                                 is_large ? api::request_budget : api::small_budget);
  Running running{.request = std::move(request),
                  .work = work,
                  .state_index = view.state() != nullptr ? view.state()->index() : 0,
                  .touched = std::nullopt};
  if (may_wait) running.touched.emplace();
  running_.emplace(token, std::move(running));
  return {token, is_large ? "large request" : "request", std::move(work),
          is_large ? world::Pool::large_requests : world::Pool::requests};
}

bool Computations::enqueue(ApiRequest& request) {
  Lane& lane = lane_of(request);
  if (lane.waiting >= (request.is_large ? max_waiting_large : max_waiting_small)) return false;
  ++lane.waiting;
  std::string token = api::secret_of(request.request);
  lane.by_token[std::move(token)].push_back(std::move(request));
  return true;
}

std::optional<ApiRequest> Computations::take_next() {
  for (const bool large : {false, true}) {
    Lane& lane = lanes_[large ? 1 : 0];
    if (lane.waiting == 0 || !has_place(large)) continue;
    auto next = lane.by_token.upper_bound(lane.served_last);
    if (next == lane.by_token.end()) next = lane.by_token.begin();
    lane.served_last = next->first;
    ApiRequest request = std::move(next->second.front());
    next->second.pop_front();
    if (next->second.empty()) lane.by_token.erase(next);
    --lane.waiting;
    return request;
  }
  return std::nullopt;
}

bool Computations::has_missed(const Running& running, const api::Wait& wait, std::uint64_t state_index) {
  return running.touched ? reads_any(wait.on, *running.touched) : running.state_index != state_index;
}

std::optional<Computations::Done> Computations::finish(world::ComputeToken token, std::uint64_t state_index) {
  auto found = running_.extract(token);
  if (found.empty()) return std::nullopt;
  Running& running = found.mapped();
  --lane_of(running.request).running;
  if (running.cancelled) return std::nullopt;
  Done done{std::move(running.request), running.work->take_outcome()};
  done.request.request = running.work->take_request();
  if (running.work->budget().is_used_up()) {
    ++(done.request.is_large ? over_budget_ : large_);
    if (!std::exchange(done.request.is_large, true)) done.outcome.reset();
  } else if (const auto* wait = std::get_if<api::Wait>(&*done.outcome);
             wait && has_missed(running, *wait, state_index)) {
    done.outcome.reset();
  }
  return done;
}

void Computations::touched(const std::vector<state::Touched>& rows) {
  for (auto& [token, running] : running_) {
    if (running.touched && running.touched->size() + rows.size() > max_noted_rows) running.touched.reset();
    if (running.touched) running.touched->insert(running.touched->end(), rows.begin(), rows.end());
  }
}

void Computations::cancel(const CallersLeft& left) {
  for (auto& [token, running] : running_) {
    if (!left.includes(running.request.caller)) continue;
    running.cancelled = true;
    running.work->cancel();
  }
  for (Lane& lane : lanes_) {
    for (auto& [token, requests] : lane.by_token)
      lane.waiting -= std::erase_if(requests, [&](const ApiRequest& one) { return left.includes(one.caller); });
    std::erase_if(lane.by_token, [](const auto& entry) { return entry.second.empty(); });
  }
}

void Computations::add_metrics(std::vector<base::Metric>& out) const {
  out.push_back(base::Metric::counter_of("nomad.http.large_requests", large_));
  out.push_back(base::Metric::counter_of("nomad.http.over_budget", over_budget_));
  out.push_back(
      base::Metric::gauge_of("nomad.http.waiting", static_cast<double>(lanes_[0].waiting + lanes_[1].waiting)));
}

}  // namespace core::agent
