// Settings for the root keys, which encrypt variables and sign workload identities.
#pragma once

#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"
#include "core/describe/type.hpp"
#include "core/keyring/provider.hpp"

namespace core::server {

struct KeyringConfig {
  Duration interval = 10min;           // how often the leader checks the keys
  Duration rotation_threshold = 720h;  // the age at which the active key is rotated
  Duration gc_threshold = 1h;          // how long a key is kept after its last possible use
  bool rsa = false;                    // sign identities with the widely supported RS256
  std::string issuer;                  // the issuer URL in workload identities; omitted if empty
  /// The random secret from which new keys are derived. It never leaves this server. If empty, the seeded RNG is used,
  /// which is safe only in simulations.
  describe::Bytes secret;
  std::vector<keyring::Provider> providers{};  // the `keyring` blocks; at most one is active
};
BOOST_DESCRIBE_STRUCT(KeyringConfig, (), (interval, rotation_threshold, gc_threshold, rsa, issuer, secret, providers))

/// Whether new clients must present an introduction token.
struct IntroductionConfig {
  std::string enforcement = "none";  // "warn" logs clients without a token; "strict" rejects them
  Duration default_ttl = 5min;       // default TTL of an introduction token
  Duration longest_ttl = 30min;
};
BOOST_DESCRIBE_STRUCT(IntroductionConfig, (), (enforcement, default_ttl, longest_ttl))

}  // namespace core::server
