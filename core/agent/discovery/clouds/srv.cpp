// Implements provider=srv, which looks up the SRV records of a service.
#include <utility>

#include <fmt/format.h>

#include "core/agent/discovery/clouds/provider.hpp"

namespace core::agent::clouds {
namespace {

class Srv final : public Provider {
 public:
  explicit Srv(base::DiscoveryQuery query) : query_(std::move(query)) {}

  Next begin(WallTime /*now*/) override {
    if (query_.get("service").empty() || query_.get("domain").empty()) return Failed{"service and domain are required"};
    return Listed{{fmt::format("_{}._{}.{}", query_.get("service"), query_.get("proto", "tcp"), query_.get("domain"))}};
  }
  Next on(WallTime now, const Text& /*answer*/) override { return begin(now); }

 private:
  base::DiscoveryQuery query_;
};

}  // namespace

std::unique_ptr<Provider> make_srv(Settings settings) { return std::make_unique<Srv>(std::move(settings.query)); }

}  // namespace core::agent::clouds
