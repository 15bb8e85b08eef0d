#include "core/agent/telemetry/request_rates.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/api/call.hpp"

namespace core::agent {
namespace {

struct RatedEndpoint {
  std::string_view path;  // path prefix; appending "s" gives the list route
  std::string_view name;
};
constexpr auto rated_endpoints = std::to_array<RatedEndpoint>({{"/v1/job", "job"},
                                                               {"/v1/node/pool", "node_pool"},
                                                               {"/v1/node", "node"},
                                                               {"/v1/allocation", "alloc"},
                                                               {"/v1/evaluation", "eval"},
                                                               {"/v1/deployment", "deployment"},
                                                               {"/v1/namespace", "namespace"},
                                                               {"/v1/var", "variables"},
                                                               {"/v1/service", "service_registration"},
                                                               {"/v1/acl", "acl"},
                                                               {"/v1/operator/keyring", "keyring"},
                                                               {"/v1/operator", "operator"},
                                                               {"/v1/scaling", "scaling"},
                                                               {"/v1/search", "search"},
                                                               {"/v1/status", "status"},
                                                               {"/v1/system", "system"}});

std::string rated_identity(const api::View& view, const api::Request& request) {
  if (!view.acl().enabled || !view.telemetry().rpc_identity_labels) return "";
  const std::string secret = api::secret_of(request);
  if (secret.empty()) return "anonymous";
  const auto token = view.state()->token_by_secret(secret);
  return token != nullptr ? "token:" + token->accessor_id : "other";
}

}  // namespace

void RequestRates::count(const api::View& view, const api::Request& request, const api::Outcome& outcome) {
  if (!base::holds_alternative<api::Answer>(outcome) && !base::holds_alternative<api::Write>(outcome)) return;
  const std::string_view target = request.target;
  const auto* const endpoint =
      std::ranges::find_if(rated_endpoints, [&](const RatedEndpoint& one) { return target.starts_with(one.path); });
  if (endpoint == rated_endpoints.end()) return;
  std::string_view operation = "write";
  if (request.method == "GET") {
    operation = target.substr(endpoint->path.size()).starts_with('s') ? "list" : "read";
    ++queries_;
  }
  Key key{endpoint->name, operation, rated_identity(view, request)};
  if (counts_.size() >= max_series && !counts_.contains(key)) std::get<2>(key) = "other";
  ++counts_[key];
}

void RequestRates::add_metrics(std::vector<base::Metric>& out) const {
  out.push_back(base::Metric::counter_of("nomad.rpc.query", queries_));
  for (const auto& [key, count] : counts_) {
    const auto& [endpoint, operation, identity] = key;
    out.push_back(base::Metric::counter_of(fmt::format("nomad.rpc.{}.{}", endpoint, operation), count));
    if (!identity.empty()) out.back().labels["identity"] = identity;
  }
}

}  // namespace core::agent
