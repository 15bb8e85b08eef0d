// io-real and io-sim behind one interface, with two agents that do as they are told.
#pragma once

#include <deque>
#include <memory>

#include "core/world/world.hpp"

namespace tests {

class Shell {
 public:
  enum class Fault { disk_full, read_only, no_descriptors };

  virtual ~Shell() = default;
  /// Only agent 0 has a disk.
  virtual void carry_out(int agent, core::world::Effect effect) = 0;
  /// Lets a little time pass.
  virtual void step() = 0;
  virtual core::Duration elapsed() const = 0;
  /// The RPC address of agent 1.
  virtual core::Address address() const = 0;
  /// Agent 1 exits.
  virtual void stop_peer() = 0;
  /// All packets of the open connections vanish from now on.
  virtual void forget_connections() = 0;
  /// For agent 0.
  virtual void set_fault(Fault fault, bool is_on) = 0;

  std::deque<core::world::Event> events[2];
};

/// With `own_mount`, which the faults of the disk need, the calling thread gets a mount namespace of its own.
std::unique_ptr<Shell> real_shell(bool own_mount);
std::unique_ptr<Shell> simulated_shell();

}  // namespace tests
