// A request in two steps. admit() runs on the event loop, and its work does not depend on the body or on the size of
// the state: it finds the route, says who has to answer, and checks the caller's right. Then the route's handler runs:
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

/// A request that this agent answers, from a caller who may ask.
struct Admitted {
  const Route* route = nullptr;
  Query query;
  std::string id;
  Identity identity;
  std::uint64_t min_index = 0;
  Duration wait{};
  /// A caller can make the handler's work large, so it must not run on the event loop.
  bool is_computed = false;
};

std::expected<Admitted, Outcome> admit(const View& view, const Request& request, Now now, Instant first_asked);

/// The same for blocking queries that get the same answer from the same state: they differ in `index` and `wait` alone,
/// and their callers have the same policies. Empty for any other request.
std::string answer_key(const Request& request, const Admitted& admitted);

/// When a request is served.
struct Occasion {
  Now now;
  Instant first_asked;
  bool timed_out = false;
};

/// Runs the handler, and checks what it wants to write against the limits of rows. If the budget runs out, the outcome
/// is a refusal that names the limit. `shared_answer`: see Call.
Outcome serve(const View& view, const Request& request, const Admitted& admitted, Occasion occasion, Rng& rng,
              base::Budget& budget, std::optional<Answer>* shared_answer = nullptr);

/// serve() on any thread, over a copy of the view that never changes: for one request, or for several with one
/// answer_key(). Of those each gets its own outcome, but the answer is made once.
class Computation final : public world::Work {
 public:
  /// `limit` is for each request.
  Computation(const View& view, Request request, Admitted admitted, Occasion occasion, Rng rng, base::Cost limit);
  /// Before run().
  void add(Request request, Admitted admitted, Occasion occasion);

  void run() override;
  std::uint64_t steps() const override;
  /// Ends run() early. The outcomes then mean nothing.
  void cancel();

  // After run(), by the order in which the requests were given.
  const base::Budget& budget(std::size_t which) const { return served_[which].budget; }
  /// Nothing: it was not served, because those before it have cost too much. The first always is.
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
