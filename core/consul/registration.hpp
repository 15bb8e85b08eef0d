// A service with its checks, as it is registered with Consul's agent, and compared with what the agent lists.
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

/// One of `http`, `tcp`, `grpc` is set, which Consul asks itself, or `ttl`: then somebody reports, at least so often.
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
  std::string status;  // before its first result; empty: critical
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
  std::string address;  // empty: that of Consul's agent
  std::int32_t port = 0;
  std::map<std::string, std::string> meta;
  std::map<std::string, Address> tagged_addresses;
  std::int32_t weight_passing = 1;
  std::int32_t weight_warning = 1;
  bool enable_tag_override = false;  // the tags may be changed in Consul
  bool speaks_connect = false;       // it takes part in the service mesh without a proxy
  std::vector<Check> checks;
  std::string kind;              // "ingress-gateway"; empty: an ordinary service
  boost::json::value proxy;      // of a gateway, in Consul's own form
  boost::json::value sidecar;    // the same for `Connect.SidecarService`, of which Consul makes a second service
  std::string secret;            // the ACL token that it is registered with; empty: the agent's
  bool waits_for_token = false;  // until then Consul keeps what it has of it
};
BOOST_DESCRIBE_STRUCT(Registration, (),
                      (id, name, tags, address, port, meta, tagged_addresses, weight_passing, weight_warning,
                       enable_tag_override, speaks_connect, checks, kind, proxy, sidecar, secret, waits_for_token))

/// Consul appends it to the ID and the name of a service, for its sidecar.
inline constexpr std::string_view sidecar_suffix = "-sidecar-proxy";
inline constexpr std::string_view check_prefix = "_nomad-check-";
/// The id of a check of this service: another one when anything in the check differs.
std::string check_id(const std::string& service_id, const Check& check);

/// What `/v1/agent/service/register` is told.
std::string body_of(const Registration& service);
/// Does Consul have it as it is wanted? `there` is an entry of `/v1/agent/services`; checks are compared by the
/// registry.
bool is_same(const Registration& wanted, const boost::json::object& there, bool tags_count);

// What is in an answer of Consul's, or nothing: it may be of any release.
std::string text_in(const boost::json::object& object, std::string_view name);
std::int64_t number_in(const boost::json::object& object, std::string_view name);
std::vector<std::string> texts_in(const boost::json::object& object, std::string_view name);
std::map<std::string, std::string> map_in(const boost::json::object& object, std::string_view name);
const boost::json::object& object_in(const boost::json::object& object, std::string_view name);

}  // namespace core::consul
