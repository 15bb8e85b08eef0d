// Stores the results of finished evaluations. While a result is being committed, small ones gather and then share one
// log entry. In a burst they also gather for a few milliseconds, so that they do not keep the disk from other writes.
// Results reach the log in the order in which they were given.
#pragma once

#include <cstddef>
#include <vector>

#include "core/model/evaluation.hpp"
#include "core/server/leader/duty.hpp"

namespace core::server {

class EvalResults {
 public:
  /// The number of uncommitted results at which no further evaluation should start.
  static constexpr std::size_t max_open = 64;

  explicit EvalResults(Leader& leader) : leader_(leader) {}

  /// `evals` are the finished evaluation and those that it creates or cancels. `then` gets the outcome of their entry.
  void store(Now now, std::vector<model::Evaluation> evals, Continuation then, Effects& effects);
  bool is_full() const { return proposed_ + waiting_.size() >= max_open; }
  /// Proposes the gathered results if they are due.
  void wake(Now now, Effects& effects);
  Instant deadline() const { return proposed_ > 0 || waiting_.empty() ? Instant::never() : due_at_; }

 private:
  void propose(Now now, Effects& effects);

  Leader& leader_;
  std::vector<model::Evaluation> gathered_;
  std::vector<Continuation> waiting_;  // one for each result in `gathered_`
  std::size_t proposed_ = 0;           // results in entries that are not committed yet
  Instant due_at_;                     // of the gathered results
  Instant paced_until_;                // when the recent results would have ended at the pace of a burst
};

}  // namespace core::server
