#include "agent/cli/ingress/commands.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/json/object.hpp>

#include "agent/cli/families/families.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "core/base/text.hpp"
#include "core/crypto/certificate.hpp"
#include "core/describe/hash.hpp"
#include "core/describe/json.hpp"
#include "core/server/leader/ingress/records.hpp"

namespace agent::cli::ingress {
namespace {

using boost::json::object;
using core::server::ingress::own_namespace;
using core::server::ingress::path_of;

constexpr const char* job_path = "/v1/job/ingress";
constexpr const char* lets_encrypt = "https://acme-v02.api.letsencrypt.org/directory";
constexpr const char* policy_rules = R"(namespace "nomad-ingress" {
  variables {
    path "*" { capabilities = ["list", "read"] }
    path "results/*" { capabilities = ["write"] }
  }
})";

const std::map<std::string, std::string>& job_files() {
  static const std::map<std::string, std::string> files{
#include "ingress_files.inc"
  };
  return files;
}
std::string revision() { return fmt::format("{:016x}", core::describe::hash_of(job_files())); }

/// Returns null for what does not exist.
std::expected<Json, ApiError> find(Call& call, const std::string& path) {
  call.api().options().name_space = own_namespace;
  auto found = call.api().get(path);
  return !found && found.error().status == 404 ? Json() : found;
}

std::expected<Json, ApiError> put(Call& call, const std::string& path, const Json& body) {
  return call.api().put(path, {}, &body);
}

// These values become arguments of lego, and parts of its paths.
std::string defect_of(const Json& settings) {
  if (!RE2::FullMatch(text(settings, "email"), R"(\w[\w.+'-]{0,63}@[\w.-]{1,180})"))
    return "-email needs an e-mail address for the account at the CA";
  if (!RE2::FullMatch(text(settings, "directory"), R"(https://[\w.-]+(:\d+)?(/[!-~]*)?)"))
    return "-acme-directory needs a URL that begins with https://";
  return text(settings, "host_network").empty() ? "-host-network needs a name" : "";
}

// Only a leader that has this feature creates the account.
std::expected<void, ApiError> await_account(Call& call) {
  for (int tries = 0; tries < 100; ++tries, call.io().sleep(200'000'000))
    if (const auto account = find(call, "/v1/var/account"); account && !account->is_null()) return {};
  return std::unexpected(ApiError{0, "the servers have not created an ACME account; they may be too old"});
}

std::expected<Json, ApiError> install(Call& call, const Json& settings, bool are_new) {
  auto done = find(call, fmt::format("/v1/namespace/{}", own_namespace));
  if (done && done->is_null())
    done = put(call, "/v1/namespace", object{{"Name", own_namespace}, {"Description", "Made by nomad ingress enable"}});
  if (!done) return done;
  done = put(call, fmt::format("/v1/acl/policy/{}", own_namespace),
             object{{"Name", own_namespace},
                    {"Rules", policy_rules},
                    {"JobACL", object{{"Namespace", own_namespace}, {"JobID", core::server::ingress::own_job}}}});
  if (!done && done.error().status != 400) return done;  // 400: ACLs are disabled
  done = are_new ? put(call, "/v1/var/settings", object{{"Items", settings}}) : Json();
  if (!done) return done;
  if (const auto account = await_account(call); !account) return std::unexpected(account.error());
  object files;
  for (const auto& [name, content] : job_files()) files[name] = core::describe::to_base64(content);
  done = put(call, "/v1/jobs/parse",
             object{{"JobHCL", job_files().at("ingress.nomad")},
                    {"VariableFlags", object{{"host_network", at(settings, "host_network")}, {"revision", revision()}}},
                    {"Files", files}});
  return done ? put(call, "/v1/jobs", object{{"Job", *done}}) : done;
}

int enable(Call& call) {
  std::map<std::string, std::optional<std::string>> given;
  std::optional<std::string> ca_file;
  bool detach = false;
  call.flags
      .add("email", given["email"], "Contact address of the account at the CA. Required the first time.", "address")
      .add("acme-directory", given["directory"], "Directory URL of the ACME server. Default: Let's Encrypt.", "url")
      .add("acme-ca-file", ca_file, "CA certificates that verify the ACME server. Default: the machines' own.", "path")
      .add("host-network", given["host_network"], "Host network of ports 80 and 443. Default public.", "name")
      .add("detach", detach, "Return without waiting for the proxies to start.");
  if (!call.parse_flags_only()) return call.exit();
  if (ca_file) {
    const auto pem = ca_file->empty() ? std::string() : read_text_input(call.io(), *ca_file);
    if (!pem) return call.fail("Error reading -acme-ca-file: " + pem.error());
    if (!ca_file->empty() && !core::crypto::is_certificate(*pem))
      return call.fail("Error reading -acme-ca-file: it has no PEM certificate");
    given["ca"] = *pem;
  }
  const auto stored = find(call, "/v1/var/settings");
  if (!stored) return call.fail("Error enabling ingress: " + stored.error().text);
  object settings{{"email", ""}, {"directory", lets_encrypt}, {"ca", ""}, {"host_network", "public"}};
  for (const auto& [name, value] : members(*stored, "Items")) settings[name] = *value;
  // The previous server's CA would keep lego from trusting any other.
  if (given["directory"] && *given["directory"] != text(settings, "directory")) settings["ca"] = "";
  for (const auto& [name, value] : given)
    if (value) settings[name] = *value;
  if (const std::string defect = defect_of(settings); !defect.empty()) return call.usage(defect);
  const auto answer = install(call, settings, Json(settings) != at(*stored, "Items"));
  if (!answer) return call.fail("Error enabling ingress: " + answer.error().text);
  if (const int code = detach ? 0 : monitor_submission(call, *answer, false, false); code != 0) return code;
  call.output(
      fmt::format("Ingress is enabled, with certificates from {} under its terms of service.\n"
                  R"(To publish a service, add tags = ["ingress.host=NAME"] to it.)",
                  text(settings, "directory")));
  return 0;
}

