#include "agent/cli/operator/debug_services.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "agent/cli/files.hpp"
#include "agent/cli/web_client.hpp"
#include "core/base/base64.hpp"

namespace agent::cli {
namespace {

using io_real::net::http::HttpCall;

HttpCall service_call(std::string address, bool ssl, const core::world::ClientTls& tls) {
  if (address.ends_with('/')) address.pop_back();
  HttpCall out;
  out.url = address.contains("://") ? address : (ssl ? "https://" : "http://") + address;
  out.tls = tls;
  out.timeout = std::chrono::seconds(30);
  return out;
}

// Sends the request and stores the response or the error as `file`. Returns whether a response arrived. Every HTTP
// status is accepted, because Vault uses error statuses to report its health.
bool store_service_answer(DebugBundle& bundle, const std::string& file, HttpCall request, const std::string& path) {
  request.url += path;
  const auto answer = web_request(bundle.io(), request);
  if (answer)
    bundle.append(file, answer->body);
  else
    bundle.add_error(file, answer.error());
  return answer.has_value();
}

}  // namespace

void DebugServices::add_flags(Call& call) {
  const auto variable = [&](const char* name) {
    const auto found = call.io().environment.find(name);
    return found == call.io().environment.end() ? "" : found->second;
  };
  const auto add = [&](const char* flag, std::string& into, const char* name, const char* what) {
    into = variable(name);
    call.flags.add(flag, into, fmt::format("{}. Default: {}.", what, name));
  };
  consul_ssl_ = config::parse_bool(variable("CONSUL_HTTP_SSL")).value_or(false);
  add("consul-http-addr", consul_.address, "CONSUL_HTTP_ADDR", "Address of the Consul agent");
  add("consul-auth", consul_auth_, "CONSUL_HTTP_AUTH", "HTTP basic auth credentials for Consul, as user:password");
  add("consul-token", consul_.token, "CONSUL_HTTP_TOKEN", "ACL token for Consul");
  add("consul-token-file", consul_token_file_, "CONSUL_HTTP_TOKEN_FILE", "File that contains the ACL token for Consul");
  add("consul-client-cert", consul_.tls.cert_file, "CONSUL_CLIENT_CERT", "Client certificate file for Consul");
  add("consul-client-key", consul_.tls.key_file, "CONSUL_CLIENT_KEY", "Client key file for Consul");
  add("consul-ca-cert", consul_.tls.ca_file, "CONSUL_CACERT", "CA certificate file for Consul");
  add("consul-ca-path", consul_.tls.ca_path, "CONSUL_CAPATH", "Directory of CA certificates for Consul");
  add("vault-address", vault_.address, "VAULT_ADDR", "Address of the Vault server");
  add("vault-token", vault_.token, "VAULT_TOKEN", "Token for authenticating to Vault");
  add("vault-client-cert", vault_.tls.cert_file, "VAULT_CLIENT_CERT", "Client certificate file for Vault");
  add("vault-client-key", vault_.tls.key_file, "VAULT_CLIENT_KEY", "Client key file for Vault");
  add("vault-ca-cert", vault_.tls.ca_file, "VAULT_CACERT", "CA certificate file for Vault");
  add("vault-ca-path", vault_.tls.ca_path, "VAULT_CAPATH", "Directory of CA certificates for Vault");
}

void DebugServices::collect_consul(Call& call, DebugBundle& bundle) const {
  call.output("Consul - Collecting Consul API data from: " + consul_.address);
  std::string token = consul_.token;
  if (token.empty() && !consul_token_file_.empty()) {
    const auto read = read_text_input(call.io(), consul_token_file_);
    if (!read) return call.warn("Consul - Skipping: " + read.error());
    token = trimmed(*read);
  }
  HttpCall request = service_call(consul_.address, consul_ssl_, consul_.tls);
  if (!token.empty()) request.headers["X-Consul-Token"] = token;
  if (!consul_auth_.empty()) request.headers["Authorization"] = "Basic " + core::base::to_base64(consul_auth_);
  if (!store_service_answer(bundle, "cluster/consul-leader.json", request, "/v1/status/leader"))
    return call.warn("Consul - Skipping: no response");
  for (const std::string what : {"host", "members", "metrics", "self"})
    store_service_answer(bundle, "cluster/consul-agent-" + what + ".json", request, "/v1/agent/" + what);
}

void DebugServices::collect(Call& call, DebugBundle& bundle) const {
  if (!consul_.address.empty()) collect_consul(call, bundle);
  if (vault_.address.empty()) return;
  call.output("Vault - Collecting Vault API data from: " + vault_.address);
  HttpCall request = service_call(vault_.address, false, vault_.tls);
  if (!vault_.token.empty()) request.headers["X-Vault-Token"] = vault_.token;
  store_service_answer(bundle, "cluster/vault-sys-health.json", request, "/v1/sys/health");
}

}  // namespace agent::cli
