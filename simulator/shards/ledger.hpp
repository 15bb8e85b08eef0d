// Which shards a campaign still needs, and the merge of their results. It knows nothing of Nomad.
//
// A shard is one block of rounds of one scenario. Whatever order results come in, and however often a shard ran, the
// merged result is that of search::hunt() with the same options on one thread.
//
// One thread takes the scenarios in turn, round by round, and without `keep_going` stops at the first failure. So the
// ledger cuts every shard off at the earliest failure it knows, and asks again for those that ran past it.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/search/hunt.hpp"

namespace simulator::shards {

struct Shard {
  std::uint64_t first_round = 0;
  std::size_t scenario = 0;
  std::uint64_t rounds = 0;
  friend auto operator<=>(const Shard&, const Shard&) = default;
};

class Ledger {
 public:
  /// `options` has `seeds` and `block`. `found` hears of the first failure of each group, in the order of the rounds.
  Ledger(const std::vector<std::string>& scenario_names, const search::HuntOptions& options,
         std::function<void(const search::Failure&)> found);

  /// The earliest shard that nobody works on; nothing if there is none for now.
  std::optional<Shard> next();
  /// The shard will not deliver: next() gives it again.
  void give_back(const Shard& shard);
  /// False once an earlier failure has made the shard, as it is, useless. Give it back then.
  bool is_wanted(const Shard& shard) const;
  /// Whether a worker can have come to this result: all rounds, or as many as it took to fail.
  bool is_plausible(const Shard& shard, const search::Hunted& result) const;
  /// Takes a plausible result of the shard's one scenario, whose rounds count from 0.
  void take(const Shard& shard, search::Hunted result);

  bool is_complete() const;
  /// The tallies of all results so far.
  const search::Hunted& so_far() const { return so_far_; }
  /// The result of the campaign; if it is not complete, that of the shards that have delivered. Call it once.
  search::Hunted finish();

  /// Shards are given out at most this far ahead of the first unmerged block, which bounds the results held.
  static constexpr std::uint64_t max_ahead = 4096;

 private:
  using Place = std::pair<std::uint64_t, std::size_t>;  // round, scenario: the order of one thread

  Shard shard_at(Place place) const;
  void stop_at(Place failure);
  bool has_whole_block() const;
  void merge_block();

  std::size_t scenarios_;
  std::uint64_t seeds_;
  std::uint64_t block_;
  bool keep_going_;
  std::function<void(const search::Failure&)> found_;
  std::optional<Place> stop_;  // the earliest failure, if that ends the campaign
  Place fresh_{0, 0};          // the first shard that was never given out
  std::set<Place> again_;
  std::map<Place, search::Hunted> delivered_;  // and not merged yet
  std::uint64_t merged_rounds_ = 0;            // where the first unmerged block begins
  search::Hunted merged_;
  std::map<std::pair<std::size_t, std::string>, std::size_t> group_places_;  // in `merged_`, by scenario and cause
  search::Hunted so_far_;
};

}  // namespace simulator::shards
