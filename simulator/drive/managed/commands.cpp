#include "simulator/drive/managed/commands.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include "core/crypto/seal.hpp"
#include "core/server/founding/stored_state.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/generation.hpp"
#include "core/trust/invitation.hpp"

namespace simulator {
namespace {

constexpr core::Duration command_timeout = std::chrono::seconds(10);
constexpr core::Duration witness_timeout = std::chrono::seconds(2);

std::string text_in(const boost::json::value& answer, const char* key) {
  const boost::json::value* const found = answer.as_object().if_contains(key);
  return found == nullptr ? "" : std::string(found->as_string());
}

}  // namespace

boost::json::object ClusterCommands::join_request(NodeId node, const std::string& secret) {
  const auto at = [&](std::uint16_t port) { return scene_.world.address(node, port).text(); };
  return core::trust::join_request({.name = scene_.cluster.name(node),
                                    .server = scene_.cluster.is_server(node),
                                    .http_address = at(io_sim::World::http_port),
                                    .rpc_address = at(io_sim::World::rpc_port),
                                    .serf_address = at(io_sim::World::serf_port)},
                                   scene_.machines.key(node), secret);
}

core::server::Founder ClusterCommands::founder_of(NodeId node) {
  return {core::trust::read_join_request(join_request(node, "")).value(),
          core::crypto::sha256(fmt::format("founding {}", ++foundings_)), now_on(node),
          scene_.machines.credentials(node), scene_.machines.file(node, "client", "client-id").value_or("")};
}

// The operator's token is added as by `nomad connection create`. The founder's own ends with its membership.
void ClusterCommands::init(NodeId node, core::Duration certificate_ttl) {
  const core::server::Founder founder = founder_of(node);
  const std::string& region = scene_.cluster.plan(node).config->region;
  auto founded = core::server::found_cluster(founder, {.region = region, .certificate_ttl = certificate_ttl}).value();
  core::state::State state = core::server::stored_state({}, {{}, {founded.snapshot}, ""}).value();
  core::model::AclToken token;
  token.accessor_id = "6f1a1c4e-0000-4000-8000-7a1f00000002";
  token.secret_id = scene_.cluster.operator_token();
  token.name = "operator";
  token.type = core::model::management_token;
  token.create_time = founder.now;
  const core::state::AclTokenRecord row{std::make_shared<const core::model::AclToken>(std::move(token))};
  core::check(state.apply(state.log_index() + 1, core::state::PutRows{{{row}}, founder.now}).error.empty(),
              "a new cluster takes the operator's token");
  founded.snapshot = core::server::first_snapshot(state, founded.server_id, founder.member.rpc_address);
  scene_.machines.store_founded(node, founded, false);
}

void ClusterCommands::join(NodeId node, const Done& done) {
  const std::string body = fmt::format(R"({{"Role": "{}", "MaxUses": 1, "TTL": 43200000000000}})",
                                       scene_.cluster.is_server(node) ? "server" : "client");
  scene_.ask(scene_.some_server(), "PUT", "/v1/cluster/tokens", body, command_timeout,
             [this, node, done](std::uint16_t status, const std::string& answer) {
               if (status != 200) return done(false);
               auto invitation = core::trust::parse_invitation(text_in(boost::json::parse(answer), "Token")).value();
               join_at(node, invitation.secret, std::move(invitation.addresses), done);
             });
}

void ClusterCommands::join_at(NodeId node, const std::string& secret, Addresses addresses, const Done& done) {
  ManagedMachines& machines = scene_.machines;
  if (addresses.empty() || !machines.is_in_service(node) || machines.is_copy(node)) return done(false);
  const auto server = machines.reached(node, core::Address::parse(addresses.front()).value());
  addresses.erase(addresses.begin());
  const auto answered = [=, this, &machines, key = machines.key(node)](std::uint16_t status, const std::string& text) {
    // A fault may have ended the command.
    if (!machines.is_in_service(node) || machines.file(node, core::trust::folder, core::trust::key_file) != key)
      return done(false);
    if (status / 100 == 4) {
      scene_.tell(fmt::format("{} may not join: {}", scene_.cluster.name(node), text));
      if (!machines.credentials(node)) machines.reset(node);
      return done(false);
    }
    if (status != 200) return join_at(node, secret, addresses, done);
    const boost::json::value answer = boost::json::parse(text);
    scene_.tell(fmt::format("{} joins the managed cluster", scene_.cluster.name(node)));
    if (scene_.cluster.is_server(node)) scene_.coverage.reached("a server joined with a token");
    scene_.world.kill(node);
    machines.store_joined(node,
                          core::trust::parse_credentials(boost::json::serialize(answer.at("Credentials"))).value(),
                          text_in(answer, "GossipKey"));
    on_stored(node);
    scene_.world.start(node);
    done(true);
  };
  scene_.ask(server, "PUT", "/v1/cluster/join", boost::json::serialize(join_request(node, secret)), command_timeout,
             answered);
}

void ClusterCommands::leave(const std::string& name, const Done& done) {
  auto server = scene_.some_server();
  // A server that has left Raft cannot forward requests.
  if (server && scene_.cluster.name(*server) == name) return done(false);
  remove_member(name, server, scene_.world.now() + std::chrono::minutes(1), done);
}

void ClusterCommands::remove_member(const std::string& name, std::optional<NodeId> server, TrueTime until,
                                    const Done& done) {
  const auto answered = [=, this](std::uint16_t status, const std::string& answer) {
    // The step that removes a Raft peer has no body.
    if (status == 404 || (status == 200 && !answer.empty() && boost::json::parse(answer).at("Removed").as_bool())) {
      scene_.ask(server, "PUT", "/v1/agent/force-leave?prune=true&node=" + name, "", command_timeout,
                 [](std::uint16_t, const std::string&) {});
      return done(true);
    }
    if (status != 200 || scene_.world.now() > until) return done(false);
    scene_.world.at(scene_.world.now() + std::chrono::milliseconds(250),
                    [=, this] { remove_member(name, server, until, done); });
  };
  scene_.ask(server, "DELETE", "/v1/cluster/member/" + name, "", command_timeout, answered);
}

std::optional<core::state::State> ClusterCommands::stored_state(NodeId node) const {
  io_sim::Disk& disk = scene_.world.disk(node);
  auto state =
      core::server::stored_state({{}, disk.read("server/raft/wal"), ""}, {{}, disk.read("server/raft/snapshots"), ""});
  return state && core::trust::trust_of(*state) != nullptr ? std::optional(std::move(*state)) : std::nullopt;
}

std::optional<core::server::Backup> ClusterCommands::own_backup(NodeId node) const {
  const auto state = scene_.machines.credentials(node) ? stored_state(node) : std::nullopt;
  if (!state) return std::nullopt;
  return core::server::open_backup(core::server::archive_of(*state, now_on(node)).value(), now_on(node)).value();
}

// The real command tells a drill's leader from its own cluster's by the CA.
void ClusterCommands::unless_led(NodeId node, Addresses witnesses, Chains chains, const Witnessed& then) {
  if (witnesses.empty()) return then(std::move(chains));
  const auto witness = scene_.machines.reached(node, core::Address::parse(witnesses.front()).value());
  witnesses.erase(witnesses.begin());
  if (witness && scene_.world.is_up(*witness)) chains.push_back(scene_.world.certificate(*witness));
  const auto answered = [=, this](std::uint16_t status, const std::string& leader) {
    if (status != 200 || boost::json::parse(leader).as_string().empty() || scene_.machines.is_drill(*witness))
      return unless_led(node, witnesses, chains, then);
    scene_.tell(fmt::format("the recovery on {} is refused, because {} has a leader", scene_.cluster.name(node),
                            scene_.cluster.name(*witness)));
    scene_.coverage.reached("a recovery was refused because of a leader");
    then(std::nullopt);
  };
  scene_.ask(witness, "GET", "/v1/status/leader", "", witness_timeout, answered);
}

bool ClusterCommands::take_over(NodeId node, core::server::Backup backup, Chains chains, const char* command) {
  const std::string source =
      fmt::format("index {} of {}", backup.index, core::trust::generation_name(backup.trust.generation));
  core::server::Founder founder = founder_of(node);
  founder.witnessed = std::move(chains);
  const auto founded = core::server::begin_generation(founder, std::move(backup));
  scene_.tell(fmt::format("`cluster {}` on {}, from {}: {}", command, scene_.cluster.name(node), source,
                          founded ? core::trust::generation_name(founded->generation) : founded.error()));
  if (founded) {
    scene_.machines.store_founded(node, *founded, false);
    scene_.cluster.note_started(node);
    on_stored(node);
  }
  scene_.world.start(node);
  return founded.has_value();
}

void ClusterCommands::recover(NodeId node, const Done& done) {
  const auto before = own_backup(node);
  if (!before) return done(false);
  unless_led(node, core::server::witnesses(*before, scene_.machines.credentials(node)), {},
             [=, this](const std::optional<Chains>& chains) {
               if (!chains || scene_.machines.is_copy(node) || scene_.machines.is_drill(node) || !own_backup(node))
                 return done(false);
               scene_.world.kill(node);
               const bool has_succeeded = take_over(node, own_backup(node).value(), *chains, "recover");
               if (has_succeeded) scene_.coverage.reached("a cluster was recovered from a survivor");
               done(has_succeeded);
             });
}

void ClusterCommands::restore(NodeId node, const std::string& archive, bool reinstalls, const Done& done) {
  const auto backup = std::make_shared<core::server::Backup>(core::server::open_backup(archive, now_on(node)).value());
  const auto credentials = reinstalls ? std::nullopt : scene_.machines.credentials(node);
  if (credentials && !core::server::is_of_cluster(*credentials, *backup)) return done(false);
  unless_led(node, core::server::witnesses(*backup, credentials), {}, [=, this](const std::optional<Chains>& chains) {
    if (!chains || scene_.machines.is_copy(node) || scene_.machines.is_drill(node)) return done(false);
    scene_.world.kill(node);
    if (reinstalls) {
      scene_.tell(fmt::format("{} is installed anew", scene_.cluster.name(node)));
      scene_.world.reformat(node);
      scene_.cluster.note_replaced(node);
    }
    const bool has_succeeded = take_over(node, std::move(*backup), *chains, "restore");
    if (has_succeeded) scene_.coverage.reached("a cluster was restored from a backup");
    done(has_succeeded);
  });
}

void ClusterCommands::restore_new_cluster(NodeId node, const std::string& archive) {
  scene_.tell(fmt::format("`cluster restore -new-cluster` on {}", scene_.cluster.name(node)));
  auto backup = core::server::open_backup(archive, now_on(node)).value();
  scene_.machines.store_founded(node, core::server::found_copy(founder_of(node), std::move(backup)).value(), true);
  scene_.cluster.note_replaced(node);
  scene_.world.start(node);
}

void ClusterCommands::rejoin(NodeId node) {
  scene_.tell(fmt::format("`cluster rejoin` on {}", scene_.cluster.name(node)));
  scene_.world.kill(node);
  scene_.machines.remove_folders(node, {"server"});
  scene_.world.start(node);
}

void ClusterCommands::reset(NodeId node) {
  scene_.tell(fmt::format("`cluster reset` on {}", scene_.cluster.name(node)));
  scene_.world.kill(node);
  // The client's folder of a copy or a drill belongs to another node or cluster.
  if (scene_.machines.is_copy(node) || scene_.machines.is_drill(node)) {
    scene_.world.reformat(node);
    scene_.cluster.note_replaced(node);
  }
  scene_.machines.reset(node);
  if (scene_.cluster.has_left(node))
    scene_.world.lose_power(node);
  else
    scene_.world.start(node);
}

}  // namespace simulator
