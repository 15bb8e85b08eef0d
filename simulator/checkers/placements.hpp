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
class PlacementTally {
 public:
  struct Missing {
    std::string text;
    std::uint64_t round = 0;  // the first in which the group was not placed, however many threads ran
    std::string seed;         // of that round
  };

  void add(const Placements& run, std::uint64_t round, const std::string& seed) {
    placed_.insert(run.placed.begin(), run.placed.end());
    for (const Unplaced& one : run.unplaced) {
      if (one.excuse != Unplaced::Excuse::none) continue;
      const auto known = missing_.find(one.key);
      if (known == missing_.end() || round < known->second.round) missing_[one.key] = {one.text, round, seed};
    }
  }

  std::vector<Missing> never_placed() const {
    std::vector<Missing> out;
    for (const auto& [key, missing] : missing_)
      if (!placed_.contains(key)) out.push_back(missing);
    return out;
  }

 private:
  std::set<std::string> placed_;
  std::map<std::string, Missing> missing_;
};

}  // namespace simulator::checkers
