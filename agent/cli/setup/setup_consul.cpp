// `nomad setup consul` creates the ACL objects that let Consul exchange workload identities for tokens.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "agent/cli/call.hpp"
#include "agent/cli/confirm.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/web_client.hpp"

namespace agent::cli {
namespace {

/// Builds a base request for Consul's ACL API from the standard CONSUL_* environment variables.
std::expected<io_real::net::http::HttpCall, std::string> consul_from_environment(const Streams& io) {
  const auto variable = [&](const char* name) {
    const auto found = io.environment.find(name);
    return found == io.environment.end() ? std::string() : found->second;
  };
  io_real::net::http::HttpCall out;
  out.url = variable("CONSUL_HTTP_ADDR");
  if (out.url.empty()) out.url = "127.0.0.1:8500";
  if (constexpr std::string_view scheme = "unix://"; out.url.starts_with(scheme))
    out.unix_socket = std::exchange(out.url, "localhost").substr(scheme.size());
  if (!out.url.contains("://"))
    out.url.insert(0, config::parse_bool(variable("CONSUL_HTTP_SSL")).value_or(false) ? "https://" : "http://");
  if (out.url.ends_with('/')) out.url.pop_back();
  std::string token = variable("CONSUL_HTTP_TOKEN");
  if (const std::string file = variable("CONSUL_HTTP_TOKEN_FILE"); !file.empty()) {
    const auto read = read_text_input(io, file);
    if (!read) return std::unexpected("CONSUL_HTTP_TOKEN_FILE: " + read.error());
    token = trimmed(*read);
  }
  if (!token.empty()) out.headers["X-Consul-Token"] = token;
  out.tls.ca_file = variable("CONSUL_CACERT");
  out.tls.ca_path = variable("CONSUL_CAPATH");
  out.tls.cert_file = variable("CONSUL_CLIENT_CERT");
  out.tls.key_file = variable("CONSUL_CLIENT_KEY");
  out.tls.server_name = variable("CONSUL_TLS_SERVER_NAME");
  out.tls.skip_verify = !config::parse_bool(variable("CONSUL_HTTP_SSL_VERIFY")).value_or(true);
  return out;
}

std::expected<Json, std::string> ask_consul_acl(const Streams& io, io_real::net::http::HttpCall call,
                                                const std::string& method, const std::string& path,
                                                const Json& body = {}) {
  call.method = method;
  call.url += "/v1/acl/" + path;
  if (!body.is_null()) call.body = boost::json::serialize(body);
  const auto answer = web_request(io, call);
  if (!answer) return std::unexpected(answer.error());
  if (answer->status != 200)
    return std::unexpected(
        fmt::format("{} {}: status {} ({})", method, call.url, answer->status, trimmed(answer->body)));
  return parse_json(answer->body);
}

struct ConsulAclObject {
  std::string what;  // description of the object, used in messages
  std::string kind;  // API path for creating the object
  std::string list;  // API path for listing objects of this kind
  boost::json::object body;
  std::string id{};  // used for deletion; empty if the object does not exist

