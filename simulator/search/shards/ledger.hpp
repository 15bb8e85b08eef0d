// Tracks the shards that a campaign still needs and merges their results. It does not depend on Nomad.
//
// A shard is a range of consecutive runs (rounds) of one scenario. The merged result equals the result of a
// single-threaded search::hunt() with the same options, regardless of the order in which results arrive or how often a
// shard was retried.
//
// A single thread runs the scenarios in turn, round by round, and stops at the first failure unless `keep_going` is
// set. To match that, the ledger truncates every shard at the earliest known failure and reruns shards that went past
// it.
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
  /// `options` must set `seeds` and `block`. `found` is called with the first failure of each group, in round order.
  Ledger(const std::vector<std::string>& scenario_names, const search::HuntOptions& options,
         std::function<void(const search::Failure&)> found);

  /// Returns the earliest unassigned shard, or nullopt if none is available now.
  std::optional<Shard> next();
  /// Marks a shard as unassigned, so that next() returns it again.
  void give_back(const Shard& shard);
  /// Returns false if an earlier failure has made the shard obsolete. The caller should then call give_back().
  bool is_wanted(const Shard& shard) const;
  /// Whether the result covers all of the shard's rounds, or all rounds up to a failure.
  bool is_plausible(const Shard& shard, const search::Hunted& result) const;
  /// Records a shard's result, which must pass is_plausible(). The result covers one scenario and numbers its rounds
  /// from 0.
  void take(const Shard& shard, search::Hunted result);

  bool is_complete() const;
  /// The tallies of all results so far.
  const search::Hunted& so_far() const { return so_far_; }
  /// Returns the campaign's result, or the merged results so far if it is incomplete. Call only once.
  search::Hunted finish();

  /// Limits how far beyond the first unmerged block shards are assigned. This bounds the number of results kept in
  /// memory.
  static constexpr std::uint64_t max_ahead = 4096;

 private:
  using Place = std::pair<std::uint64_t, std::size_t>;  // (round, scenario), which sorts in single-threaded order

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
  Place fresh_{0, 0};          // the first shard that has never been assigned
  std::set<Place> again_;
  std::map<Place, search::Hunted> delivered_;  // results that are not merged yet
  std::uint64_t merged_rounds_ = 0;            // the first round of the first unmerged block
  search::Hunted merged_;
  // The index of each failure group in `merged_`, keyed by scenario and cause.
  std::map<std::pair<std::size_t, std::string>, std::size_t> group_places_;
  search::Hunted so_far_;
};

}  // namespace simulator::shards
