// Queues API requests and runs their handlers off the event loop (api::Computation).
//
// Each kind of request has its own lane, which is a queue with a limited number of slots for running requests. So
// writes never queue behind reads, and watchers use at most one thread. A request first runs with a small budget in the
// pool for short work. If it exceeds the budget, it runs again in the pool for large requests, which runs one request
// at a time. This bounds memory and keeps expensive requests from delaying ordinary ones. Each queue serves ACL tokens
// in round-robin order, so a busy caller delays only its own requests.
//
// Invariant: once take_next() has returned nullopt, a lane has queued requests only if all its slots are in use.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/agent/requests/watchers.hpp"
#include "core/agent/turn.hpp"
#include "core/api/admission.hpp"
#include "core/base/metric.hpp"

namespace core::agent {

class Computations {
 public:
  /// Lanes are served in this order.
  enum class Lane : std::uint8_t { writes, reads, watchers, large };
  static constexpr std::size_t max_waiting_small = 20'000;
  static constexpr std::size_t max_waiting_large = 1'000;

  static Lane lane_of(const ApiRequest& request);
  bool has_place(Lane lane) const;

  struct Admitted {
    ApiRequest request;
    api::Admitted admitted;
  };
  /// Starts one request or a `group` of watchers. The lane must have a free slot.
  world::Compute start(world::ComputeToken token, Lane lane, std::string group, std::vector<Admitted> requests,
                       const api::View& view, Now now, Rng rng);
  /// Returns false and leaves the request unchanged if the queue is full.
  bool enqueue(ApiRequest& request);
  /// Queues a group of watchers. There is no size check here, because the Watchers class limits the number of groups.
  void enqueue(Watchers::Ready group);

  struct Next {
    Lane lane;
    std::string group;   // the watcher group to start in the lane
    ApiRequest request;  // the request to route again, if there is no group
  };
  /// Dequeues the next item whose lane has a free slot.
  std::optional<Next> take_next();

  struct Done {
    ApiRequest request;
    /// Unset if the request must be routed again: it needs the large budget, its watched rows have changed, or it did
    /// not fit in its group's computation.
    std::optional<api::Outcome> outcome;
  };
  struct Finished {
    std::string group;
    std::uint64_t answer_steps = 0;  // budget steps used; 0 if no caller gets a response
    std::vector<Done> requests;      // excludes disconnected callers
  };
  /// Frees the computation's slot and returns its results. `state_index` is the current index of the state store.
  Finished finish(world::ComputeToken token, std::uint64_t state_index);

  /// Records the rows that a command changed, so that blocking queries being computed at the time do not miss the
  /// change.
  void touched(const std::vector<state::Touched>& rows);
  void cancel(const CallersLeft& left);

  /// `watchers` is the number of requests waiting in groups.
  void add_metrics(std::size_t watchers, std::vector<base::Metric>& out) const;

 private:
  struct Running {
    Lane lane;
    std::string group;
    std::vector<std::optional<ApiRequest>>
        requests{};  // nullopt if the caller disconnected; each `request` field is moved into `work`
    std::shared_ptr<api::Computation> work{};
    std::uint64_t state_index = 0;
    std::optional<std::vector<state::Touched>> touched{};  // rows changed since the start, if tracked
  };
  struct Queue {
    std::size_t running = 0;
    std::size_t requests = 0;  // queued requests that are not in a group
    std::map<std::string, std::deque<Next>> by_token;
    std::string served_last;
  };

  static bool has_missed(const Running& running, const api::Wait& wait, std::uint64_t state_index);
  Queue& queue_of(Lane lane) { return queues_[static_cast<std::size_t>(lane)]; }

  std::array<Queue, 4> queues_;
  std::map<world::ComputeToken, Running> running_;
  std::uint64_t large_ = 0;
  std::uint64_t over_budget_ = 0;
};

}  // namespace core::agent