  bool is(const Json& listed) const {
    const Json wanted = body;
    const auto keys = {"Name", "AuthMethod", "BindType", "BindName", "Selector"};
    return std::ranges::all_of(keys, [&](const char* key) { return text(listed, key) == text(wanted, key); });
  }
};

/// Returns the objects in creation order. HashiCorp's Nomad uses the same names, so either program can manage the
/// objects.
std::vector<ConsulAclObject> consul_acl_objects(const std::string& jwks_url, const std::string& ca) {
  using boost::json::array;
  using boost::json::object;
  constexpr const char* method = "nomad-workloads";
  constexpr const char* policy = "policy-nomad-tasks";
  constexpr const char* role = "nomad-default-tasks";
  object claims;
  for (const char* claim : {"consul_namespace", "nomad_namespace", "nomad_job_id", "nomad_task", "nomad_service"})
    claims[claim] = claim;
  object config{{"JWKSURL", jwks_url},
                {"JWTSupportedAlgs", array{"RS256"}},
                {"BoundAudiences", array{"consul.io"}},
                {"ClaimMappings", claims}};
  if (!ca.empty()) config["JWKSCACert"] = ca;
  std::string rules;
  for (const char* resource : {"node", "service", "key"})
    rules += fmt::format("{}_prefix \"\" {{\n  policy = \"read\"\n}}\n", resource);
  const auto binding = [&](const char* type, const char* name, const char* selector) {
    return object{{"AuthMethod", method}, {"BindType", type}, {"BindName", name}, {"Selector", selector}};
  };
  return {
      {"the auth method " + quoted(method), "auth-method", "auth-methods",
       object{
           {"Name", method}, {"Type", "jwt"}, {"DisplayName", method}, {"TokenLocality", "local"}, {"Config", config}}},
      {"the binding rule for services", "binding-rule", "binding-rules",
       binding("service", "${value.nomad_service}", R"("nomad_service" in value)")},
      {"the binding rule for tasks", "binding-rule", "binding-rules",
       binding("role", "nomad-${value.nomad_namespace}-tasks", R"("nomad_service" not in value)")},
      {"the policy " + quoted(policy), "policy", "policies", object{{"Name", policy}, {"Rules", rules}}},
      {"the role " + quoted(role), "role", "roles",
       object{{"Name", role}, {"Policies", array{object{{"Name", policy}}}}}}};
}

/// Asks for confirmation unless `yes` is set, then creates or deletes the objects. Returns the exit code.
int change_consul(Call& call, const io_real::net::http::HttpCall& consul, const std::vector<ConsulAclObject>& objects,
                  bool destroy, bool yes) {
  const std::string verb = destroy ? "deleted" : "created";
  std::string question = fmt::format("In Consul at {}, the following will be {}:\n", consul.url, verb);
  for (const ConsulAclObject& one : objects) question += fmt::format("  {}\n", one.what);
  if (!yes)
    if (const auto code = refused(call, question + "Continue? [y/N]", "Nothing was " + verb, "-y")) return *code;
  for (const ConsulAclObject& one : objects) {
    const auto done = destroy ? ask_consul_acl(call.io(), consul, "DELETE", one.kind + "/" + url_escaped(one.id))
                              : ask_consul_acl(call.io(), consul, "PUT", one.kind, one.body);
    if (!done) return call.fail(fmt::format("Error: {} was not {}: {}", one.what, verb, done.error()));
    call.output(fmt::format("{} {}", destroy ? "Deleted" : "Created", one.what));
  }
  if (!destroy)
    call.warn(
        "Consul now accepts workload identities. To issue them to jobs, set service_identity and task_identity in the "
        "servers' consul block.");
  return 0;
}

}  // namespace

int setup_consul(Call& call) {
  std::string jwks_url = "http://localhost:4646/.well-known/jwks.json", ca_file;
  bool destroy = false, yes = false;
  call.flags
      .add("jwks-url", jwks_url, "URL from which Consul fetches the public keys (JWKS) of the Nomad servers.", "url")
      .add("jwks-ca-file", ca_file, "CA certificate file for an HTTPS -jwks-url.", "file")
      .add("destroy", destroy, "Delete these objects, whoever created them.")
      .add("y", yes, "Skip the confirmation prompt.");
  if (!call.parse_flags_only()) return call.exit();
  const auto ca = ca_file.empty() ? std::string() : read_text_input(call.io(), ca_file);
  if (!ca) return call.fail("Error reading -jwks-ca-file: " + ca.error());
  const auto consul = consul_from_environment(call.io());
  if (!consul) return call.fail("Error initializing Consul client: " + consul.error());

  std::vector<ConsulAclObject> objects = consul_acl_objects(jwks_url, *ca);
  for (ConsulAclObject& one : objects) {
    const auto all = ask_consul_acl(call.io(), *consul, "GET", one.list);
    if (!all) return call.fail("Error querying Consul: " + all.error());
    for (const Json& listed : items(*all))
      if (one.is(listed)) one.id = text(listed, one.kind == "auth-method" ? "Name" : "ID");
    if (!destroy && !one.id.empty()) call.output(fmt::format("Consul already has {}", one.what));
  }
  std::erase_if(objects, [&](const ConsulAclObject& one) { return one.id.empty() == destroy; });
  if (destroy) std::ranges::reverse(objects);
  if (destroy && objects.empty()) call.output("Nothing to delete.");
  return objects.empty() ? 0 : change_consul(call, *consul, objects, destroy, yes);
}

}  // namespace agent::cli
