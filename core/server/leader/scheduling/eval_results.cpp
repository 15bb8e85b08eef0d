#include "core/server/leader/scheduling/eval_results.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace core::server {
namespace {

// A shared entry has at most one result that is not small, so sharing cannot make it much larger.
bool is_small_result(const std::vector<model::Evaluation>& evals) {
  constexpr std::size_t max_groups = 16;
  return evals.size() == 1 && evals.front().failed_tg_allocs.empty() &&
         evals.front().queued_allocations.size() <= max_groups;
}

}  // namespace

void EvalResults::store(Now now, std::vector<model::Evaluation> evals, Continuation then, Effects& effects) {
  const bool may_wait = proposed_ > 0 && is_small_result(evals);
  std::ranges::move(evals, std::back_inserter(gathered_));
  waiting_.push_back(std::move(then));
  if (!may_wait) propose(now, effects);
}

void EvalResults::propose(Now now, Effects& effects) {
  proposed_ += waiting_.size();
  auto then = [this, owners = std::exchange(waiting_, {})](Now at, const Outcome& outcome, Effects& out) {
    proposed_ -= owners.size();
    if (!waiting_.empty()) propose(at, out);
    for (const Continuation& owner : owners) owner(at, outcome, out);
  };
  leader_.propose(now, state::UpdateEvals{std::exchange(gathered_, {}), now.wall}, {.then = std::move(then)}, effects);
}

}  // namespace core::server
