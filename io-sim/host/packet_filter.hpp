// Simulates `nft` by reading its scripts: the rules of short names in each network namespace, and the ports that the
// host closes. The rules outlive the agent, and end with their namespace.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/base/address.hpp"
#include "core/world/network.hpp"
#include "core/world/work.hpp"
#include "io-sim/host/agent_link.hpp"

namespace io_sim {

class PacketFilter {
 public:
  explicit PacketFilter(AgentLink& link) : link_(link) {}

  static bool is_nft(const core::world::RunProgram& program);
  void on(const core::world::RunProgram& program);
  void on(const core::world::RemoveNetworkNamespace& remove) { tables_.erase("/run/netns/" + remove.alloc_id); }
  /// Runs the program at once.
  core::world::ProgramRan run(const core::world::RunProgram& program);
  void lose_power();

  /// Where a connection to `address` on the service's usual port may go. Empty if it is refused.
  std::vector<core::Address> targets(const std::string& network, const core::Address& address) const;
  bool closes(std::uint16_t port) const { return closed_.contains(port); }
  /// Whether the last attempt to close ports has failed.
  bool has_failed_to_close() const { return has_failed_to_close_; }

 private:
  struct Table {
    std::map<std::string, std::string> services;               // the chain of each address
    std::map<std::string, std::vector<core::Address>> chains;  // the targets of each one's first rule
  };
  bool has_namespace(const std::string& path) const;

  AgentLink& link_;
  std::map<std::string, Table> tables_;  // by the path of the namespace
  std::set<std::uint16_t> closed_;
  bool has_failed_to_close_ = false;
};

}  // namespace io_sim
