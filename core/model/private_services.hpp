// What servers and clients both know of the client setting `private_services`.
#pragma once

namespace core::model {

/// A node with the setting has this attribute.
inline constexpr const char* private_services_attribute = "nomad.private_services";
/// On a node without it: a public address at which the ports of `bridge` groups answer, whatever their own address.
inline constexpr const char* open_bridge_attribute = "unique.network.open-bridge-address";

}  // namespace core::model
