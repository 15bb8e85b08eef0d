// The settings with which tasks find and reach services.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/address.hpp"
#include "core/base/time.hpp"

namespace core::client {

struct DnsSettings {
  bool enabled = false;
  std::string address{};  // an IP address; empty for the node's
  std::uint16_t port = 53;
  std::string domain = "nomad";  // in lower case, without a dot at either end
  Duration ttl{};
  std::vector<Address> recursors{};       // empty for those in the host's resolv.conf
  std::vector<std::string> allow_from{};  // networks that may resolve services without being tasks
  bool acl_enabled = false;
};
BOOST_DESCRIBE_STRUCT(DnsSettings, (), (enabled, address, port, domain, ttl, recursors, allow_from, acl_enabled))

/// See docs/jobs/private-services.md.
struct PrivateServices {
  bool enabled = false;
  std::vector<std::string> allow_from{};  // further networks that may reach unpublished ports
};
BOOST_DESCRIBE_STRUCT(PrivateServices, (), (enabled, allow_from))

}  // namespace core::client
