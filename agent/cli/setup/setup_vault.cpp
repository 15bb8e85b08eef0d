// `nomad setup vault` configures Vault to accept workload identities, the JWTs that Nomad servers sign for tasks.
#include <ranges>
#include <string>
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

// HashiCorp's Nomad uses the same names, so either program can manage these Vault objects.
constexpr const char* auth_path = "jwt-nomad";
constexpr const char* workloads = "nomad-workloads";  // name of both the role and its policy
constexpr std::uint16_t status_not_found = 404;

struct VaultSetupFlags {
  std::string jwks_url = "http://localhost:4646/.well-known/jwks.json", ca_file, kv_path = "secret";
  bool destroy = false, yes = false, check = false, verbose = false;
};

/// A Vault HTTP client configured from the standard VAULT_* environment variables.
class Vault {
 public:
  explicit Vault(Streams& io) : io_(io) {
    read("VAULT_ADDR", address_);
    read("VAULT_AGENT_ADDR", address_);
    read("VAULT_TLS_SERVER_NAME", tls_.server_name);
    read("VAULT_TOKEN", token_);
    read("VAULT_NAMESPACE", namespace_);
    read("VAULT_CACERT", tls_.ca_file);
    read("VAULT_CAPATH", tls_.ca_path);
    read("VAULT_CLIENT_CERT", tls_.cert_file);
    read("VAULT_CLIENT_KEY", tls_.key_file);
    std::string home;
    read("HOME", home);
    if (token_.empty() && !home.empty()) token_ = trimmed(read_text_input(io, home + "/.vault-token").value_or(""));
    while (address_.ends_with('/')) address_.pop_back();
  }
  const std::string& address() const { return address_; }

  std::expected<Json, ApiError> ask(const std::string& method, const std::string& path, const Json& body = {}) {
    io_real::net::http::HttpCall call{.method = method, .url = address_ + "/v1/" + path};
    call.tls = tls_;
    call.headers["X-Vault-Request"] = "true";
    if (!token_.empty()) call.headers["X-Vault-Token"] = token_;
    if (!namespace_.empty()) call.headers["X-Vault-Namespace"] = namespace_;
    if (!body.is_null()) call.body = boost::json::serialize(body);
    const auto answer = web_request(io_, call);
    if (!answer) return std::unexpected(ApiError{0, answer.error()});
    if (answer->status >= 300)
      return std::unexpected(ApiError{
          answer->status, fmt::format("{} {}: status {} ({})", method, path, answer->status, trimmed(answer->body))});
    return parse_json(answer->body).value_or(Json());
  }
  /// Returns whether the path exists. If the request fails, prints the error and returns nullopt.
  std::optional<bool> has(Call& call, const std::string& path) {
    const auto found = ask("GET", path);
    // Vault returns 400 for paths under an auth method that does not exist.
    if (found || found.error().status == status_not_found || found.error().status == 400) return found.has_value();
    call.error("Error querying Vault: " + found.error().text);
    return std::nullopt;
  }

 private:
  void read(const char* name, std::string& into) const {
    const auto value = io_.environment.find(name);
    if (value != io_.environment.end() && !value->second.empty()) into = value->second;
  }

  Streams& io_;
  std::string address_ = "https://127.0.0.1:8200", token_, namespace_;
  core::world::ClientTls tls_;
};

/// Returns a policy that lets each task read the secrets under NAMESPACE/JOB.
std::string policy_text(const std::string& accessor, const std::string& mount) {
  const auto claim = [&](const char* name) {
    return fmt::format("{{{{identity.entity.aliases.{}.metadata.{}}}}}", accessor, name);
  };
  const std::string of_namespace = claim("nomad_namespace");
  const std::string of_job = of_namespace + "/" + claim("nomad_job_id");
  std::string out;
  for (const auto& [path, capability] : {std::pair{"data/" + of_job + "/*", "read"},
                                         {"data/" + of_job, "read"},
                                         {"metadata/" + of_namespace + "/*", "list"},
                                         {"metadata/*", "list"}})
    out += fmt::format("path \"{}/{}\" {{\n  capabilities = [\"{}\"]\n}}\n", mount, path, capability);
  return out;
}

