// Fingerprints the host's CPUs, memory and addresses again on reload, because a running virtual machine can be resized.
#pragma once

#include "core/client/calls.hpp"
#include "core/client/node/local_node.hpp"

namespace core::client {

class HardwareReload {
 public:
  HardwareReload(const Config& config, Calls& calls, LocalNode& node) : config_(config), node_(node), calls_(calls) {}

  using Hooks = parts::Hooks<LookAtHostAgain>;
  /// Fingerprints the hardware again. The agent sends this event on each configuration reload.
  void on(Turn& turn, const LookAtHostAgain&);

 private:
  const Config& config_;
  LocalNode& node_;
  Calls::Owner calls_;
};

}  // namespace core::client
