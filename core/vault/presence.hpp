// Fingerprints a Vault cluster as node attributes, so that jobs that need Vault are placed where it is reachable.
// Probes until the first success and then keeps the attributes, as Nomad does, so that a Vault outage does not move
// jobs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "core/base/rng.hpp"
#include "core/vault/config.hpp"

namespace core::vault {

class Presence {
 public:
  /// `name` is the name of the Vault cluster in the agent's configuration.
  explicit Presence(std::string name) : name_(std::move(name)) {}

  /// Returns the request that is due, or nullopt. The caller assigns its work token. No further request is returned
  /// until answered() is called.
  std::optional<world::CallHttp> take_due(Now now, const Config& config);
  struct News {
    std::map<std::string, std::string> attributes;  // empty if the probe failed
    std::string failure;                            // the error, if it has not been reported before
  };
  News answered(Now now, const world::HttpAnswered& answer, Rng& rng);
  Instant deadline() const { return asking_ ? Instant::never() : due_; }
  const std::string& name() const { return name_; }

 private:
  std::string name_;
  bool asking_ = false;
  Instant due_{};
  std::uint32_t failures_ = 0;  // consecutive failures
  std::string failure_;
};

}  // namespace core::vault
