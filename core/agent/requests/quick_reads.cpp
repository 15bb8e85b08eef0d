#include "core/agent/requests/quick_reads.hpp"

#include <algorithm>

#include "core/api/limits.hpp"

namespace core::agent {
namespace {

constexpr Duration time_for_a_quick_step = 30ns;  // three times its cost
constexpr std::uint64_t steps_around_a_quick_read = 1'000;
constexpr Duration longest_quick_burst = 50ms;
constexpr Duration pause_after_a_large_read = 100ms;

}  // namespace

std::optional<api::Outcome> QuickReads::serve(const api::View& view, const api::Request& request,
                                              const api::Admitted& admitted, api::Occasion occasion,
                                              std::uint64_t& steps) {
  const Instant now = occasion.now.instant;
  if (!admitted.is_quick || (paid_at_ && *paid_at_ > now + longest_quick_burst)) return std::nullopt;
  // The copy of the state keeps the cold rows that are read, which the live state would hold on to. Reads draw nothing.
  api::Computation work(view, request, admitted, occasion, Rng(0), api::quick_budget);
  work.run();
  steps += work.steps();
  if (work.budget(0).is_used_up()) {
    paid_at_ = now + longest_quick_burst + pause_after_a_large_read;
    return std::nullopt;
  }
  paid_at_ = std::max(paid_at_.value_or(now), now) +
             time_for_a_quick_step * static_cast<std::int64_t>(steps_around_a_quick_read + work.steps());
  return work.take_outcome(0);
}

}  // namespace core::agent