int disable(Call& call) {
  if (!call.parse_flags_only()) return call.exit();
  auto done = find(call, job_path);
  if (done && !done->is_null()) done = call.api().remove(job_path);
  if (!done) return call.fail("Error disabling ingress: " + done.error().text);
  // The ports are free only when the tasks have ended.
  for (int tries = 0; tries < 100; ++tries, call.io().sleep(200'000'000)) {
    const Json allocs = find(call, std::string(job_path) + "/allocations").value_or(Json());
    if (std::ranges::none_of(items(allocs), [](const Json& one) { return text(one, "ClientStatus") == "running"; }))
      break;
  }
  call.output("Ingress is disabled. Its settings, certificates and the owners of host names are kept.");
  return 0;
}

int status(Call& call) {
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  std::string error;
  const auto get = [&](const std::string& path) {
    const auto found = find(call, path);
    if (!found) error = found.error().text;
    return found.value_or(Json());
  };
  const auto variable = [&](const std::string& path) { return at(get("/v1/var/" + path), "Items"); };
  const Json job = get(job_path), settings = variable("settings"), paths = get("/v1/vars");
  const Json allocs = get(std::string(job_path) + "/allocations");
  const auto proxies = std::ranges::count_if(items(allocs), [](const Json& alloc) {
    return text(alloc, "ClientStatus") == "running" && text(at(alloc, {"TaskStates", "haproxy", "State"})) == "running";
  });
  const std::string state = job.is_null() || truth(job, "Stop")                 ? "disabled"
                            : text(at(job, {"Meta", "revision"})) == revision() ? "enabled"
                                                                                : "enabled by another release";
  boost::json::array hosts;
  std::vector<Row> rows{{"Host", "Namespace", "Instances", "Certificate Expires"}};
  std::string errors;
  for (const Json& one : items(paths)) {
    if (!text(one, "Path").starts_with("hosts/")) continue;
    const Json host = variable(text(one, "Path"));
    const std::string name = text(host, "name"), failure = text(variable(path_of("orders", name)), "error");
    const auto end = core::base::parse_number<std::uint32_t>(text(variable(path_of("certificates", name)), "expires"));
    const std::string expires = end ? format_time(std::int64_t{*end} * std::nano::den) : "";
    const std::size_t instances = core::base::split(text(host, "servers"), " ").size();
    const bool is_unused = text(host, "unused") == "true";
    hosts.push_back(object{{"Name", name},
                           {"Namespace", text(host, "namespace")},
                           {"Instances", instances},
                           {"Unused", is_unused},
                           {"Expires", expires},
                           {"Error", failure}});
    rows.push_back({name, text(host, "namespace"), is_unused ? "unused" : std::to_string(instances), expires});
    if (!failure.empty() && !is_unused) errors += fmt::format("\n\nThe last order for {} failed: {}", name, failure);
  }
  if (!error.empty()) return call.fail("Error querying ingress: " + error);
  const std::string head = format_pairs(
      {{"Status", state}, {"Proxies", std::to_string(proxies)}, {"ACME Directory", text(settings, "directory")}});
  return call.print(
      object{{"Status", state}, {"Proxies", proxies}, {"Directory", text(settings, "directory")}, {"Hosts", hosts}},
      head + "\n\n" + (hosts.empty() ? "No host names" : format_table(rows)) + errors);
}

constexpr Command ingress_commands[] = {
    family("ingress", "Serve HTTPS by host name"),
    {.name = "ingress disable",
     .arguments = options,
     .synopsis = "Stop the proxies",
     .help = "Stops the proxies, and with them the renewals. Settings and certificates are kept.",
     .run = disable},
    {.name = "ingress enable",
     .arguments = options,
     .synopsis = "Run the proxies, or update them",
     .help = "Runs HAProxy on ports 80 and 443 of every client, for the services with a tag ingress.host=NAME. It gets "
             "their certificates with lego, and accepts the CA's terms of service. The clients need the packages "
             "haproxy, lego and curl. Options that are left out keep their values.",
     .run = enable,
     .examples = "nomad ingress enable -email ops@example.com"},
    {.name = "ingress status",
     .arguments = options,
     .synopsis = "List the host names and their certificates",
     .help = "Shows each host name's namespace, serving instances and certificate, and why an order has failed.",
     .run = status},
};

}  // namespace

std::span<const Command> ingress_family() { return ingress_commands; }

}  // namespace agent::cli::ingress
