// Helpers that send packets to one member and read its replies.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/gossip/gossip.hpp"
#include "core/wire/serf/message.hpp"

namespace tests {

/// The protocol versions that current members advertise.
inline const std::string versions("\x01\x05\x02\x02\x05\x04", 6);

/// Delivers one datagram to a member.
inline std::vector<core::gossip::Effect> give(core::gossip::Gossip& gossip, std::string bytes, core::Instant now = {}) {
  std::vector<core::gossip::Effect> effects;
  gossip.handle(now, core::gossip::DatagramReceived{*core::Address::parse("127.0.0.1:9"), std::move(bytes)}, effects);
  return effects;
}

/// Returns an alive message for `name` at 127.0.0.1:`port`.
inline std::string alive(const std::string& name, std::uint32_t incarnation, std::uint16_t port = 77) {
  const std::string loopback("\x7f\0\0\1", 4);
  return core::wire::serf::encode(core::wire::serf::Alive{incarnation, name, loopback, port, "\xff\x80", versions});
}

}  // namespace tests
