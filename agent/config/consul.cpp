#include "agent/config/consul.hpp"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>

#include "agent/config/text_files.hpp"
#include "core/consul/connection.hpp"
#include "core/describe/compare.hpp"
#include "core/describe/hash.hpp"
#include "core/template/sockaddr/address_template.hpp"

namespace agent::config {
namespace {

namespace consul = core::consul;

constexpr const char* variables[] = {"CONSUL_HTTP_ADDR",  "CONSUL_HTTP_TOKEN",      "CONSUL_HTTP_TOKEN_FILE",
                                     "CONSUL_HTTP_AUTH",  "CONSUL_HTTP_SSL",        "CONSUL_CACERT",
                                     "CONSUL_CAPATH",     "CONSUL_CLIENT_CERT",     "CONSUL_HTTP_SSL_VERIFY",
                                     "CONSUL_CLIENT_KEY", "CONSUL_TLS_SERVER_NAME", "CONSUL_NAMESPACE",
                                     "CONSUL_GRPC_ADDR",  "CONSUL_GRPC_CACERT"};

constexpr core::Duration http_interval = 10s;
constexpr core::Duration http_timeout = 5s;
constexpr core::Duration tcp_interval = 10s;
constexpr core::Duration tcp_timeout = 2s;

class Reader {
 public:
  Reader(const AgentConfig& config, const Environment& environment)
      : config_(config.consul), environment_(environment), is_client_(config.client.enabled) {}

  // Returns `configured` if it is not empty, and otherwise the value of the environment variable.
  std::string text(const std::string& configured, const char* variable) const {
    const auto found = environment_.find(variable);
    return !configured.empty() || found == environment_.end() ? configured : found->second;
  }
  bool truth(std::optional<bool> configured, const char* variable, bool otherwise) const {
    const std::string said = text("", variable);
    if (configured || said.empty()) return configured.value_or(otherwise);
    return said == "1" || said == "t" || said == "T" || said == "true" || said == "TRUE" || said == "True";
  }

  std::expected<consul::Config, std::string> read() const {
    consul::Config out;
    std::string address = text(config_.address, "CONSUL_HTTP_ADDR");
    out.expected = !address.empty();
    if (address.empty()) address = "127.0.0.1:8500";
    bool secure = truth(config_.ssl, "CONSUL_HTTP_SSL", false);
    if (address.starts_with("unix://")) {
      out.unix_socket = address.substr(std::string_view("unix://").size());
      address = "localhost";
    } else if (const auto scheme = address.find("://"); scheme != std::string::npos) {
      const std::string name = address.substr(0, scheme);
      if (name != "http" && name != "https")
        return std::unexpected(
            fmt::format("consul.address: unsupported scheme \"{}\": expected http, https or unix", name));
      secure = secure || name == "https";
      address.erase(0, scheme + 3);
    }
    while (address.ends_with('/')) address.pop_back();
    if (address.starts_with(':')) address.insert(0, "127.0.0.1");
    if (address.empty() || address.find_first_of(" {}") != std::string::npos)
      return std::unexpected(fmt::format("consul.address: \"{}\" is not HOST:PORT", address));
    out.url = (secure ? "https://" : "http://") + address;
    out.token = text(config_.token, "CONSUL_HTTP_TOKEN");
    if (const std::string file = text("", "CONSUL_HTTP_TOKEN_FILE"); out.token.empty() && !file.empty()) {
      auto token = read_token_file(file);
      if (!token) return std::unexpected("CONSUL_HTTP_TOKEN_FILE: cannot read " + token.error());
      out.token = std::move(*token);
    }
    out.auth = text(config_.auth, "CONSUL_HTTP_AUTH");
    out.name_space = text(config_.namespace_, "CONSUL_NAMESPACE");
    out.tls.ca_file = text(config_.ca_file, "CONSUL_CACERT");
    out.tls.ca_path = text("", "CONSUL_CAPATH");
    out.tls.cert_file = text(config_.cert_file, "CONSUL_CLIENT_CERT");
    out.tls.key_file = text(config_.key_file, "CONSUL_CLIENT_KEY");
    out.tls.server_name = text("", "CONSUL_TLS_SERVER_NAME");
    out.tls.skip_verify = !truth(config_.verify_ssl, "CONSUL_HTTP_SSL_VERIFY", true);
    if (config_.timeout > core::Duration{}) out.timeout = config_.timeout;
    if (!config_.service_auth_method.empty()) out.service_auth_method = config_.service_auth_method;
    if (!config_.task_auth_method.empty()) out.task_auth_method = config_.task_auth_method;
    // Servers often share this block with clients, but do not need the Connect settings.
    if (std::string error = is_client_ ? read_connect(out) : ""; !error.empty())
      return std::unexpected(std::move(error));
    return out;
  }

 private:
  std::string read_connect(consul::Config& out) const {
    out.shares_tls = config_.share_ssl.value_or(true);
    out.grpc_ca_file = text(config_.grpc_ca_file, "CONSUL_GRPC_CACERT");
    out.grpc_address = text(config_.grpc_address, "CONSUL_GRPC_ADDR");
    if (out.grpc_address.starts_with(':')) out.grpc_address.insert(0, "127.0.0.1");
    const std::string_view address = consul::without_http_scheme(out.grpc_address);
    if (address.empty() || (address.contains(':') && address.find_first_of(" {}") == std::string::npos)) return "";
    return fmt::format("consul.grpc_address: \"{}\" is neither HOST:PORT nor unix:///PATH", address);
  }

