// A request in two steps. admit() runs on the event loop, and its work does not depend on the body or on the size of
// the state: it finds the route, says who has to answer, and checks the caller's right. Then the route's handler runs:
//
//     auto admitted = admit(view, request, now, asked);
//     if (!admitted) ...;                  // admitted.error() is the outcome
//     else if (!admitted->is_computed) ... // serve(), at once
//     else ...;                            // a Computation, as a Compute effect
#pragma once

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

/// When a request is served.
struct Occasion {
  Now now;
  Instant first_asked;
  bool timed_out = false;
};

/// Runs the handler, and checks what it wants to write against the limits of rows. If the budget runs out, the outcome
/// is a refusal that names the limit.
Outcome serve(const View& view, const Request& request, const Admitted& admitted, Occasion occasion, Rng& rng,
              base::Budget& budget);

/// serve() on any thread, over a copy of the view that never changes.
class Computation final : public world::Work {
 public:
  Computation(const View& view, Request request, Admitted admitted, Occasion occasion, Rng rng, base::Cost limit);

  void run() override;
  std::uint64_t steps() const override { return budget_.spent().steps; }
  /// Ends run() early. The outcome then means nothing.
  void cancel() { budget_.cancel(); }

  // After run().
  const base::Budget& budget() const { return budget_; }
  Outcome take_outcome() { return std::move(*outcome_); }
  Request take_request() { return std::move(request_); }

 private:
  std::unique_ptr<const View> view_;
  Request request_;
  Admitted admitted_;
  Occasion occasion_;
  Rng rng_;
  base::Budget budget_;
  std::optional<Outcome> outcome_;
};

}  // namespace core::api
