// Requests are served in two steps. admit() runs on the event loop, at a cost independent of the body and the state
// size: it finds the route, decides which agent must respond, and authorizes the caller. Then the route's handler runs:
//
//     auto admitted = admit(view, request, now, asked);
//     if (!admitted) ...;                  // admitted.error() is the outcome
//     else if (!admitted->is_computed) ... // serve(), at once
//     else ...;                            // a Computation, as a Compute effect
#pragma once

#include <deque>
#include <expected>
#include <memory>
#include <optional>
#include <string>

#include "core/api/api.hpp"
#include "core/api/query.hpp"
#include "core/base/budget.hpp"
#include "core/world/process.hpp"

namespace core::api {

struct Route;

/// An authorized request that this agent will serve.
struct Admitted {
  const Route* route = nullptr;
  Query query;
  std::string id;
  Identity identity;
  std::uint64_t min_index = 0;
  Duration wait{};
  /// True if the handler can be expensive, and so must run off the event loop.
  bool is_computed = false;
  /// True for a computed read that may first be tried on the event loop, with the quick budget (limits.hpp).
  bool is_quick = false;
  /// True for a computed write that is small enough to be brief work (world::Compute::is_brief).
  bool is_brief = false;
};

std::expected<Admitted, Outcome> admit(const View& view, const Request& request, Now now, Instant first_asked);

/// Returns a key shared by blocking queries that get the same response: they differ only in `index` and `wait`, and
/// their callers have the same policies. Returns an empty string for other requests.
std::string answer_key(const Request& request, const Admitted& admitted);

/// The timing of a request.
struct Occasion {
  Now now;
  Instant first_asked;
  bool timed_out = false;
};

/// Runs the handler and checks its write against the row size limits. If the budget runs out, the outcome is an error
/// that names the limit. For `shared_answer`, see Call.
Outcome serve(const View& view, const Request& request, const Admitted& admitted, Occasion occasion, Rng& rng,
              base::Budget& budget, std::optional<Answer>* shared_answer = nullptr);

/// Runs serve() on any thread against an immutable copy of the view, for one request or for several with the same
/// answer_key(). Each request gets its own outcome, but the response is built once.
class Computation final : public world::Work {
 public:
  /// `limit` is the maximum cost of each request.
  Computation(const View& view, Request request, Admitted admitted, Occasion occasion, Rng rng, base::Cost limit);
  /// Adds a request. Call before run().
  void add(Request request, Admitted admitted, Occasion occasion);

  void run() override;
  std::uint64_t steps() const override;
  /// Stops run() early, which invalidates the outcomes.
  void cancel();

  // Call these after run(). `which` counts the requests in the order they were added.
  const base::Budget& budget(std::size_t which) const { return served_[which].budget; }
  /// Returns nullopt if the request was skipped because earlier ones cost too much. The first is always served.
  std::optional<Outcome> take_outcome(std::size_t which) { return std::move(served_[which].outcome); }
  Request take_request(std::size_t which) { return std::move(served_[which].request); }

 private:
  struct Served {
    Served(Request asked, Admitted checked, Occasion when, base::Cost limit)
        : request(std::move(asked)), admitted(std::move(checked)), occasion(when), budget(limit) {}
    Request request;
    Admitted admitted;
    Occasion occasion;
    base::Budget budget;
    std::optional<Outcome> outcome;
  };

  std::unique_ptr<const View> view_;
  Rng rng_;
  std::deque<Served> served_;
};

}  // namespace core::api
