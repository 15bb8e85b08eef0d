#include "core/client/node/hardware_reload.hpp"

#include "core/client/node/network_watch.hpp"
#include "core/client/node/node.hpp"

namespace core::client {

void HardwareReload::on(Turn& turn, const LookAtHostAgain&) {
  if (node_.get().id.empty()) return;  // the first fingerprint is still running
  send<world::HostFingerprinted>(turn, calls_, world::FingerprintHost{}, "the host fingerprint",
                                 [this](Turn& next, const world::HostFingerprinted& host) {
                                   node_.change(next, [&](model::Node& node) { set_hardware(node, config_, host); });
                                   announce_networks(next, node_, config_, host);
                                 });
}

}  // namespace core::client