Json role_body() {
  return boost::json::object{{"role_type", "jwt"},
                             {"bound_audiences", "vault.io"},
                             {"user_claim", "/nomad_job_id"},
                             {"user_claim_json_pointer", true},
                             {"claim_mappings", boost::json::object{{"nomad_namespace", "nomad_namespace"},
                                                                    {"nomad_job_id", "nomad_job_id"},
                                                                    {"nomad_task", "nomad_task"}}},
                             {"token_type", "service"},
                             {"token_period", "30m"},
                             {"token_policies", boost::json::array{workloads}}};
}

/// A Vault object that this command creates. vault_parts() lists the objects in dependency order.
struct VaultPart {
  const char* what;
  std::string path;  // API path that returns status 200 if the object exists
};
std::vector<VaultPart> vault_parts() {
  return {{"the JWT auth method \"jwt-nomad\"", fmt::format("auth/{}/config", auth_path)},
          {"the policy \"nomad-workloads\"", fmt::format("sys/policies/acl/{}", workloads)},
          {"the role \"nomad-workloads\"", fmt::format("auth/{}/role/{}", auth_path, workloads)}};
}

std::expected<Json, ApiError> make_auth_method(Vault& vault, const VaultSetupFlags& flags, const std::string& ca) {
  boost::json::object config{{"jwks_url", flags.jwks_url},
                             {"jwt_supported_algs", boost::json::array{"EdDSA", "RS256"}},
                             {"default_role", workloads}};
  if (!ca.empty()) config["jwks_ca_pem"] = ca;
  auto enabled = vault.ask("POST", fmt::format("sys/auth/{}", auth_path), boost::json::object{{"type", "jwt"}});
  // An earlier attempt may have enabled the auth method already.
  if (!enabled && enabled.error().text.find("path is already in use") == std::string::npos) return enabled;
  return vault.ask("PUT", fmt::format("auth/{}/config", auth_path), config);
}

std::expected<Json, ApiError> make_policy(Vault& vault, const VaultSetupFlags& flags) {
  const auto method = vault.ask("GET", fmt::format("sys/auth/{}", auth_path));
  if (!method) return method;
  std::string accessor = text(*method, "accessor");
  if (accessor.empty()) accessor = text(at(*method, {"data", "accessor"}));
  return vault.ask("PUT", fmt::format("sys/policies/acl/{}", workloads),
                   boost::json::object{{"policy", policy_text(accessor, flags.kv_path)}});
}

int destroy_setup(Call& call, Vault& vault, const std::vector<VaultPart>& there, bool yes) {
  if (there.empty()) {
    call.output("Nothing to delete.");
    return 0;
  }
  std::string list;
  for (const VaultPart& part : there) list += fmt::format("  {}\n", part.what);
  if (!yes)
    if (const auto code = refused(call, "The following will be deleted from Vault:\n" + list + "Continue? [y/N]",
                                  "Nothing was deleted", "-y"))
      return *code;
  for (const VaultPart& part : std::views::reverse(there)) {
    const bool is_method = part.path.ends_with("/config");
    const auto done = vault.ask("DELETE", is_method ? fmt::format("sys/auth/{}", auth_path) : part.path);
    if (!done) return call.fail(fmt::format("Error deleting {}: {}", part.what, done.error().text));
    call.output(fmt::format("Deleted {}", part.what));
  }
  return 0;
}

