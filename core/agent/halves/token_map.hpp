// The calls of a component that numbers its own tokens: the server, the client, Consul. Outside, each has a ticket of
// the agent's table; inside, the component sees its own token again.
//
// The map sets no deadline. The component knows what a late answer means, and a write to disk is never taken for done
// or failed because time has passed.
#pragma once

#include <cstddef>
#include <functional>
#include <map>

#include "core/agent/turn.hpp"

namespace core::agent {

class TokenMap {
 public:
  /// Hears each answer, with the component's token in it. It may move from the event.
  using Receiver = std::function<void(Turn&, world::Event&)>;

  /// Not `is_listed`: the component lists its waits itself.
  TokenMap(Calls& calls, Receiver receiver, bool is_listed = true)
      : calls_(calls), receiver_(std::move(receiver)), is_listed_(is_listed) {}
  TokenMap(const TokenMap&) = delete;
  TokenMap& operator=(const TokenMap&) = delete;

  /// Replaces the tokens in the effects from `from` on, which the component has just appended. An EndWork for work that
  /// is over is removed: outside, its number may be another call's.
  void map(Turn& turn, std::size_t from);
  /// Whether an open call of this component has that ticket.
  bool owns(parts::Ticket ticket) const { return calls_.owns(ticket); }

 private:
  template <class Effect>
  void open(Turn& turn, Effect& effect);
  /// The ticket of work that ends or is taken over; zero if there is none.
  world::WorkToken release(world::WorkToken token);

  Calls::Owner calls_;
  Receiver receiver_;
  bool is_listed_;
  // What EndWork may name: open work, and staged artifacts, which keep their token after the answer.
  std::map<world::WorkToken, parts::Ticket> work_;
};

}  // namespace core::agent
