// `cluster join`, `cluster leave` and `cluster reset`.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/serialize.hpp>
#include <filesystem>
#include <set>
#include <tuple>
#include "agent/cli/cluster/commands.hpp"
#include "agent/cli/cluster/machine.hpp"
#include "agent/cli/confirm.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/output/times.hpp"
#include "core/crypto/certificate.hpp"
#include "core/crypto/seal.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/invitation.hpp"

namespace agent::cli::cluster {
namespace {

constexpr std::int64_t one_second = 1'000'000'000;
constexpr std::int64_t max_clock_difference = 300 * one_second;
constexpr const char* pinned_file = "pinned-ca.pem";

std::string reason_of(const ApiError& error) { return error.body.empty() ? error.text : error.body; }

// Returns the CA that the token pins. The server is not trusted yet, so its other claims can only stop the join.
std::expected<std::string, std::string> examine_server(Call& call, Api& api, const Machine& machine,
                                                       const core::trust::Invitation& invitation, bool is_server) {
  const auto about = api.get("/v1/cluster/ca");
  if (!about) return std::unexpected(reason_of(about.error()));
  std::string pinned;
  for (const Json& authority : items(*about, "Authorities"))
    if (core::crypto::sha256(text(authority, "Certificate")) == invitation.authority_digest)
      pinned = text(authority, "Certificate");
  if (pinned.empty()) return std::unexpected("the join token is for another cluster: this server does not have its CA");
  const std::int64_t now = call.io().now();
  if (number(*about, "Time") < now - max_clock_difference || number(*about, "Time") > now + max_clock_difference)
    return std::unexpected(
        fmt::format("this machine's clock shows {}, but the cluster's shows {}; correct the clock first",
                    format_time(now), format_time(number(*about, "Time"))));
  const std::string region = text(*about, "Region");
  if (machine.config().region != "global" && machine.config().region != region)
    return std::unexpected(fmt::format(
        R"(this machine is configured for region "{}", but the cluster is "{}", and a managed cluster cannot federate)",
        machine.config().region, region));
  const auto has_signed = [&](const Json& authority) {
    return core::crypto::chain_problem(machine.credentials()->certificate, text(authority, "Certificate")).empty();
  };
  if (machine.credentials() && std::ranges::none_of(items(*about, "Authorities"), has_signed))
    return std::unexpected("this machine belongs to another cluster; run `nomad cluster reset` first");
  for (const Json& server : items(*about, "Servers")) {
    if ("https://" + text(server, "HTTPAddress") != api.options().address) continue;
    for (const char* port : {"RPCAddress", is_server ? "SerfAddress" : ""})
      if (const auto address = core::Address::parse(text(server, port)))
        if (const Done reached = reach(*address); !reached) return std::unexpected(reached.error());
  }
  api.options().tls = {.ca_file = machine.path(pinned_file), .server_name = core::trust::role_name(true, region)};
  return pinned;
}

Done enrol(Call& call, Machine& machine, const core::trust::Invitation& invitation, bool is_server) {
  std::vector<std::string> errors;
  for (const std::string& written : invitation.addresses) {
    const auto address = core::Address::parse(written, 4646);
    if (!address) return std::unexpected(fmt::format("\"{}\" is not IP or IP:PORT", written));
    Api api(call.io(), {.address = "https://" + address->text(),
                        .tls = {.skip_verify = true},
                        .patience = std::chrono::seconds(30),
                        .is_direct = true});
    const Done reached = reach(*address);
    const auto pinned =
        reached ? examine_server(call, api, machine, invitation, is_server) : std::unexpected(reached.error());
    if (!pinned) {
      if (std::ranges::count(errors, pinned.error()) == 0) errors.push_back(pinned.error());
      continue;
    }
    if (Done forgotten = machine.forget_original(*address); !forgotten) return forgotten;
    const auto request = machine.request(is_server, invitation.secret, address);
    if (Done saved = request ? machine.write(pinned_file, *pinned) : std::unexpected(request.error()); !saved)
      return saved;
    const Json body = *request;
    const auto joined = api.put("/v1/cluster/join", {}, &body);
    std::error_code ignored;
    std::filesystem::remove(machine.path(pinned_file), ignored);
    if (!joined && joined.error().status / 100 == 4) return std::unexpected(reason_of(joined.error()));
    if (joined) machine.set_private_services(truth(*joined, "PrivateServices"));
    if (const auto credentials =
            core::trust::parse_credentials(joined ? boost::json::serialize(at(*joined, "Credentials")) : ""))
      return machine.store(*credentials, text(*joined, "GossipKey"), text(*joined, "Token"));
    errors.push_back(joined ? "the server sent no credentials" : joined.error().text);
  }
  return std::unexpected(errors.empty() ? "the join token names no server; give one with -via"
                                        : fmt::format("{}", fmt::join(errors, "\n")));
}

// A dead node stays `ready` until its heartbeat is overdue, which takes minutes after a restore.
bool is_living_node(Call& call, const Json& node, const std::string& name) {
  constexpr int attempts = 3;
  if (text(node, "Name") != name || text(node, "Status") != "ready") return false;
  for (int attempt = 0; attempt < attempts; ++attempt, call.io().sleep(2 * one_second))
    if (call.api().get("/v1/client/metadata", {{"node_id", text(node, "ID")}})) return true;
  return false;
}

// Returns once no node of this name is both alive and draining.
Done drain_machine(Call& call, const std::string& name, core::Duration deadline) {
  std::set<std::string> asked;
  for (bool waits = true; std::exchange(waits, false); call.io().sleep(waits ? one_second / 2 : 0)) {
    const auto nodes = call.api().get("/v1/nodes");
    if (!nodes) return std::unexpected(nodes.error().text);
    for (const Json& node : items(*nodes)) {
      if (!is_living_node(call, node, name)) continue;
      const std::string path = "/v1/node/" + text(node, "ID");
      if (asked.insert(path).second) {
        call.output(
            fmt::format("Draining {}, for at most {}. `nomad job status JOB` shows what an allocation waits for", name,
                        go_duration(deadline.count())));
        const Json body = boost::json::object{{"DrainSpec", boost::json::object{{"Deadline", deadline.count()}}}};
        if (const auto begun = call.api().put(path + "/drain", {}, &body); !begun)
          return std::unexpected(begun.error().text);
        waits = true;
      }
      // Its tasks must have stopped before it is cut off.
      const auto allocs = call.api().get(path + "/allocations");
      waits = waits || truth(node, "Drain") || !allocs || std::ranges::any_of(items(*allocs), [](const Json& alloc) {
                return text(alloc, "DesiredStatus") != "run" && text(alloc, "ClientStatus") == "running";
              });
    }
  }
  return {};
}

// A server that has left Raft can no longer forward requests.
void ask_another_server(Call& call, const std::string& name) {
  const Json machines = call.api().get("/v1/cluster/members").value_or(Json());
  if (std::ranges::none_of(items(machines),
                           [&](const Json& one) { return text(one, "Name") == name && text(one, "Role") == "server"; }))
    return;
  for (const Json& other : items(machines)) {
    if (text(other, "Name") == name || text(other, "Role") != "server" || truth(other, "Leaving")) continue;
    Api trial = call.api();
    trial.options().servers.reset();
    trial.options().address = "https://" + text(other, "HTTPAddress");
    trial.options().patience = std::chrono::seconds(3);
    if (!trial.get("/v1/cluster/ca")) continue;
    call.api().options().address = trial.options().address;
    call.api().options().servers.reset();
    return;
  }
}

Done remove_machine(Call& call, const std::string& name, std::optional<core::Duration> drain_deadline) {
  const std::string path = "/v1/cluster/member/" + url_escaped(name);
  if (const auto allowed = call.api().remove(path, {{"dry_run", "true"}}); !allowed)
    return std::unexpected(reason_of(allowed.error()));
  ask_another_server(call, name);
  if (Done drained = drain_deadline ? drain_machine(call, name, *drain_deadline) : Done(); !drained) return drained;
  Json result;
  for (const std::int64_t until = call.io().now() + 60 * one_second;; call.io().sleep(one_second / 4)) {
    const auto step = call.api().remove(path);
    result = step.value_or(Json());
    if (step ? truth(*step, "Removed") : step.error().status == 404) break;
    if (call.io().now() > until)
      return std::unexpected((step ? "the server is still a Raft peer" : reason_of(step.error())) +
                             ". Run this command again to finish");
  }
  // This fails harmlessly for a client.
  std::ignore = call.api().put("/v1/agent/force-leave", {{"node", name}, {"prune", "true"}});
  call.output(fmt::format("Removed {} and revoked its key", name));
  if (const std::string when = text(result, "GossipKeyReplacement"); !when.empty())
    call.output(when == "now" ? "The other servers now replace the gossip key"
                              : "The other servers replace the gossip key once all of them are upgraded");
  if (truth(result, "TwoVoters"))
    call.warn(
        "Warning: two voting servers remain. If either one fails, the other has no quorum. Add a third server "
        "with `nomad cluster join -server`");
  return {};
}

// Returns the error if the machine has volumes, whose data a drain does not move.
Done require_no_volumes(Call& call, const std::string& name) {
  const Json nodes = call.api().get("/v1/nodes").value_or(Json());
  for (const Json& node : items(nodes)) {
    if (!is_living_node(call, node, name)) continue;
    const Json volumes = call.api()
                             .get("/v1/volumes", {{"type", "host"}, {"node_id", text(node, "ID")}, {"namespace", "*"}})
                             .value_or(Json());
    if (size(volumes) > 0)
      return std::unexpected(
          fmt::format("{} has the host volume \"{}\", whose data does not move. Copy the data and delete the volume, "
                      "or pass -leave-volumes",
                      name, text(items(volumes).front(), "Name")));
  }
  return {};
}

}  // namespace

int join_cluster(Call& call) {
  Machine machine(call, true);
  bool is_server = false;
  std::string file;
  std::string via;
  call.flags.add("server", is_server, "Join as a server that also runs tasks.")
      .add("token-file", file, "File with the join token. Default: NOMAD_JOIN_TOKEN, or else standard input.", "file")
      .add("via", via, "A server's IP address, instead of those in the token.", "ip[:port]");
  if (!call.parse()) return call.exit();
  if (!call.args.empty())
    return call.usage("This command takes no arguments, because other users can see them. It asks for the token.");
  Done done = machine.read();
  if (done && !machine.credentials() && !machine.config().managed) done = machine.require_unused();
  if (!done) return exit_code(call, done);
  const std::string variable = call.io().environment["NOMAD_JOIN_TOKEN"];
  const auto token = !file.empty()      ? read_text_input(call.io(), file)
                     : variable.empty() ? read_secret(call, "Join token: ")
                                        : variable;
  auto invitation = token ? core::trust::parse_invitation(*token) : std::unexpected(token.error());
  if (invitation && !via.empty()) invitation->addresses = {via};
  done = invitation ? enrol(call, machine, *invitation, is_server) : std::unexpected(invitation.error());
  const auto runs = done ? machine.start() : std::unexpected(done.error());
  if (!runs) return call.fail("Error: " + runs.error());
  if (*runs)
    call.output(fmt::format("\n{} has joined as a {}.", machine.credentials()->name, is_server ? "server" : "client"));
  if (!is_server) call.output("Run further commands on a server, or here with a file from `nomad connection create`.");
  return 0;
}

int leave(Call& call) {
  Machine machine(call, false);
  core::Duration deadline = std::chrono::minutes(10);
  bool no_drain = false;
  bool leaves_volumes = false;
  call.flags.add("deadline", deadline, "Time after which the drain stops the remaining tasks. Default 10m.")
      .add("leave-volumes", leaves_volumes, "Remove a living machine although it has dynamic host volumes.")
      .add("no-drain", no_drain, "Shut the machine out at once. Its tasks are replaced, but may keep running there.");
  if (!call.parse_one("<name>")) return call.exit();
  if (deadline <= core::Duration{}) return call.usage("-deadline must be positive");
  const std::string& name = call.args[0];
  // The name alone could be that of a machine in another cluster.
  const bool is_own = machine.read() && machine.credentials() && machine.credentials()->name == name &&
                      call.api().get("/v1/cluster/credentials/" + machine.credentials()->key_id);
  Done done = leaves_volumes || no_drain ? Done() : require_no_volumes(call, name);
  if (done) done = remove_machine(call, name, no_drain ? std::nullopt : std::optional(deadline));
  if (done && !(is_own && machine.reset()))
    call.output("If the machine still runs, stop its agent and delete its key there with `nomad cluster reset`");
  return exit_code(call, done);
}

int reset(Call& call) {
  Machine machine(call, false);
  bool is_confirmed = false;
  call.flags.add("yes", is_confirmed, "Do not ask for confirmation.");
  if (!call.parse_flags_only()) return call.exit();
  if (const Done read = machine.read(); !read) return exit_code(call, read);
  if (!machine.credentials() && !machine.config().managed)
    return call.fail("Error: this machine is not in a managed cluster");
  if (!is_confirmed)
    if (const auto code = refused(call, "Delete this machine's key and its copy of the cluster's state? [y/N]",
                                  "Nothing was deleted"))
      return *code;
  const std::string name = machine.credentials() ? machine.credentials()->name : "NAME";
  const Done done = machine.reset();
  if (done)
    call.output(
        fmt::format("Tasks that were not drained keep running until this machine reboots or joins again\n"
                    "If `nomad cluster members` still lists this machine, run `nomad cluster leave {}` on a server",
                    name));
  return exit_code(call, done);
}

}  // namespace agent::cli::cluster
