// Records which jobs a run placed. If every invariant held but a job was never placed, the run has not tested that job
// and is reported as "unproven". This is not a violation, so the run is not minimised or saved.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace simulator::checkers {

/// A task group that needed an allocation but was never placed.
struct Unplaced {
  enum class Excuse {
    none,
    expected,       // the scenario expects it to stay unplaced
    others_placed,  // another job from the same parent or ID pattern was placed
  };
  std::string key;   // identifies the group across runs of the scenario
  std::string text;  // for example "job web was never placed: Constraint ..."
  Excuse excuse = Excuse::none;
};

struct Placements {
  std::set<std::string> placed;  // keys of the placed groups
  std::vector<Unplaced> unplaced;

  bool unproven() const {
    return std::ranges::any_of(unplaced, [](const Unplaced& one) { return one.excuse == Unplaced::Excuse::none; });
  }
};

/// Placements across all runs of a campaign. A campaign is unproven only if some group was placed in none of its runs.
struct PlacementTally {
  struct Missing {
    std::string text;
    std::uint64_t round = 0;  // first round that did not place the group; independent of the thread count
    std::string seed;         // the seed of `round`
  };

  std::set<std::string> placed;            // groups placed in at least one run
  std::map<std::string, Missing> missing;  // groups unplaced in at least one run

  void add(const Placements& run, std::uint64_t round, const std::string& seed) {
    placed.insert(run.placed.begin(), run.placed.end());
    for (const Unplaced& one : run.unplaced)
      if (one.excuse == Unplaced::Excuse::none) note(one.key, {one.text, round, seed});
  }

  /// Merges another tally into this one. `first_round` is added to the round numbers in `other`.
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
