// Finds the external secret providers at the start and at each reload, and gives the node the attribute
// `plugins.secrets.NAME.version` for each. The built-in providers get theirs with the node (node.cpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "core/client/calls.hpp"
#include "core/client/node/local_node.hpp"
#include "core/client/node/startup.hpp"

namespace core::client {

class SecretProviders {
 public:
  SecretProviders(const Config& config, Calls& calls, LocalNode& node, Startup& startup)
      : folder_(config.templates.secret_provider_dir), node_(node), startup_(startup), calls_(calls) {}

  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const LookAtHostAgain&);
  void wake(Turn& turn);
  Instant deadline() const { return holds_start_until_; }

 private:
  void list(Turn& turn);
  void listed(Turn& turn, const world::ProgramRan& ran);
  void fingerprinted(Turn& turn, const std::string& name, const world::ProgramRan& ran);
  /// An empty version removes the attribute.
  void set_version(Turn& turn, const std::string& name, const std::string& version);
  void release_start();

  const std::string& folder_;
  LocalNode& node_;
  Startup& startup_;
  Calls::Owner calls_;
  std::map<std::string, std::string> versions_;  // that the node has, by provider
  std::uint64_t round_ = 0;                      // answers to an earlier listing do not count
  std::size_t unanswered_ = 0;                   // fingerprints of this round
  Instant holds_start_until_ = Instant::never();
};

}  // namespace core::client
