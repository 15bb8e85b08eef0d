// What a scenario expects, looked at while it runs: always, never, eventually, at the end, how often.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/drive/expect/happenings.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator {

class Expectations final : public io_sim::Watcher {
 public:
  /// Listens to `happenings`, which is to watch the world before this does.
  Expectations(Cluster& cluster, const Scenario& scenario, Happenings& happenings);

  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;

  /// The first that fell for good: always, never, a count that is exceeded, a time that is over.
  const std::optional<std::string>& fallen() const { return fallen_; }
  /// The index of that entry in the scenario's `expect`. Empty if something else fell.
  std::optional<std::size_t> fallen_entry() const { return fallen_entry_; }
  /// Something else that must hold did not, such as an operator's command.
  void fall(std::string what);
  /// Names what the visitors have seen so far, which must outlive this object.
  void set_visits(const VisitsByName& visits) { visits_ = &visits; }
  /// From now on, only these entries of `expect` can fail.
  void judge_only(std::set<std::size_t> entries) { judged_ = std::move(entries); }
  /// What does not hold at the end, or not yet.
  std::vector<std::string> missing() const;
  /// The same, by the index of each entry.
  std::map<std::size_t, std::string> missing_entries() const;

 private:
  // Of one expectation.
  struct Progress {
    std::vector<std::uint64_t> counts;  // of each comparison that counts, or of count_of itself
    std::optional<TrueTime> due;        // eventually: the earliest moment by which it must have held
    bool is_logged = false;             // logs
  };

  void fall(const Expectation& expectation, const std::string& what);
  bool is_wanted(const Expectation& expectation) const;
  /// Nothing: nobody knows just now.
  std::optional<bool> holds_now(const Condition& condition, const Progress& progress) const;
  std::optional<std::uint64_t> value_of(const Quantity& quantity) const;
  std::string shown(const Condition& condition, const Progress& progress) const;
  void read(NodeId node, const core::world::Logged& logged);
  void look();
  void look_at(const Expectation& expectation, Progress& progress);
  void wait_for(std::size_t number);
  void is_due(std::size_t number);
  bool within(core::Duration from, const std::optional<core::Duration>& to) const;
  std::optional<std::string> wrong_at_the_end(const Expectation& expectation, const Progress& progress) const;

  Cluster& cluster_;
  const Scenario& scenario_;
  std::vector<Progress> progress_;  // by expectation
  std::optional<std::set<std::size_t>> judged_;
  std::optional<std::string> fallen_;
  std::optional<std::size_t> fallen_entry_;
  TrueTime looked_;
  std::vector<core::state::State> known_;  // by region: the newest state that a server has had
  bool looks_ = false;                     // something has to be looked at while it runs
  bool reads_logs_ = false;
  const VisitsByName* visits_ = nullptr;
  struct Counted {
    std::optional<std::uint64_t> value;
    std::uint64_t index = 0;  // of the last change of an allocation or a node
    TrueTime at;
  };
  mutable std::map<const Quantity*, Counted> counted_;  // on the hosts; looked up, never walked
};

}  // namespace simulator
