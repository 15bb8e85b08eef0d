// Shares the time of a hunt among its subjects. Each gets time in proportion to its weight, and up to five times as
// much while its runs still reach something new.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace simulator::search {

class TimeShares {
 public:
  struct Batch {
    std::size_t subject = 0;
    std::uint64_t first_round = 0;
    std::uint64_t rounds = 0;
    double expected_seconds = 0;
  };

  /// `cost` estimates the seconds of one run. It decides how long a subject waits for its first turn.
  void add(double weight, double cost = 0.05) { shares_.push_back({.weight = weight, .cost = cost}); }

  /// Hands out new rounds of the subject that is furthest behind, for about `seconds` at most.
  Batch next(double seconds) {
    const auto share = std::ranges::min_element(shares_, {}, &Share::next_turn);
    // Batches grow slowly, because the first runs say little about the cost.
    const auto rounds =
        std::clamp<std::uint64_t>(static_cast<std::uint64_t>(seconds / share->cost), 1, 1 + share->rounds / 2);
    const Batch batch{static_cast<std::size_t>(share - shares_.begin()), share->rounds, rounds,
                      static_cast<double>(rounds) * share->cost};
    share->rounds += rounds;
    share->spent += batch.expected_seconds;
    return batch;
  }

  void finish(const Batch& batch, double seconds, bool reached_something_new) {
    Share& share = shares_[batch.subject];
    share.spent += seconds - batch.expected_seconds;
    share.cost = std::max(share.spent / static_cast<double>(share.rounds), 1e-6);
    if (reached_something_new) share.spent_until_new = share.spent;
  }

 private:
  // A written scenario shows most of what it can in its first run.
  static constexpr double min_first_weight = 0.5;

  struct Share {
    double weight;
    double spent = 0;  // seconds, with the estimates of open batches
    double spent_until_new = 0;
    double cost = 0.05;  // of one run
    std::uint64_t rounds = 0;

    double next_turn() const {
      const double worth = rounds == 0 ? std::max(weight, min_first_weight) : weight;
      return (spent + cost) / (worth * (0.25 + (spent_until_new + cost) / (spent + cost)));
    }
  };

  std::vector<Share> shares_;
};

}  // namespace simulator::search
