// STEADY: a leader that is together with a majority of the voters is not deposed: nobody outside of that core, however
// often it comes and goes, begins a term that costs the core its leader (Raft thesis §9.6). Where it hands its
// leadership over, the server that it chose leads soon, in the next term, and from then on stands under the same
// protection (thesis §3.10): one change of leadership, and no election besides.
#pragma once

#include <optional>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/health.hpp"

namespace simulator::checkers {

class Steady final : public Checker {
 public:
  Steady(std::size_t servers, const Health& health) : health_(health), led_(servers), stood_(servers), ids_(servers) {}
  std::string_view invariant() const override { return "STEADY"; }
  std::optional<std::string> saw(const Sight& sight) override;
  std::optional<std::string> at_intervals(const Round& round) override;

  /// How long a core must have been whole: longer than it takes to notice what went wrong before.
  static constexpr core::Duration calm{20'000'000'000};
  /// How many election timeouts the chosen server has to lead. After one the leader gives it up.
  static constexpr std::int64_t patience = 2;

 private:
  struct Led {
    std::uint64_t life = 0;
    core::raft::Term term;  // zero: it did not lead
    TrueTime began;
    TrueTime since;  // of a leadership that was handed over: when the first of those leaders began
  };
  struct Transfer {
    std::size_t from = 0;
    std::string name;  // of that server
    core::raft::Term term;
    TrueTime at;
    std::string to;
    core::Duration most{};  // it may take
    core::raft::Configuration configuration;
  };
  void note_transfer(const Sight& sight);
  std::optional<std::string> judge_successor(const Sight& sight);
  bool chosen_stood(const Sight& sight, const Led& was) const;
  /// Whether the server has been together with a majority of the voters since then.
  bool in_core(const core::raft::Configuration& configuration, std::size_t server, TrueTime since) const;
  bool has_reliable_majority(const Sight& sight) const;
  bool has_prompt_disks(const Transfer& transfer, TrueTime since) const;
  bool could_succeed(const Transfer& transfer) const;

  const Health& health_;
  std::vector<Led> led_;
  std::vector<core::raft::Term> stood_;  // for election in, by server: the last
  std::vector<std::string> ids_;
  std::optional<Transfer> transfer_;  // nobody has taken over yet
};

}  // namespace simulator::checkers
