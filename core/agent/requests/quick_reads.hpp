// Answers small reads on the event loop, because a round trip to a worker takes longer than they do. Only routes that
// are marked `quick()` qualify. A read that exceeds the quick budget is computed again on a worker.
//
// Invariant: quick reads take at most a third of the loop's time, apart from a burst after a quiet period. A handler
// notices an exceeded budget only after a whole row, which can have megabytes, so a pause follows each such read.
#pragma once

#include <cstdint>
#include <optional>

#include "core/api/admission.hpp"

namespace core::agent {

class QuickReads {
 public:
  /// Returns the outcome, or nullopt if a worker must serve the request. `steps` is increased by the work done.
  std::optional<api::Outcome> serve(const api::View& view, const api::Request& request, const api::Admitted& admitted,
                                    api::Occasion occasion, std::uint64_t& steps);

 private:
  std::optional<Instant> paid_at_;  // when the loop will have had its share of time for the earlier reads
};

}  // namespace core::agent
