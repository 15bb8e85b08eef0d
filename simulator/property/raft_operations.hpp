// What can be done to a Raft cluster, as plain values: a test is a list of them, of any length, which shrinks.
//
// Every list is a valid run. Servers are numbers, taken modulo how many there are; what makes no sense at the moment
// (a crash of what is down) does nothing.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <string>
#include <variant>
#include <vector>

#include "core/base/time.hpp"

namespace simulator::property {

/// As a server's number: the server that leads when the operation is applied, or else the marked one.
inline constexpr std::size_t current_leader = (std::size_t{1} << 20) - 1;
/// As a server's number: the server of the last MarkLeader, or at first server 0. `marked_server + 1` is the next one.
inline constexpr std::size_t marked_server = std::size_t{1} << 20;

/// Time passes: messages arrive, disks answer, timers fire.
struct Pass {
  core::Duration time{};
};
/// Clients give so many commands to whoever leads: one by one, or together, as a server does that gathers them.
struct Propose {
  std::size_t count = 1;
  bool together = false;
};
/// The server's machine loses power: writes under way are lost, or the first few are not.
struct LosePower {
  std::size_t server = 0;
};
struct Restart {
  std::size_t server = 0;
};
/// Nothing passes from one to the other.
struct Cut {
  std::size_t from = 0;
  std::size_t to = 0;
};
/// Nothing passes to or from the server.
struct Isolate {
  std::size_t server = 0;
};
struct HealNetwork {};
/// The server is asked to hand its leadership over.
struct Transfer {
  std::size_t server = 0;
};
/// The leader is asked to change the configuration.
struct ChangeMember {
  enum class Change : std::uint8_t { add_voter, add_nonvoter, demote, remove };
  Change change = Change::add_voter;
  std::size_t server = 0;
};

/// The server takes a snapshot of what it has applied, and may let the log before it go.
struct TakeSnapshot {
  std::size_t server = 0;
};
/// A client asks the server for a linearizable read, whether it leads or not.
struct Read {
  std::size_t server = 0;
};

/// Time passes until there is a leader, for at most three timeouts. That server becomes the `marked_server`.
struct MarkLeader {};
/// Time passes until the very event after which this is true of the server, for at most three timeouts.
struct Await {
  enum class Until : std::uint8_t { leads, another_leads, campaigns, commits_in_term, commits_all };
  Until until = Until::leads;
  std::size_t server = 0;
};
/// A client gives the server one command of this size, whether it leads or not.
struct ProposeTo {
  std::size_t server = 0;
  std::size_t bytes = 1;
};
struct TransferTo {
  std::size_t from = 0;
  std::size_t to = 0;
};
/// No new write of the server completes for this long.
struct StallDisk {
  std::size_t server = 0;
  core::Duration time{};
};
/// Both servers are told that their connection has closed.
struct Disconnect {
  std::size_t one = 0;
  std::size_t other = 0;
};
/// Messages from one to the other are set aside.
struct Hold {
  std::size_t from = 0;
  std::size_t to = 0;
};
/// New messages pass again. Those that were set aside arrive now, or stay for a later EndHolds.
struct EndHolds {
  bool delivers = true;
};

using RaftOperation =
    std::variant<Pass, Propose, LosePower, Restart, Cut, Isolate, HealNetwork, Transfer, ChangeMember, TakeSnapshot,
                 Read, MarkLeader, Await, ProposeTo, TransferTo, StallDisk, Disconnect, Hold, EndHolds>;
using RaftOperations = std::vector<RaftOperation>;

/// "n2 loses power"
std::string text(const RaftOperation& operation, std::size_t servers);

}  // namespace simulator::property
