// IDENTITY: a client that is connected to its servers has a valid node identity. If the identity expires soon, or the
// root key that signed it is no longer active, one of the next heartbeats renews it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/keyring/node_identities.hpp"
#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"

namespace simulator::checkers {

class NodeIdentities final : public Checker {
 public:
  NodeIdentities(const Cluster& cluster, std::size_t region, coverage::Coverage& coverage);
  std::string_view invariant() const override { return "IDENTITY"; }
  std::optional<std::string> at_intervals(const Round& round) override;

 private:
  struct Client {
    NodeId node;
    std::string token{};
    std::optional<core::keyring::NodeIdentity> identity{};  // the token's claims
    // The number of heartbeats answered since renewal became due, and the time of the last one.
    std::size_t heartbeats = 0;
    core::Instant last_heartbeat{};
    bool is_due = false;
  };
  std::optional<std::string> look_at(const Round& round, Client& client, NodeId leader);

  std::size_t region_;
  coverage::Coverage& coverage_;
  std::vector<Client> clients_;
  std::size_t next_ = 0;  // position in `clients_`; each round checks only some of the clients
  std::optional<NodeId> leader_;
  core::raft::Term term_;
};

}  // namespace simulator::checkers
