// The server, the client and the Consul component each assign their own call tokens. This map translates between those
// tokens and the agent's tickets.
//
// The map sets no deadlines. The component handles late responses, and a disk write must never be considered done or
// failed because of a timeout.
#pragma once

#include <cstddef>
#include <functional>
#include <map>

#include "core/agent/turn.hpp"

namespace core::agent {

class TokenMap {
 public:
  /// Receives each response with the component's token restored. It may move from the event.
  using Receiver = std::function<void(Turn&, world::Event&)>;

  /// Pass false for `is_listed` if the component reports its pending calls itself, so that they are not listed twice.
  TokenMap(Calls& calls, Receiver receiver, bool is_listed = true)
      : calls_(calls), receiver_(std::move(receiver)), is_listed_(is_listed) {}
  TokenMap(const TokenMap&) = delete;
  TokenMap& operator=(const TokenMap&) = delete;

  /// Replaces the tokens in the effects that the component appended, starting at `from`. Drops an EndWork for finished
  /// work, because its token could match another call's ticket.
  void map(Turn& turn, std::size_t from);
  /// Whether `ticket` belongs to a pending call of this component.
  bool owns(parts::Ticket ticket) const { return calls_.owns(ticket); }

 private:
  template <class Effect>
  void open(Turn& turn, Effect& effect);
  /// Removes the mapping for `token` and returns its ticket, or zero if there is no mapping.
  world::WorkToken release(world::WorkToken token);

  Calls::Owner calls_;
  Receiver receiver_;
  bool is_listed_;
  // The work that EndWork can refer to: running work and staged artifacts. A staged artifact keeps its token after the
  // download completes.
  std::map<world::WorkToken, parts::Ticket> work_;
};

}  // namespace core::agent
