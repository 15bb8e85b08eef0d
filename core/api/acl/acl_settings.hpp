// What operators set of ACLs.
#pragma once

#include <string>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"

namespace core::api {

struct AclSettings {
  bool enabled = false;
  /// How long a client goes by what servers have told it of a token.
  Duration token_ttl = 30s;
  // How long tokens that end may live.
  Duration token_min_expiration_ttl = 1min;
  Duration token_max_expiration_ttl = 24h;
  /// Where what all regions share is written; empty: in the own region. Only servers know.
  std::string authoritative_region{};
};
BOOST_DESCRIBE_STRUCT(AclSettings, (),
                      (enabled, token_ttl, token_min_expiration_ttl, token_max_expiration_ttl, authoritative_region))

}  // namespace core::api