int check_vault_identities(Call& call, bool verbose) {
  const auto found = call.api().get("/v1/operator/upgrade-check/vault-workload-identity");
  if (!found) return call.fail("Error checking the cluster: " + found.error().text);
  std::vector<Row> jobs{{"ID", "Namespace", "Type", "Status"}};
  for (const Json& job : items(*found, "JobsWithoutVaultIdentity"))
    jobs.push_back({text(job, "ID"), text(job, "Namespace"), text(job, "Type"), text(job, "Status")});
  std::vector<Row> nodes{{"ID", "Name", "Address", "Version", "Status"}};
  for (const Json& node : items(*found, "OutdatedNodes"))
    nodes.push_back({limit(text(node, "ID"), verbose ? full_id_length : short_id_length), text(node, "Name"),
                     text(node, "Address"), text(node, "Version"), text(node, "Status")});
  std::vector<std::string> sections;
  if (jobs.size() > 1) sections.push_back("Jobs Without Workload Identity for Vault\n" + format_table(jobs));
  if (nodes.size() > 1) sections.push_back("Outdated Nodes\n" + format_table(nodes));
  if (sections.empty()) sections.emplace_back("Nomad cluster is ready to use workload identities with Vault.");
  return call.print(*found, join(sections, "\n\n"));
}

}  // namespace

int setup_vault(Call& call) {
  VaultSetupFlags flags;
  call.flags
      .add("jwks-url", flags.jwks_url, "URL from which Vault fetches the public keys (JWKS) of the Nomad servers.",
           "url")
      .add("jwks-ca-file", flags.ca_file, "CA certificate file for an HTTPS -jwks-url.", "file")
      .add("kv-path", flags.kv_path, "Mount path of the KV version 2 secrets engine. Default \"secret\".", "path")
      .add("destroy", flags.destroy, "Delete these objects, whoever created them.")
      .add("y", flags.yes, "Skip the confirmation prompt.")
      .add("check", flags.check, "Change nothing; list the jobs and nodes that cannot use workload identities.")
      .add("verbose", flags.verbose, "With -check, show full IDs.");
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  if (flags.check) return check_vault_identities(call, flags.verbose);
  if (flags.verbose || call.wants_format())
    return call.usage("The -json, -verbose, and -t options can only be used with -check");
  while (flags.kv_path.ends_with('/')) flags.kv_path.pop_back();
  while (flags.kv_path.starts_with('/')) flags.kv_path.erase(0, 1);
  if (flags.kv_path.empty()) return call.usage("The -kv-path option must specify a non-empty mount path");
  std::string ca;
  if (!flags.ca_file.empty()) {
    auto read = read_text_input(call.io(), flags.ca_file);
    if (!read) return call.fail("Error reading -jwks-ca-file: " + read.error());
    ca = std::move(*read);
  }

  Vault vault(call.io());
  std::vector<VaultPart> there, lacking;
  for (const VaultPart& part : vault_parts()) {
    const auto found = vault.has(call, part.path);
    if (!found) return 1;
    (*found ? there : lacking).push_back(part);
  }
  if (flags.destroy) return destroy_setup(call, vault, there, flags.yes);
  for (const VaultPart& part : there) call.output(fmt::format("Vault already has {}", part.what));
  std::string list;
  for (const VaultPart& part : lacking) list += fmt::format("  {}\n", part.what);
  if (!lacking.empty() && !flags.yes) {
    const std::string question =
        fmt::format("In Vault at {}, the following will be created:\n{}Continue? [y/N]", vault.address(), list);
    if (const auto code = refused(call, question, "Nothing was created", "-y")) return *code;
  }
  for (const VaultPart& part : lacking) {
    const auto done = part.path.ends_with("/config")  ? make_auth_method(vault, flags, ca)
                      : part.path.starts_with("sys/") ? make_policy(vault, flags)
                                                      : vault.ask("PUT", part.path, role_body());
    if (!done) return call.fail(fmt::format("Error creating {}: {}", part.what, done.error().text));
    call.output(fmt::format("Created {}", part.what));
  }
  call.output(
      "\nVault is set up. Agents need this in their configuration:\n\n"
      "  vault {\n    enabled               = true\n"
      "    address               = \"" +
      vault.address() +
      "\"\n    jwt_auth_backend_path = \"jwt-nomad/\"\n"
      "    default_identity {\n      aud = [\"vault.io\"]\n      ttl = \"1h\"\n    }\n  }");
  return 0;
}

}  // namespace agent::cli
