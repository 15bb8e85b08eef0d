// Detects external secret providers at startup and on reload, and sets the node attribute
// `plugins.secrets.NAME.version` for each. node.cpp sets the attributes of the built-in providers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "core/client/calls.hpp"
#include "core/client/node/local_node.hpp"
#include "core/client/node/startup.hpp"

namespace core::client {

class SecretProviders {
 public:
  SecretProviders(const Config& config, Calls& calls, LocalNode& node, Startup& startup)
      : folder_(config.templates.secret_provider_dir), node_(node), startup_(startup), calls_(calls) {}

  using Hooks = parts::Hooks<parts::Timer, HostKnown, LookAtHostAgain>;
  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const LookAtHostAgain&);
  void wake(Turn& turn);
  Instant deadline() const { return std::min(holds_start_until_, retry_at_); }

 private:
  void list(Turn& turn);
  void listed(Turn& turn, const world::ProgramRan& ran);
  void fingerprinted(Turn& turn, const std::string& name, const world::ProgramRan& ran);
  /// Sets the provider's version attribute on the node, or removes it if `version` is empty.
  void set_version(Turn& turn, const std::string& name, const std::string& version);
  void release_start();

  const std::string& folder_;
  LocalNode& node_;
  Startup& startup_;
  Calls::Owner calls_;
  std::map<std::string, std::string> versions_;  // versions set on the node, by provider
  std::uint64_t round_ = 0;                      // counts detection runs, to ignore outdated responses
  std::size_t unanswered_ = 0;                   // pending fingerprints in the current detection run
  Instant holds_start_until_ = Instant::never();
  Instant retry_at_ = Instant::never();
  std::set<std::string> failing_;  // each is logged once
};

}  // namespace core::client
