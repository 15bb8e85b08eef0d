// The source from which a region's leader replicates global objects.
#pragma once

#include <string>

#include <boost/describe/class.hpp>

namespace core::server {

struct ReplicationConfig {
  std::string from{};   // the authoritative region; empty if that is this region or ACLs are disabled
  std::string token{};  // the secret ID of a management token in that region
};
BOOST_DESCRIBE_STRUCT(ReplicationConfig, (), (from, token))

}  // namespace core::server
