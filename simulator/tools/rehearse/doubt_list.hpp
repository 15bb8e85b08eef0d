// Collects doubts about single groups, and works out which expectations each of them touches.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "simulator/tools/rehearse/outcome.hpp"
#include "simulator/tools/rehearse/plot.hpp"

namespace simulator::rehearse {

/// The ways in which a group may fare worse than it did in the run.
struct Uncertainty {
  bool placement = false;  // it may fit on other nodes, or on none
  bool recovery = false;   // it may not reach its count
  bool lowest = false;     // it may have fewer instances for some time
  bool outages = false;    // it may be below its count more often
  Duration delay{};        // it may be below its count for this much longer
};
inline constexpr Uncertainty wholly_uncertain{true, true, true, true};

class DoubtList {
 public:
  /// A sentence with a gap for the names of groups. Groups with the same sentence share one doubt.
  struct Sentence {
    std::string before;
    std::string after;
    DoubtTopic topic = DoubtTopic::other;
  };

  /// The expectations must have been judged. Both arguments must outlive this object.
  DoubtList(const Plot& plot, Outcome& outcome) : plot_(plot), outcome_(outcome) {}

  void add(const GroupOutcome& group, const Sentence& sentence, const Uncertainty& uncertainty);
  /// Adds the doubt only if it touches an expectation. For what is true of nearly every run.
  void add_if_touching(const GroupOutcome& group, const Sentence& sentence, const Uncertainty& uncertainty);
  /// Writes the doubts and their scopes to the outcome.
  void finish() &&;

 private:
  struct Doubt {
    std::vector<std::string> groups;
    std::vector<std::string> expectations;
    DoubtTopic topic = DoubtTopic::other;
  };

  std::vector<std::string> touched_by(const GroupOutcome& group, const Uncertainty& uncertainty) const;

  const Plot& plot_;
  Outcome& outcome_;
  // By whether it touches nothing, then by sentence.
  std::map<std::tuple<bool, std::string, std::string>, Doubt> doubts_;
};

}  // namespace simulator::rehearse
