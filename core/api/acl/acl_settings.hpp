// The agent's ACL configuration.
#pragma once

#include <string>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"

namespace core::api {

struct AclSettings {
  bool enabled = false;
  /// How long a client caches an ACL token.
  Duration token_ttl = 30s;
  // The allowed TTL range for expiring tokens.
  Duration token_min_expiration_ttl = 1min;
  Duration token_max_expiration_ttl = 24h;
  /// The region that owns global objects; empty means the local region. Set only on servers.
  std::string authoritative_region{};
};
BOOST_DESCRIBE_STRUCT(AclSettings, (),
                      (enabled, token_ttl, token_min_expiration_ttl, token_max_expiration_ttl, authoritative_region))

}  // namespace core::api
