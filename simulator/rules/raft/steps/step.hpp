// One call of Raft::handle, as the rules of this folder see it.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "simulator/rules/raft/safety/view.hpp"
#include "simulator/rules/violation.hpp"

namespace simulator::raft_rules {

using namespace core::raft;
using core::Duration;
using core::Instant;

/// A server's state after its previous step.
struct Before {
  Role role = Role::follower;
  Term term;
  std::optional<ServerId> vote;
  bool is_writing_vote = false;
  std::optional<ServerId> leader;
  Index base;
  Index last;
  Term last_term;
  Index applied;
  Term applied_term;
  Index committed;
  Index configuration_index;
  Configuration configuration;
  Instant deadline;
  Instant protects_until;  // it supports no election before this, because it has heard from its leader
};

/// The log of a term's leader, including the part that it has compacted.
struct LeaderLog {
  ServerId leader;
  std::vector<Term> terms{Term{}};  // by index

  bool has(Index index, Term term) const { return index.value < terms.size() && terms[index.value] == term; }
};

struct Step {
  std::size_t server;
  Instant now;
  const Event& event;
  const Effects& effects;  // none has been carried out yet
  const Raft& raft;        // after the step
  const Before& before;
  const Disks& disks;
  const std::map<Term, LeaderLog>& leaders;
  std::optional<Duration> disk_silence;  // how long the disk has owed an answer; empty if no write is pending
  Duration slowest_write;                // since the server started
  Duration last_write;                   // how long the disk took for its last answer
  std::optional<checkers::Violation>& violation;

  const Raft::Config& config() const { return raft.config(); }
  const ServerId& id() const { return config().self; }
  bool is_voter() const { return raft.configuration().is_voter(id()); }
  bool was_leader() const { return before.role == Role::leader; }
  Duration heartbeat_interval() const { return config().heartbeat_timeout / 10; }

  template <class T>
  const T* event_as() const {
    return std::get_if<T>(&event);
  }
  template <class T>
  const T* received() const {
    const auto* got = event_as<MessageReceived>();
    return got == nullptr ? nullptr : std::get_if<T>(&got->message);
  }
  /// The event must be a message.
  const ServerId& sender() const { return event_as<MessageReceived>()->from.get(); }
  /// Zero if the event is not a message.
  Term received_term() const;
  /// Whether the event is a message that only leaders send, and is not from an earlier term.
  bool is_from_leader() const;
  /// Whether the event is a request for a vote or pre-vote that the server must refuse for its leader's sake.
  bool protects_leader() const;

  /// The last effect of this type, or null.
  template <class T>
  const T* effect() const {
    const T* found = nullptr;
    for (const Effect& one : effects)
      if (const T* wanted = std::get_if<T>(&one)) found = wanted;
    return found;
  }
  /// Calls `visit(recipient, message)` for each message of this type that the step sends.
  template <class T, class Visit>
  void each_sent(const Visit& visit) const {
    for (const Effect& one : effects)
      if (const auto* send = std::get_if<Send>(&one))
        if (const T* message = std::get_if<T>(&send->message)) visit(send->to.get(), *message);
  }
  template <class T>
  bool sends(const ServerId& id) const {
    bool found = false;
    each_sent<T>([&](const ServerId& to, const T&) { found = found || to == id; });
    return found;
  }

  /// Whether `counts(id)` is true for a majority of the voters.
  template <class Counts>
  bool has_quorum(const Counts& counts) const {
    int lead = 0;
    for (const Server& one : raft.configuration().servers)
      if (one.suffrage == Suffrage::voter) lead += counts(one.id) ? 1 : -1;
    return lead > 0;
  }

  /// Keeps the first failure. The server is the subject of `what`.
  void fail(const char* rule, const std::string& what) const;
  void require(bool holds, const char* rule, const char* what) const {
    if (!judged(holds, rule)) fail(rule, what);
  }
};

}  // namespace simulator::raft_rules
