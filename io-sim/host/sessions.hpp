// Exec sessions in simulated tasks that run as processes. The sessions end when the agent exits.
#pragma once

#include <cstdint>
#include <map>

#include "core/world/session.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/command.hpp"
#include "io-sim/host/tasks.hpp"

namespace io_sim {

class Sessions {
 public:
  Sessions(AgentLink& link, const Tasks& tasks) : link_(link), tasks_(tasks) {}

  void on(const core::world::OpenSession& open);
  void on(const core::world::SendToSession& input);
  /// Does nothing, because no simulated command uses the terminal size.
  static void on(const core::world::ResizeSession& /*size*/) {}
  void on(const core::world::CloseSession& close) { open_.erase(close.session); }
  void agent_ended() { open_.clear(); }

 private:
  void end(core::world::SessionId session);

  AgentLink& link_;
  const Tasks& tasks_;
  std::map<core::world::SessionId, CommandResult> open_;
};

}  // namespace io_sim
