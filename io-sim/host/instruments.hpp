// Simulated host and process statistics, and the collector that receives the agent's metrics.
#pragma once

#include <cstdint>

#include "core/world/world.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/machinery.hpp"
#include "io-sim/host/networks.hpp"
#include "io-sim/host/tasks.hpp"

namespace io_sim {

class Instruments {
 public:
  Instruments(AgentLink& link, const Machinery& machinery, const Tasks& tasks, const Networks& networks)
      : link_(link), machinery_(machinery), tasks_(tasks), networks_(networks) {}

  void on(const core::world::FingerprintHost& wanted) const;
  void on(const core::world::MeasureHost& measure) const;
  void on(const core::world::SendMetrics& send) { metric_packets_ += send.packets.size(); }
  /// Profiles and log exports return an error, because a simulated agent has no real process or log file.
  void on(const core::world::InspectProcess& inspect) const;
  // These do nothing, because every simulated inspection is answered with a single event.
  static void on(const core::world::ContinueInspection& /*more*/) {}
  static void on(const core::world::EndInspection& /*end*/) {}

  /// While the network is down, the host's interfaces have no address. A running agent is told of the change.
  void set_network_up(bool is_up);
  std::uint64_t metric_packets() const { return metric_packets_; }

 private:
  core::world::HostFingerprinted fingerprint(const core::world::FingerprintHost& wanted) const;

  AgentLink& link_;
  const Machinery& machinery_;
  const Tasks& tasks_;
  const Networks& networks_;
  std::uint64_t metric_packets_ = 0;
  bool is_network_up_ = true;
};

}  // namespace io_sim
