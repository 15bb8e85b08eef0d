#include "core/server/leader/scheduling/eval_results.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace core::server {
namespace {

// A burst begins when results are this many ahead of that pace.
constexpr Duration pace_of_a_burst = 2ms;
constexpr int results_before_a_burst = 8;
constexpr Duration longest_gathering = 10ms;

// A shared entry has at most one result that is not small, so sharing cannot make it much larger.
bool is_small_result(const std::vector<model::Evaluation>& evals) {
  constexpr std::size_t max_groups = 16;
  return evals.size() == 1 && evals.front().failed_tg_allocs.empty() &&
         evals.front().queued_allocations.size() <= max_groups;
}

}  // namespace

void EvalResults::store(Now now, std::vector<model::Evaluation> evals, Continuation then, Effects& effects) {
  const Instant burst_from = now.instant + results_before_a_burst * pace_of_a_burst;
  paced_until_ = std::clamp(paced_until_, now.instant, burst_from + longest_gathering) + pace_of_a_burst;
  if (waiting_.empty()) due_at_ = paced_until_ > burst_from ? now.instant + longest_gathering : now.instant;
  const bool may_wait = is_small_result(evals);
  std::ranges::move(evals, std::back_inserter(gathered_));
  waiting_.push_back(std::move(then));
  if (!may_wait) return propose(now, effects);
  if (waiting_.size() >= max_open / 2) due_at_ = now.instant;
  wake(now, effects);
}

void EvalResults::wake(Now now, Effects& effects) {
  if (deadline() <= now.instant) propose(now, effects);
}

void EvalResults::propose(Now now, Effects& effects) {
  proposed_ += waiting_.size();
  auto then = [this, owners = std::exchange(waiting_, {})](Now at, const Outcome& outcome, Effects& out) {
    proposed_ -= owners.size();
    wake(at, out);
    for (const Continuation& owner : owners) owner(at, outcome, out);
  };
  leader_.propose(now, state::UpdateEvals{std::exchange(gathered_, {}), now.wall}, {.then = std::move(then)}, effects);
}

}  // namespace core::server
