// Defines the types of a service's Consul Connect blocks, so that job files, the API, servers and clients use the same
// field names. A Service stores these blocks as the JSON encoding of these types.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/model/job.hpp"

namespace core::model {

struct ConnectMeshGateway {
  std::string mode;
};
BOOST_DESCRIBE_STRUCT(ConnectMeshGateway, (), (mode))

struct ConnectUpstream {
  std::string destination_name;
  std::string destination_namespace;
  std::string destination_peer;
  std::string destination_partition;
  std::string destination_type;
  std::int32_t local_bind_port = 0;
  std::string datacenter;
  std::string local_bind_address;
  std::string local_bind_socket_path;
  std::string local_bind_socket_mode;
  std::optional<ConnectMeshGateway> mesh_gateway;
  boost::json::value config;
};
BOOST_DESCRIBE_STRUCT(ConnectUpstream, (),
                      (destination_name, destination_namespace, destination_peer, destination_partition,
                       destination_type, local_bind_port, datacenter, local_bind_address, local_bind_socket_path,
                       local_bind_socket_mode, mesh_gateway, config))

struct ConnectTransparentProxy {
  std::string uid;
  std::uint16_t outbound_port = 0;
  std::vector<std::string> exclude_inbound_ports;
  std::vector<std::uint16_t> exclude_outbound_ports;
  std::vector<std::string> exclude_outbound_cidrs;
  std::vector<std::string> exclude_uids;
  bool no_dns = false;
};
BOOST_DESCRIBE_STRUCT(ConnectTransparentProxy, (),
                      (uid, outbound_port, exclude_inbound_ports, exclude_outbound_ports, exclude_outbound_cidrs,
                       exclude_uids, no_dns))

struct ConnectExposePath {
  std::string path;
  std::string protocol;
  std::int32_t local_path_port = 0;
  std::string listener_port;
};
BOOST_DESCRIBE_STRUCT(ConnectExposePath, (), (path, protocol, local_path_port, listener_port))

struct ConnectExpose {
  std::vector<ConnectExposePath> paths;
};
BOOST_DESCRIBE_STRUCT(ConnectExpose, (), (paths))

struct ConnectProxy {
  std::string local_service_address;
  std::int32_t local_service_port = 0;
  std::optional<ConnectExpose> expose;
  std::vector<ConnectUpstream> upstreams;
  std::optional<ConnectTransparentProxy> transparent_proxy;
  boost::json::value config;
};
BOOST_DESCRIBE_STRUCT(ConnectProxy, (),
                      (local_service_address, local_service_port, expose, upstreams, transparent_proxy, config))

struct ConnectSidecarService {
  std::vector<std::string> tags;
  std::string port;
  std::optional<ConnectProxy> proxy;
  bool disable_default_tcp_check = false;
  std::map<std::string, std::string> meta;
};
BOOST_DESCRIBE_STRUCT(ConnectSidecarService, (), (tags, port, proxy, disable_default_tcp_check, meta))

/// Overrides for the default proxy task.
struct ConnectSidecarTask {
  std::string name;
  std::string driver;
  std::string user;
  boost::json::value config;
  std::map<std::string, std::string> env;
  std::optional<Resources> resources;
  std::map<std::string, std::string> meta;
  std::optional<Duration> kill_timeout;
  std::optional<LogConfig> log_config;
  std::optional<Duration> shutdown_delay;
  std::string kill_signal;
  std::vector<VolumeMount> volume_mounts;
  std::vector<WorkloadIdentity> identities;
};
BOOST_DESCRIBE_STRUCT(ConnectSidecarTask, (),
                      (name, driver, user, config, env, resources, meta, kill_timeout, log_config, shutdown_delay,
                       kill_signal, volume_mounts, identities))

struct ConnectBindAddress {
  std::string name;
  std::string address;
  std::int32_t port = 0;
};
BOOST_DESCRIBE_STRUCT(ConnectBindAddress, (), (name, address, port))

struct ConnectGatewayProxy {
  std::optional<Duration> connect_timeout;
  bool envoy_gateway_bind_tagged_addresses = false;
  std::map<std::string, ConnectBindAddress> envoy_gateway_bind_addresses;
  bool envoy_gateway_no_default_bind = false;
  std::string envoy_dns_discovery_type;
  boost::json::value config;
};
BOOST_DESCRIBE_STRUCT(ConnectGatewayProxy, (),
                      (connect_timeout, envoy_gateway_bind_tagged_addresses, envoy_gateway_bind_addresses,
                       envoy_gateway_no_default_bind, envoy_dns_discovery_type, config))

struct ConnectTlsSds {
  std::string cluster_name;
  std::string cert_resource;
};
BOOST_DESCRIBE_STRUCT(ConnectTlsSds, (), (cluster_name, cert_resource))

struct ConnectGatewayTls {
  bool enabled = false;
  std::string tls_min_version;
  std::string tls_max_version;
  std::vector<std::string> cipher_suites;
  std::optional<ConnectTlsSds> sds;
};
BOOST_DESCRIBE_STRUCT(ConnectGatewayTls, (), (enabled, tls_min_version, tls_max_version, cipher_suites, sds))

struct ConnectHeaders {
  std::map<std::string, std::string> add;
  std::map<std::string, std::string> set;
  std::vector<std::string> remove;
};
BOOST_DESCRIBE_STRUCT(ConnectHeaders, (), (add, set, remove))

struct ConnectIngressService {
  std::string name;
  std::vector<std::string> hosts;
  std::optional<ConnectGatewayTls> tls;
  std::optional<ConnectHeaders> request_headers;
  std::optional<ConnectHeaders> response_headers;
  std::optional<std::uint32_t> max_connections;
  std::optional<std::uint32_t> max_pending_requests;
  std::optional<std::uint32_t> max_concurrent_requests;
};
BOOST_DESCRIBE_STRUCT(ConnectIngressService, (),
                      (name, hosts, tls, request_headers, response_headers, max_connections, max_pending_requests,
                       max_concurrent_requests))

struct ConnectListener {
  std::int32_t port = 0;
  std::string protocol;
  std::vector<ConnectIngressService> services;
};
BOOST_DESCRIBE_STRUCT(ConnectListener, (), (port, protocol, services))

struct ConnectIngress {
  std::optional<ConnectGatewayTls> tls;
  std::vector<ConnectListener> listeners;
};
BOOST_DESCRIBE_STRUCT(ConnectIngress, (), (tls, listeners))

struct ConnectLinkedService {
  std::string name;
  std::string ca_file;
  std::string cert_file;
  std::string key_file;
  std::string sni;
};
BOOST_DESCRIBE_STRUCT(ConnectLinkedService, (), (name, ca_file, cert_file, key_file, sni))

struct ConnectTerminating {
  std::vector<ConnectLinkedService> services;
};
BOOST_DESCRIBE_STRUCT(ConnectTerminating, (), (services))

struct ConnectMesh {};
BOOST_DESCRIBE_STRUCT(ConnectMesh, (), ())

struct ConnectGateway {
  std::optional<ConnectGatewayProxy> proxy;
  std::optional<ConnectIngress> ingress;
  std::optional<ConnectTerminating> terminating;
  std::optional<ConnectMesh> mesh;
};
BOOST_DESCRIBE_STRUCT(ConnectGateway, (), (proxy, ingress, terminating, mesh))

struct Connect {
  bool native = false;
  std::optional<ConnectSidecarService> sidecar_service;
  std::optional<ConnectSidecarTask> sidecar_task;
  std::optional<ConnectGateway> gateway;
};
BOOST_DESCRIBE_STRUCT(Connect, (), (native, sidecar_service, sidecar_task, gateway))

/// Returns the service's normalized `connect` block, or nullopt if it has none.
std::optional<Connect> connect_of(const Service& service);

// A task's kind is one of these roles, a colon, and the name of its service.
inline constexpr std::string_view sidecar_role = "connect-proxy";
inline constexpr std::string_view native_role = "connect-native";
inline constexpr std::string_view ingress_role = "connect-ingress";
inline constexpr std::string_view terminating_role = "connect-terminating";
inline constexpr std::string_view mesh_role = "connect-mesh";

std::string_view role_of(const Connect& connect);
/// Returns an empty string if the task has no kind.
std::string_view role_of(const Task& task);
/// Whether the task is a sidecar proxy or a gateway.
bool is_proxy(const Task& task);
/// Returns the group service named in the task's `kind`, or null if there is none.
const Service* service_of(const TaskGroup& group, const Task& task);
/// Returns the service's proxy task, or null if it has none. Jobs stored by earlier releases have no proxy tasks.
const Task* proxy_of(const TaskGroup& group, const Service& service);
std::string sidecar_port_label(const Service& service, const ConnectSidecarService& sidecar);
/// The label of the port on which a mesh gateway listens for its own datacenter.
std::string lan_port_label(const Service& service);

/// The node attribute that marks clients that can set up Connect proxies. Clients of earlier releases do not have it.
inline constexpr const char* proxies_attribute = "consul.connect.proxies";

/// The name prefix of Consul service identities.
inline constexpr std::string_view service_identity_prefix = "consul-service_";
/// Whether the service logs in to Consul. False for the unnamed identities that earlier releases stored.
bool logs_in(const Service& service);
/// Returns the name of the identity that the task would use for Consul, such as "consul_default".
std::string consul_identity_name(const TaskGroup& group, const Task& task);
bool logs_in(const TaskGroup& group, const Task& task);

}  // namespace core::model

namespace core::describe {
template <>
struct JsonRules<model::ConnectTransparentProxy> {
  static constexpr std::array rules{JsonRule{"uid", "UID"}, JsonRule{"exclude_outbound_cidrs", "ExcludeOutboundCIDRs"},
                                    JsonRule{"exclude_uids", "ExcludeUIDs"}};
};
template <>
struct JsonRules<model::ConnectSidecarService> {
  static constexpr std::array rules{JsonRule{"disable_default_tcp_check", "DisableDefaultTCPCheck"}};
};
template <>
struct JsonRules<model::ConnectGatewayTls> {
  static constexpr std::array rules{JsonRule{"sds", "SDS"}};
};
template <>
struct JsonRules<model::ConnectLinkedService> {
  static constexpr std::array rules{JsonRule{"ca_file", "CAFile"}, JsonRule{"sni", "SNI"}};
};

// The type table is instantiated once, in connect.cpp.
extern template const Type& type_of<model::Connect>();
}  // namespace core::describe