  const ConsulConfig& config_;
  const Environment& environment_;
  bool is_client_;
};

// Replaces a wildcard bind address with 127.0.0.1, so that the local Consul agent can connect to it.
core::Address reachable(core::Address address) {
  if (address.is_unspecified()) address = *core::Address::parse("127.0.0.1", address.port);
  return address;
}

/// Builds the Consul service registrations for the agent itself. The service IDs do not change when the agent's
/// addresses change.
class OwnServices {
 public:
  OwnServices(const AgentConfig& config, const Addresses& addresses) : config_(config), addresses_(addresses) {}

  std::vector<consul::Registration> all() const {
    const ConsulConfig& names = config_.consul;
    std::vector<consul::Registration> out;
    if (!names.auto_advertise) return out;
    const Addresses& at = addresses_;
    if (config_.server.enabled) {
      const auto add = [&](const char* tag, const core::Address& advertised, const consul::Check& check) {
        out.push_back(service("server", names.server_service_name, tag, advertised, check));
      };
      consul::Check http = http_check(names.server_http_check_name, "server");
      http.failures_before_warning = names.server_failures_before_warning;
      http.failures_before_critical = names.server_failures_before_critical;
      add("http", at.advertise_http, http);
      add("rpc", at.advertise_rpc, tcp_check(names.server_rpc_check_name, at.bind_rpc, at.advertise_rpc));
      add("serf", at.advertise_serf, tcp_check(names.server_serf_check_name, at.bind_serf, at.advertise_serf));
    }
    if (config_.client.enabled) {
      consul::Check http = http_check(names.client_http_check_name, "client");
      http.failures_before_warning = names.client_failures_before_warning;
      http.failures_before_critical = names.client_failures_before_critical;
      out.push_back(service("client", names.client_service_name, "http", at.advertise_http, http));
    }
    return out;
  }

 private:
  core::Address checked(const core::Address& bind_address, const core::Address& advertised) const {
    return config_.consul.checks_use_advertise ? advertised : reachable(bind_address);
  }
  consul::Check http_check(const std::string& name, const char* half) const {
    // Use a TCP check if the HTTP API requires a client certificate, because Consul's HTTP check does not have one.
    if (config_.tls.http && config_.tls.verify_https_client)
      return tcp_check(name, addresses_.bind_http.front(), addresses_.advertise_http);
    consul::Check out;
    out.name = name;
    out.http = fmt::format("{}://{}/v1/agent/health?type={}", config_.tls.http ? "https" : "http",
                           checked(addresses_.bind_http.front(), addresses_.advertise_http).text(), half);
    out.tls_skip_verify = config_.tls.http;  // the certificate may not cover the checked address
    out.interval = http_interval;
    out.timeout = http_timeout;
    return out;
  }
  consul::Check tcp_check(const std::string& name, const core::Address& bind_address,
                          const core::Address& advertised) const {
    consul::Check out;
    out.name = name;
    out.tcp = checked(bind_address, advertised).text();
    out.interval = tcp_interval;
    out.timeout = tcp_timeout;
    return out;
  }
  consul::Registration service(const char* role, const std::string& name, const char* tag,
                               const core::Address& advertised, consul::Check check) const {
    core::describe::Hasher hasher;
    for (const std::string_view part : {std::string_view(config_.region), std::string_view(config_.name),
                                        std::string_view(name), std::string_view(tag)})
      hasher.add(part);
    consul::Registration out;
    out.id = fmt::format("_nomad-{}-{:016x}", role, hasher.value());
    out.name = name;
    out.tags = {tag};
    out.tags.insert(out.tags.end(), config_.consul.tags.begin(), config_.consul.tags.end());
    out.address = advertised.ip_text();
    out.port = advertised.port;
    out.meta = {{"external-source", "nomad"}};
    check.id = consul::check_id(out.id, check);
    out.checks.push_back(std::move(check));
    return out;
  }

  const AgentConfig& config_;
  const Addresses& addresses_;
};

std::optional<core::model::WorkloadIdentity> consul_identity(const VaultIdentity& wanted) {
  if (core::describe::equal(wanted, VaultIdentity{})) return std::nullopt;
  return core::model::WorkloadIdentity{
      .env = wanted.env, .file = wanted.file, .audience = wanted.aud, .filepath = wanted.filepath, .ttl = wanted.ttl};
}

}  // namespace

Environment consul_environment() {
  Environment out;
  for (const char* name : variables)
    if (const char* value = std::getenv(name); value != nullptr && *value != '\0') out.emplace(name, value);
  return out;
}

void take_consul_address_templates(const Environment& environment, ConsulConfig& config) {
  for (const auto& [variable, setting] :
       {std::pair{"CONSUL_HTTP_ADDR", &config.address}, std::pair{"CONSUL_GRPC_ADDR", &config.grpc_address}})
    if (const auto found = environment.find(variable);
        setting->empty() && found != environment.end() && core::templates::is_address_template(found->second))
      *setting = found->second;
}

std::string add_consul(const AgentConfig& config, const Addresses& addresses, const Environment& environment,
                       core::agent::Config& to) {
  auto read = Reader(config, environment).read();
  if (!read) return read.error();
  core::agent::ConsulSettings& out = to.consul.emplace();
  out.agent = *read;
  out.services = OwnServices(config, addresses).all();
  out.auto_join = config.server.enabled ? config.consul.server_auto_join : config.consul.client_auto_join;
  out.server_service = config.consul.server_service_name;
  to.consul_identities = {consul_identity(config.consul.service_identity),
                          consul_identity(config.consul.task_identity)};
  if (to.client) to.client->consul = std::move(*read);
  return "";
}

}  // namespace agent::config
