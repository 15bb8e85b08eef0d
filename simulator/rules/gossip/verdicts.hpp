// Gossip's rules, for whole clusters and small pools. Each world works out what really happened to its members, with
// the time limits of its gossip profile, and these functions compare that with what a member believes or sends.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "core/gossip/gossip.hpp"
#include "simulator/rules/judging.hpp"

namespace simulator::gossip_rules {

/// What `observer` believes about `member`.
struct Belief {
  const std::string& observer;
  const std::string& member;
  core::gossip::MemberStatus status;
};

struct Reachability {
  bool both_were_well = false;  // for longer than any suspicion lasts
  /// The member is well. The observer received nothing, but for less time than it must wait for a confirmation
  /// (Lifeguard).
  bool observer_was_deaf = false;
};

/// NOFALSE. Call it when the belief has changed.
inline std::optional<std::string> check_failure(const Belief& belief, Reachability truth) {
  if (belief.status != core::gossip::MemberStatus::failed) return std::nullopt;
  const std::string marked = " marked " + belief.member + " as failed";
  if (truth.observer_was_deaf)
    return belief.observer + " has received nothing for a short time but" + marked +
           " without waiting for confirmation";
  if (judged(truth.both_were_well, "NOFALSE"))
    return belief.observer + marked + ", although they have been connected for longer than a suspicion lasts";
  return std::nullopt;
}

struct Departure {
  bool was_seen = false;      // the observer saw the member as left, and the member has not run since
  bool was_graceful = false;  // it left an undisturbed pool, which has had time to agree
};

/// LEFT.
inline std::optional<std::string> check_departure(const Belief& belief, Departure truth) {
  if (truth.was_seen && belief.status == core::gossip::MemberStatus::alive)
    return belief.observer + " changed the status of " + belief.member +
           " from left to alive, although it has not restarted";
  if (truth.was_graceful && judged(belief.status != core::gossip::MemberStatus::left, "LEFT"))
    return belief.member + " left gracefully, but " + belief.observer + " sees it as " + to_string(belief.status);
  return std::nullopt;
}

/// RATE: a member queues a few joins and leaves for each member, and never many.
inline std::optional<std::string> check_intents(const std::string& name, const core::gossip::Gossip& gossip) {
  const std::size_t max_intents = std::max<std::size_t>(120, 3 * gossip.members().size());
  if (gossip.intents_told() <= max_intents) return std::nullopt;
  return name + " has " + std::to_string(gossip.intents_told()) + " intents queued for broadcast";
}

}  // namespace simulator::gossip_rules
