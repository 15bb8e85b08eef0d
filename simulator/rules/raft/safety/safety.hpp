// All of Raft's safety rules as one value, for worlds without agents. The exhaustive search copies it with each state.
#pragma once

#include "simulator/rules/raft/safety/changes.hpp"
#include "simulator/rules/raft/safety/commits.hpp"
#include "simulator/rules/raft/safety/durable.hpp"
#include "simulator/rules/raft/safety/elect.hpp"
#include "simulator/rules/raft/safety/log_match.hpp"
#include "simulator/rules/raft/safety/matches.hpp"
#include "simulator/rules/raft/safety/mono.hpp"
#include "simulator/rules/raft/safety/quorum.hpp"
#include "simulator/rules/violation.hpp"

namespace simulator::raft_rules {

struct Safety {
  std::size_t servers;
  Mono mono{servers};
  Elect elect{servers};
  LogMatch log_match{servers};
  Prefix prefix{servers};
  Commits commits{servers};
  Complete complete{servers};
  Immutable immutable{servers};
  Durable durable{servers};
  Quorum quorum{servers};
  Changes changes{servers};
  Matches matches{servers};

  /// Returns the first rule that fails. The violation has no time.
  std::optional<checkers::Violation> check(const View& view, const Disks& disks) {
    std::optional<checkers::Violation> out;
    const auto ask = [&]<class Check>(Check& one, const auto&... more) {
      const Judging judging(Check::rule);
      if (Wrong wrong = out ? std::nullopt : one.check(view, more...)) out = {Check::rule, {}, std::move(*wrong)};
    };
    ask(mono);
    ask(elect);
    ask(log_match);
    ask(prefix);
    ask(commits);
    ask(complete, commits);
    ask(immutable, commits);
    ask(durable, disks);
    ask(quorum, disks);
    ask(changes);
    ask(matches, disks);
    return out;
  }

  /// A hash of the facts about the past that the servers' present state does not show, in whatever order they occurred.
  std::uint64_t memory() const { return mono.memory() + elect.memory() + log_match.memory() + commits.memory(); }
};

}  // namespace simulator::raft_rules
