// Which jobs a run placed, and which it never placed. A run that kept every invariant while a job never ran has proved
// nothing about that job: it is "unproven". That is no violation, so nothing is minimised or saved.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace simulator::checkers {

/// A task group that wanted an allocation and never got one.
struct Unplaced {
  enum class Excuse {
    none,
    expected,       // the scenario says so
    others_placed,  // it is one of a family (unplaced.hpp), and another member was placed
  };
  std::string key;   // of the group; the same in every run of the scenario
  std::string text;  // "job web was never placed: Constraint ..."
  Excuse excuse = Excuse::none;
};

struct Placements {
  std::set<std::string> placed;  // keys
  std::vector<Unplaced> unplaced;

  bool unproven() const {
    return std::ranges::any_of(unplaced, [](const Unplaced& one) { return one.excuse == Unplaced::Excuse::none; });
  }
};

/// The same over the runs of a campaign, which is unproven only by a group that none of its runs placed.
struct PlacementTally {
  struct Missing {
    std::string text;
    std::uint64_t round = 0;  // the first in which the group was not placed, however many threads ran
    std::string seed;         // of that round
  };

  std::set<std::string> placed;            // by any run
  std::map<std::string, Missing> missing;  // in any run

  void add(const Placements& run, std::uint64_t round, const std::string& seed) {
    placed.insert(run.placed.begin(), run.placed.end());
    for (const Unplaced& one : run.unplaced)
      if (one.excuse == Unplaced::Excuse::none) note(one.key, {one.text, round, seed});
  }

  /// Adds the tally of other runs, whose round 0 is `first_round` here.
  void add(const PlacementTally& other, std::uint64_t first_round) {
    placed.insert(other.placed.begin(), other.placed.end());
    for (const auto& [key, one] : other.missing) note(key, {one.text, first_round + one.round, one.seed});
  }

  std::vector<Missing> never_placed() const {
    std::vector<Missing> out;
    for (const auto& [key, one] : missing)
      if (!placed.contains(key)) out.push_back(one);
    return out;
  }

 private:
  void note(const std::string& key, const Missing& one) {
    const auto known = missing.find(key);
    if (known == missing.end() || one.round < known->second.round) missing[key] = one;
  }
};

}  // namespace simulator::checkers
