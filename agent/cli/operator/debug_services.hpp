// Collects Consul and Vault data for `nomad operator debug`. A service is contacted only if a flag or environment
// variable gives its address.
#pragma once

#include <string>

#include "agent/cli/call.hpp"
#include "agent/cli/operator/debug_bundle.hpp"

namespace agent::cli {

class DebugServices {
 public:
  /// Declares the flags, with their defaults from the environment.
  void add_flags(Call& call);
  void collect(Call& call, DebugBundle& bundle) const;

 private:
  struct Service {
    std::string address, token;
    core::world::ClientTls tls;
  };
  void collect_consul(Call& call, DebugBundle& bundle) const;

  Service consul_, vault_;
  std::string consul_auth_, consul_token_file_;
  bool consul_ssl_ = false;
};

}  // namespace agent::cli
