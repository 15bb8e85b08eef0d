// API requests whose handlers run off the event loop (api::Computation), and those that wait for a turn to.
//
// Each kind of request has its own places, so that writes never wait for a place behind reads, and many watchers keep
// only one thread busy. A request is tried with the small budget first, in a pool where each turn is short. One that
// needs more is computed again in the pool for large requests, one at a time, so that memory is bounded and ordinary
// requests never wait for expensive ones. Callers take turns by their token: one who sends many waits behind his own.
//
// Invariant: requests wait in a lane only while all its places are taken, or until take_next() is called.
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
  /// In the order in which they are served.
  enum class Lane : std::uint8_t { writes, reads, watchers, large };
  static constexpr std::size_t max_waiting_small = 20'000;
  static constexpr std::size_t max_waiting_large = 1'000;

  static Lane lane_of(const ApiRequest& request);
  bool has_place(Lane lane) const;

  struct Admitted {
    ApiRequest request;
    api::Admitted admitted;
  };
  /// One request, or the members of the `group` of watchers. Only if the lane has a place.
  world::Compute start(world::ComputeToken token, Lane lane, std::string group, std::vector<Admitted> requests,
                       const api::View& view, Now now, Rng rng);
  /// False if too many wait: then the request is left as it is.
  bool enqueue(ApiRequest& request);
  /// Watchers bounds their number.
  void enqueue(Watchers::Ready group);

  struct Next {
    Lane lane;
    std::string group;   // of watchers, which is to be started in that lane
    ApiRequest request;  // where there is no group; it is to be routed again
  };
  /// The next for which there is a place now.
  std::optional<Next> take_next();

  struct Done {
    ApiRequest request;
    /// Nothing: route it again. It needs the large budget, what it is to wait for has changed meanwhile, or there was
    /// no room for it in its group's computation.
    std::optional<api::Outcome> outcome;
  };
  struct Finished {
    std::string group;
    std::uint64_t answer_steps = 0;  // what it has cost, if anybody gets an answer
    std::vector<Done> requests;      // without those whose callers have left
  };
  /// `state_index` is that of the state as it is now.
  Finished finish(world::ComputeToken token, std::uint64_t state_index);

  /// Rows that a command has changed. A blocking query that is being computed must not miss them.
  void touched(const std::vector<state::Touched>& rows);
  void cancel(const CallersLeft& left);

  /// `watchers`: how many wait in groups.
  void add_metrics(std::size_t watchers, std::vector<base::Metric>& out) const;

 private:
  struct Running {
    Lane lane;
    std::string group;
    std::vector<std::optional<ApiRequest>>
        requests{};  // their `request` is with the work; nothing: its caller has left
    std::shared_ptr<api::Computation> work{};
    std::uint64_t state_index = 0;
    std::optional<std::vector<state::Touched>> touched{};  // since; nothing: not noted
  };
  struct Queue {
    std::size_t running = 0;
    std::size_t requests = 0;  // that wait outside of groups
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
