// API requests whose handlers run off the event loop (api::Computation), and those that wait for a turn to.
//
// A request is tried with the small budget first, in a pool where each turn is short. One that needs more is computed
// again in the pool for large requests, one at a time, so that memory is bounded and ordinary requests never wait for
// expensive ones. Callers take turns by their token: one who sends many waits behind his own.
//
// Invariant: requests wait for a pool only while all its places are taken, or until take_next() is called.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/agent/turn.hpp"
#include "core/api/admission.hpp"
#include "core/base/metric.hpp"

namespace core::agent {

class Computations {
 public:
  static constexpr std::size_t small_places = 16;
  static constexpr std::size_t max_waiting_small = 20'000;  // all blocking queries may wake at once
  static constexpr std::size_t max_waiting_large = 1'000;

  bool has_place(const ApiRequest& request) const;
  /// Only if it has a place.
  world::Compute start(world::ComputeToken token, ApiRequest request, api::Admitted admitted, const api::View& view,
                       Now now, Rng rng);
  /// False if too many wait: then the request is left as it is.
  bool enqueue(ApiRequest& request);
  /// The next request for which there is a place now. It is to be routed again.
  std::optional<ApiRequest> take_next();

  struct Done {
    ApiRequest request;
    /// Nothing: route it again. It needs the large budget, or what it is to wait for has changed meanwhile.
    std::optional<api::Outcome> outcome;
  };
  /// Nothing if its caller has left. `state_index` is that of the state as it is now.
  std::optional<Done> finish(world::ComputeToken token, std::uint64_t state_index);

  /// Rows that a command has changed. A blocking query that is being computed must not miss them.
  void touched(const std::vector<state::Touched>& rows);
  void cancel(const CallersLeft& left);

  void add_metrics(std::vector<base::Metric>& out) const;

 private:
  struct Running {
    ApiRequest request;  // its `request` is with the work
    std::shared_ptr<api::Computation> work;
    std::uint64_t state_index = 0;
    std::optional<std::vector<state::Touched>> touched;  // since; nothing: not noted
    bool cancelled = false;
  };
  struct Lane {
    std::size_t running = 0;
    std::size_t waiting = 0;
    std::map<std::string, std::deque<ApiRequest>> by_token;
    std::string served_last;
  };

  static bool has_missed(const Running& running, const api::Wait& wait, std::uint64_t state_index);
  bool has_place(bool large) const { return lanes_[large ? 1 : 0].running < (large ? 1 : small_places); }
  Lane& lane_of(const ApiRequest& request) { return lanes_[request.is_large ? 1 : 0]; }

  std::array<Lane, 2> lanes_;
  std::map<world::ComputeToken, Running> running_;
  std::uint64_t large_ = 0;
  std::uint64_t over_budget_ = 0;
};

}  // namespace core::agent
