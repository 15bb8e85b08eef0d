#include "core/consul/self.hpp"

#include <algorithm>

#include "core/consul/registration.hpp"
#include "core/describe/loose_json.hpp"

namespace core::consul {
namespace {

namespace json = boost::json;

std::string truth_in(const json::object& object, std::string_view name) {
  const json::value* const found = object.if_contains(name);
  return found != nullptr && found->is_bool() ? (found->get_bool() ? "true" : "false") : "";
}

// Returns a Consul DNS address that is reachable from a network namespace, or "" if there is none.
std::string dns_address(const json::object& settings, const std::string& advertised) {
  for (std::string one : texts_in(settings, "DNSAddrs")) {
    one.erase(0, one.find("://") == std::string::npos ? 0 : one.find("://") + 3);
    one.resize(std::min(one.size(), one.rfind(':')));
    if (one.starts_with('[') && one.ends_with(']')) one = one.substr(1, one.size() - 2);
    if (one == "0.0.0.0" || one == "::") one = advertised;
    if (!one.empty() && !one.starts_with("127.") && one != "::1") return one;
  }
  return {};
}

}  // namespace

std::map<std::string, std::string> attributes_of(std::string_view self, bool by_tls) {
  const json::value parsed = describe::parse_or_null({self.data(), self.size()});
  if (!parsed.is_object()) return {};
  const json::object& root = parsed.get_object();
  const json::object& config = object_in(root, "Config");
  const json::object& settings = object_in(root, "DebugConfig");
  const std::string version = text_in(config, "Version");
  if (version.empty()) return {};
  const bool enterprise = version.find("+ent") != std::string::npos;
  const std::string license = text_in(object_in(object_in(root, "Stats"), "license"), "features");
  // Consul has a separate gRPC TLS port since 1.14
  const bool has_tls_port = by_tls && settings.contains("GRPCTLSPort");
  std::map<std::string, std::string> out{
      {"consul.server", truth_in(config, "Server")},
      {"consul.version", version},
      {"consul.sku", enterprise ? "ent" : "oss"},
      {"consul.revision", text_in(config, "Revision")},
      {"unique.consul.name", text_in(config, "NodeName")},
      {"consul.datacenter", text_in(config, "Datacenter")},
      {"consul.segment", text_in(object_in(object_in(root, "Member"), "Tags"), "segment")},
      {"consul.connect", truth_in(settings, "ConnectEnabled")},
      {"consul.grpc", std::to_string(number_in(settings, has_tls_port ? "GRPCTLSPort" : "GRPCPort"))},
      {"consul.ft.namespaces", license.find("Namespaces") == std::string::npos ? "false" : "true"},
      {"consul.partition", enterprise ? text_in(config, "Partition") : ""},
      {"consul.dns.port", std::to_string(number_in(settings, "DNSPort"))},
      {"unique.consul.dns.addr", dns_address(settings, text_in(object_in(root, "Member"), "Addr"))}};
  std::erase_if(out, [](const auto& attribute) { return attribute.second.empty(); });
  return out;
}

std::string envoy_version_of(std::string_view self) {
  const json::value parsed = describe::parse_or_null({self.data(), self.size()});
  if (!parsed.is_object()) return {};
  const auto versions = texts_in(object_in(object_in(parsed.get_object(), "xDS"), "SupportedProxies"), "envoy");
  // Validate the version, because it becomes part of an image name.
  const bool is_version = !versions.empty() && versions.front().find_first_not_of(
                                                   "0123456789.-abcdefghijklmnopqrstuvwxyz") == std::string::npos;
  return is_version ? versions.front() : "";
}

}  // namespace core::consul
