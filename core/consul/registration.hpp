// Defines a Consul service registration with its checks, compares it with the Consul agent's copy, and provides
// accessors for Consul's JSON responses.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/json/object.hpp>

#include "core/base/time.hpp"

namespace core::consul {

/// Exactly one of `http`, `tcp`, `grpc` and `ttl` is set. Consul runs HTTP, TCP and gRPC checks itself. The result of a
/// TTL check must be reported to Consul at least once per `ttl`.
struct Check {
  std::string id;
  std::string name;
  std::string http;  // a URL
  std::string method;
  std::map<std::string, std::vector<std::string>> header;
  std::string body;
  std::string tcp;   // "10.0.0.5:5432"
  std::string grpc;  // "10.0.0.5:9090/service"
  bool grpc_use_tls = false;
  Duration ttl{};
  Duration interval{};
  Duration timeout{};
  std::string tls_server_name;
  bool tls_skip_verify = false;
  std::string status;  // initial status; defaults to critical
  std::string notes;
  std::int32_t success_before_passing = 0;
  std::int32_t failures_before_warning = 0;
  std::int32_t failures_before_critical = 0;
};
BOOST_DESCRIBE_STRUCT(Check, (),
                      (id, name, http, method, header, body, tcp, grpc, grpc_use_tls, ttl, interval, timeout,
                       tls_server_name, tls_skip_verify, status, notes, success_before_passing, failures_before_warning,
                       failures_before_critical))

struct Address {
  std::string host;
  std::int32_t port = 0;
};
BOOST_DESCRIBE_STRUCT(Address, (), (host, port))

struct Registration {
  std::string id;
  std::string name;
  std::vector<std::string> tags;
  std::string address;  // defaults to the Consul agent's address
  std::int32_t port = 0;
  std::map<std::string, std::string> meta;
  std::map<std::string, Address> tagged_addresses;
  std::int32_t weight_passing = 1;
  std::int32_t weight_warning = 1;
  bool enable_tag_override = false;  // the tags may be changed in Consul
  bool speaks_connect = false;       // Connect native: joins the service mesh without a proxy
  std::vector<Check> checks;
  std::string kind;              // such as "ingress-gateway"; empty for an ordinary service
  boost::json::value proxy;      // a gateway's proxy settings, in Consul's format
  boost::json::value sidecar;    // `Connect.SidecarService`, which Consul registers as a second service
  std::string secret;            // ACL token for the registration; empty to use the agent's
  bool waits_for_token = false;  // leave the entry in Consul unchanged until the token arrives
};
BOOST_DESCRIBE_STRUCT(Registration, (),
                      (id, name, tags, address, port, meta, tagged_addresses, weight_passing, weight_warning,
                       enable_tag_override, speaks_connect, checks, kind, proxy, sidecar, secret, waits_for_token))

/// Consul appends this to a service's ID and name to form those of its sidecar.
inline constexpr std::string_view sidecar_suffix = "-sidecar-proxy";
inline constexpr std::string_view check_prefix = "_nomad-check-";
/// Returns a check ID that changes whenever the check's definition changes.
std::string check_id(const std::string& service_id, const Check& check);

/// Returns the request body for `/v1/agent/service/register`.
std::string body_of(const Registration& service);
/// True if `there`, an entry of `/v1/agent/services`, matches `wanted`. Tags are compared only if `tags_count` is true.
/// The registry compares checks separately.
bool is_same(const Registration& wanted, const boost::json::object& there, bool tags_count);

// Accessors for Consul responses. A missing field yields an empty value, because fields vary between releases.
std::string text_in(const boost::json::object& object, std::string_view name);
std::int64_t number_in(const boost::json::object& object, std::string_view name);
std::vector<std::string> texts_in(const boost::json::object& object, std::string_view name);
std::map<std::string, std::string> map_in(const boost::json::object& object, std::string_view name);
const boost::json::object& object_in(const boost::json::object& object, std::string_view name);

}  // namespace core::consul
