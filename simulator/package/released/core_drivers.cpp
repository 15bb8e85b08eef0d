// Functions of core_drivers that only programs of earlier releases call.
#include "core/drivers/engine/engine_driver.hpp"

namespace core::drivers::engine {

void EngineDriver::connect(Now now, std::string endpoint, bool is_podman, Out& out) {
  connect(now, world::HostFingerprinted{}, std::move(endpoint), is_podman, out);
}

}  // namespace core::drivers::engine
