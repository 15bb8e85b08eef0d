// Tells a server that has a new address from a second server with the same name.
//
// memberlist gives a name to another address only long after its holder was declared dead, which takes minutes. A claim
// with the holder's own `id` tag is checked at once: both addresses are pinged. The member has moved if only the new
// one answers. If both answer, its data directory was copied, and the copy gets no second check.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/gossip/ids.hpp"
#include "core/gossip/node_table.hpp"

namespace core::gossip {

/// Whether both have the same `id` tag.
bool is_same_server(const Identity& one, const Identity& other);

class Moves {
 public:
  explicit Moves(Duration probe_timeout) : interval_(probe_timeout / rounds_to_decide) {}

  enum class Verdict { unknown, moved, copied };
  /// Returns what is known of a claim that `node` is at `address`. Starts a check, unless one of `node` is under way.
  Verdict claimed(Instant now, const Node& node, const Address& address, SeqNo& last_seq_no);
  void acked(SeqNo seq_no);
  void forget(const std::string& name) { checks_.erase(name); }

  /// Ping the member at `address`, or make it repeat its claim there with a higher incarnation.
  struct Action {
    enum class Kind { ping, ask_for_claim } kind;
    std::string name;
    Address address;
    SeqNo seq_no;
  };
  std::vector<Action> due(Instant now);
  Instant deadline() const;

 private:
  static constexpr int rounds_to_decide = 6;
  static constexpr int max_rounds = 16;

  struct Place {
    Address address;
    SeqNo seq_no;
    bool has_answered = false;
  };
  struct Check {
    Verdict verdict() const;

    Place before;
    Place after;
    Instant next_round;  // never for a copy
    int rounds = 0;
  };

  Duration interval_;
  std::map<std::string, Check> checks_;  // by the name of a member in the table
};

}  // namespace core::gossip
