// Simulated allocation networks: namespaces and CNI plugins. Networks outlive the agent. If the agent dies while a
// plugin runs, it never receives the result.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "core/world/network.hpp"
#include "core/world/work.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/machinery.hpp"

namespace io_sim {

struct AllocNetwork {
  bool has_namespace = false;
  std::set<std::string> made;                        // plugins that have configured this network
  std::string address{};                             // the allocation's address, once assigned
  std::map<std::int64_t, std::int64_t> published{};  // maps host ports to ports in the namespace
};

class Networks {
 public:
  Networks(AgentLink& link, const Machinery& machinery) : link_(link), machinery_(machinery) {}

  void on(const core::world::MakeNetworkNamespace& make);
  void on(const core::world::RemoveNetworkNamespace& remove);
  void run_plugin(const core::world::RunProgram& program);

  /// The networks by allocation ID.
  std::map<std::string, AllocNetwork>& all() { return networks_; }
  const std::map<std::string, AllocNetwork>& all() const { return networks_; }

 private:
  std::string add(const std::string& alloc_id, const std::string& plugin);
  void forget_empty();

  AgentLink& link_;
  const Machinery& machinery_;
  std::map<std::string, AllocNetwork> networks_;
  std::uint32_t addresses_given_ = 0;
};

}  // namespace io_sim
