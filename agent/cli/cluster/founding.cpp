#include "agent/cli/cluster/founding.hpp"

#include <fmt/format.h>
#include <filesystem>
#include "agent/cli/cluster/commands.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/migrate/seed.hpp"
#include "agent/cli/setup/certificates.hpp"
#include "core/base/text.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/invitation.hpp"

namespace agent::cli::cluster {
namespace {

Done move_folder(const std::string& from, const std::string& to) {
  std::error_code error;
  std::filesystem::rename(from, to, error);
  if (error) return std::unexpected(fmt::format("move {}: {}", from, error.message()));
  return migrate::sync_folder(std::filesystem::path(to).parent_path());
}

}  // namespace

std::expected<core::server::Founder, std::string> founder_of(Call& call, Machine& machine) {
  const core::WallTime now{call.io().now()};
  if (std::string why = core::trust::clock_problem(now); !why.empty()) return std::unexpected(std::move(why));
  const auto request = machine.request(true, "", std::nullopt);
  auto member = request ? core::trust::read_join_request(*request) : std::unexpected(request.error());
  if (!member) return std::unexpected(member.error());
  const config::AgentConfig& config = machine.config();
  const std::string client_dir =
      config.client.state_dir.empty() ? config.data_dir + "/client" : config.client.state_dir;
  const std::string node_id = read_file({}, client_dir + "/client-id").value_or("");
  return core::server::Founder{std::move(*member), random_secret(), now, machine.credentials(),
                               std::string(core::base::trimmed(node_id))};
}

Done move_state_aside(Call& call, const Machine& machine, const char* command) {
  if (!file_exists({}, machine.server_dir())) return {};
  const std::string aside = fmt::format("{}.before-{}-{}", machine.server_dir(), command, call.io().now() / 1'000'000);
  const Done moved = move_folder(machine.server_dir(), aside);
  if (moved) call.output("Moved the previous state to " + aside);
  return moved;
}

// The previous state stays in its place until everything is written, so that the command can be repeated.
Done store_founded(Call& call, Machine& machine, core::server::Founded founded, const char* command) {
  const std::string next = machine.server_dir() + ".next";
  std::error_code ignored;
  std::filesystem::remove_all(next, ignored);
  Done done =
      migrate::write_seed({founded.server_id, "", founded.snapshot.name, std::move(founded.snapshot.bytes), ""}, next);
  if (done) done = machine.store(founded.credentials, founded.gossip_key, founded.token);
  if (done) done = move_state_aside(call, machine, command);
  if (done) done = move_folder(next, machine.server_dir());
  if (done) call.output(fmt::format("Wrote {} (the cluster's state, with its CA)", machine.server_dir()));
  return done;
}

Done start_and_invite(Call& call, Machine& machine) {
  const auto runs = machine.start();
  if (!runs) return std::unexpected(runs.error());
  if (!*runs) {
    call.output("Then get a token for other machines with: nomad cluster token create [-server]");
    return {};
  }
  Api api = machine.api();
  const auto server = new_join_token(api, true, 2);
  const auto client = new_join_token(api, false, 0);
  if (!server || !client)
    return std::unexpected("the cluster runs, but no join token was created: " +
                           (server ? client : server).error().text);
  call.output(fmt::format(
      "\nThe cluster runs at {}. These tokens are secret, and valid for {} hours.\n\n"
      "To add two servers, run `nomad cluster join -server` on each and enter:\n\n  {}\n\n"
      "To add clients, run `nomad cluster join` on each and enter:\n\n  {}\n\nOpen the web UI with `nomad ui`.",
      api.options().address, default_token_ttl / std::chrono::hours(1), text(*server, "Token"),
      text(*client, "Token")));
  return {};
}

namespace {

// While this file exists, the credentials belong to no cluster that has ever run.
constexpr const char* unfinished_file = "unfinished";

Done create_cluster(Call& call, Machine& machine, core::model::ClusterTrust settings) {
  if (Done read = machine.read(); !read) return read;
  const bool is_founded = machine.credentials() && file_exists({}, machine.server_dir());
  if (!is_founded && machine.credentials() && !file_exists({}, machine.path(unfinished_file)))
    return std::unexpected(
        "this machine belongs to a cluster. To create another, run `nomad cluster reset` first; to recover lost "
        "servers, see `nomad cluster restore`");
  if (Done unused = is_founded ? Done() : machine.require_unused(); !unused) return unused;
  const auto founder = founder_of(call, machine);
  if (!founder) return std::unexpected(founder.error());
  if (is_founded) {
    call.output("This machine is a server already. Its files stay as they are.");
    if (!settings.server_names.empty()) call.warn("Warning: -server-name has no effect on an existing cluster");
  } else {
    settings.region = machine.config().region;
    auto founded = core::server::found_cluster(*founder, std::move(settings));
    Done done = founded ? machine.write(unfinished_file, "") : std::unexpected(founded.error());
    if (done) done = store_founded(call, machine, std::move(*founded), "init");
    if (!done) return done;
  }
  std::error_code ignored;
  std::filesystem::remove(machine.path(unfinished_file), ignored);
  return start_and_invite(call, machine);
}

}  // namespace

int init(Call& call) {
  Machine machine(call, true);
  core::Duration ttl = core::trust::default_certificate_ttl;
  call.flags.add("certificate-ttl", ttl,
                 "Lifetime of the machines' certificates, from 1m to 8760h. Default 2160h (90 days).");
  std::vector<std::string> names;
  call.flags.add("server-name", names,
                 "A further DNS name or IP address in the servers' certificates, such as a load balancer's. Can be "
                 "repeated.",
                 "name");
  if (!call.parse_flags_only()) return call.exit();
  for (const std::string& name : names)
    if (const std::string why = core::trust::server_name_problem(name); !why.empty())
      return call.usage(fmt::format("-server-name \"{}\": {}", name, why));
  if (ttl < std::chrono::minutes(1) || ttl > std::chrono::days(365))
    return call.usage("-certificate-ttl must be from 1m to 8760h");
  return exit_code(call, create_cluster(call, machine, {.certificate_ttl = ttl, .server_names = std::move(names)}));
}

}  // namespace agent::cli::cluster
