#include "core/agent/requests/view.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include "core/agent/requests/client_requests.hpp"
#include "core/agent/telemetry/client_metrics.hpp"
#include "core/client/services/check.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/model/machine_warnings.hpp"
#include "core/server/membership/membership.hpp"
#include "core/trust/authority.hpp"

namespace core::agent {
namespace {

using Section = std::map<std::string, std::string>;

std::string role_name(raft::Role role) {
  switch (role) {
    case raft::Role::leader:
      return "Leader";
    case raft::Role::candidate:
    case raft::Role::pre_candidate:
      return "Candidate";
    case raft::Role::follower:
      return "Follower";
  }
  return "Follower";
}

Section raft_section(const server::Server& server, Now now) {
  const raft::Raft& raft = *server.raft();
  Section out;
  out["state"] = role_name(raft.role());
  out["term"] = std::to_string(raft.term().value);
  out["last_log_index"] = std::to_string(raft.last_index().value);
  out["last_log_term"] = std::to_string(raft.log().term_at(raft.last_index()).value_or(raft::Term{}).value);
  out["commit_index"] = std::to_string(raft.known_committed().value);
  out["applied_index"] = std::to_string(raft.commit_index().value);  // Raft's is what it has handed out to be applied
  out["fsm_pending"] = std::to_string(raft.commit_backlog());
  out["last_snapshot_index"] = std::to_string(server.snapshots().last_index);
  out["last_snapshot_term"] = std::to_string(server.snapshots().last_term);
  out["protocol_version"] = "3";
  out["protocol_version_min"] = "3";
  out["protocol_version_max"] = "3";
  const auto& peers = raft.configuration().servers;
  out["num_peers"] = std::to_string(peers.empty() ? 0 : peers.size() - 1);
  out["latest_configuration_index"] = std::to_string(raft.configuration_index().value);
  out["latest_configuration"] = raft.configuration().text();
  const Duration contact = server.last_contact(now);
  out["last_contact"] = server.is_leader()           ? "0"
                        : contact == Duration::max() ? "never"
                                                     : describe::duration_text(contact);
  return out;
}

void add(std::vector<api::Metric>& out, std::vector<base::Metric> metrics) {
  std::ranges::move(metrics, std::back_inserter(out));
}

}  // namespace

class Views::View final : public api::View {
 public:
  View(const Views& views, Turn& turn)
      : views_(views),
        config_(views.config_),
        server_(views.server_.get()),
        client_(views.client_.get()),
        dispatcher_(turn.dispatcher),
        now_(turn.now) {}

  bool is_server() const override { return server_ != nullptr; }
  bool is_client() const override { return client_ != nullptr; }
  std::string region() const override { return config_.region; }
  std::string datacenter() const override { return config_.datacenter; }
  std::string node_name() const override { return config_.node_name; }
  boost::json::value config() const override { return views_.settings_.shown(); }

  std::map<std::string, Section> stats() const override {
    std::map<std::string, Section> out;
    out["runtime"] = {{"arch", attribute("cpu.arch", "amd64")},
                      {"kernel.name", attribute("kernel.name", "linux")},
                      {"version", "nomad-cpp " + config_.version}};
    if (client_ != nullptr) out["client"] = client_section();
    if (server_ == nullptr || server_->raft() == nullptr) return out;
    const auto leader = server_->leader_address();
    out["nomad"] = {{"server", "true"},
                    {"leader", server_->is_leader() ? "true" : "false"},
                    {"leader_addr", leader ? leader->text() : ""},
                    {"bootstrap", config_.server->bootstrap_expect == 1 ? "true" : "false"},
                    {"known_regions", std::to_string(regions().size())}};
    out["raft"] = raft_section(*server_, now_);
    const server::Server::Stats stats = server_->stats();
    out["broker"] = {
        {"ready", std::to_string(stats.broker_ready)},     {"waiting", std::to_string(stats.broker_waiting)},
        {"unacked", std::to_string(stats.broker_unacked)}, {"blocked", std::to_string(stats.blocked)},
        {"plan_queue", std::to_string(stats.plan_queue)},  {"heartbeats", std::to_string(stats.heartbeats)}};
    out["serf"] = server_->gossip()->stats();
    out["vault"] = {{"token_expire_time", ""}, {"token_last_renewal_time", ""}, {"tracked_for_revoked", "0"}};
    return out;
  }

  std::string allowed_origin() const override { return config_.allowed_origin; }
  Duration age() const override { return views_.publishing_.age(now_.instant); }
  bool debug_enabled() const override { return config_.enable_debug; }
  std::vector<api::OpenCall> open_calls() const override {
    const auto wall = [&](Instant at) { return at == Instant::never() ? WallTime{} : now_.wall + (at - now_.instant); };
    std::vector<api::OpenCall> out;
    for (parts::Waiting& call : views_.calls_.waits())
      out.push_back({std::move(call.what), wall(call.since), wall(call.deadline)});
    return out;
  }
  bool is_eligible() const override { return client_ != nullptr && client_->status().eligible; }
  const core::telemetry::Config& telemetry() const override { return views_.settings_.telemetry(); }
  const core::telemetry::Summary* last_interval() const override { return views_.publishing_.last_interval(); }
  Published published() const override { return {config_.publish_node_metrics, config_.publish_allocation_metrics}; }
  std::vector<api::Metric> metrics() const override {
    std::vector<api::Metric> out;
    add(out, dispatcher_.metrics(now_));
    if (client_ != nullptr && !client_->node().id.empty()) add(out, client_metrics(*client_, config_.telemetry));
    if (server_ == nullptr) return out;
    add(out, server_->metrics(now_));
    if (server_->gossip() != nullptr) add(out, server_->gossip()->metrics());
    return out;
  }

  const state::State* state() const override { return server_ != nullptr ? &server_->state() : nullptr; }
  // A leader that has not caught up with its own term must not answer for the cluster yet.
  bool is_leader() const override { return server_ != nullptr && server_->is_established(); }
  bool is_raft_leader() const override { return server_ != nullptr && server_->is_leader(); }
  bool is_awaited_as_third_voter() const override {
    const raft::Raft* const raft = server_ != nullptr ? server_->raft() : nullptr;
    return raft != nullptr && raft->configuration().voters() == 2 && !raft->configuration().is_voter(server_->id());
  }
  bool knows_deployments() const override { return server_ != nullptr && server_->knows_deployments(); }
  bool knows_admissions() const override { return server_ != nullptr && server_->knows_admissions(); }
  // Other voters may elect a successor before the lease ends, if their connections to this server close.
  bool holds_lease() const override {
    if (server_ == nullptr || !server_->holds_lease(now_)) return false;
    return server_->raft()->configuration().voters() == 1;
  }
  std::string leader_address() const override {
    const auto leader = server_ != nullptr ? server_->leader_address() : std::nullopt;
    return leader ? leader->text() : "";
  }
  Duration last_contact() const override { return server_ != nullptr ? server_->last_contact(now_) : Duration{}; }

  std::vector<api::Member> members() const override {
    std::vector<api::Member> out;
    if (server_ == nullptr || server_->gossip() == nullptr) return out;
    for (const gossip::Member& member : server_->gossip()->members()) {
      if (server_->gossip()->is_being_pruned(member.name())) continue;
      const gossip::ProtocolVersions& versions = member.versions();
      out.push_back({member.name(), member.address().ip_text(), member.address().port, member.tags(),
                     gossip::to_string(member.status), versions.protocol_min, versions.protocol_max,
                     versions.protocol_cur, versions.delegate_min, versions.delegate_max, versions.delegate_cur});
    }
    return out;
  }

  std::vector<api::TroubledServer> troubled_servers() const override {
    std::vector<api::TroubledServer> out;
    if (server_ == nullptr || server_->gossip() == nullptr) return out;
    for (const gossip::Member& member : server_->gossip()->members()) {
      const bool has_failed = member.status == gossip::MemberStatus::failed;
      const bool is_working = !has_failed && !member.tags().contains(server::impairment_tag);
      std::map<std::string, std::string> warnings;
      for (const char* const key : model::machine_warning::all)
        if (const auto tag = member.tags().find(key); tag != member.tags().end()) warnings.insert(*tag);
      if (has_failed) warnings.erase(model::machine_warning::ports_closed);  // it cannot withdraw that
      if (is_working && warnings.empty()) continue;
      const auto found = server::server_of(member);
      if (!found || found->region != region() || found->gone()) continue;
      // Only a leader sends notifications, and one that has died cannot withdraw these.
      if (found->rpc != server_->leader_address())
        for (const char* const key : {model::machine_warning::webhook_fails, model::machine_warning::heartbeat_fails})
          warnings.erase(key);
      if (!is_working || !warnings.empty())
        out.push_back({found->name, has_failed ? "" : found->impairment, is_working, std::move(warnings)});
    }
    add_silent_peers(out);
    compare_with_members(out);
    return out;
  }

  // In a managed cluster the state says who is a server. The leader soon adds one that is alive in gossip, unless its
  // log belongs to another cluster.
  void compare_with_members(std::vector<api::TroubledServer>& out) const {
    const auto trusted = trust::trust_of(server_->state());
    if (trusted == nullptr) return;
    const raft::Configuration& peers = server_->raft()->configuration();
    const auto in_gossip = [&](const std::string& name) {
      const gossip::Member* const member = server_->gossip()->members().find(name);
      return member != nullptr ? server::server_of(*member) : std::nullopt;
    };
    std::erase_if(out, [&](const api::TroubledServer& one) {
      const auto seen = in_gossip(one.name);
      return seen && !peers.contains(seen->id) &&
             trust::server_named(server_->state(), trust::machine_name(one.name, config_.region)) == nullptr;
    });
    for (const std::string& key_id : trusted->servers) {
      const auto member = server_->state().row<state::ClusterMembers>(key_id);
      if (member == nullptr || std::ranges::count(peers.servers, member->rpc_address, &raft::Server::address) != 0)
        continue;
      const std::string name = member->name + '.' + config_.region;
      const auto seen = in_gossip(name);
      if (seen && peers.contains(seen->id)) continue;
      if (seen && seen->alive() && !member->leaving && (seen->cluster.empty() || seen->cluster == peers.cluster))
        continue;
      const auto listed = std::ranges::find(out, name, &api::TroubledServer::name);
      (listed != out.end() ? *listed : out.emplace_back(api::TroubledServer{name, "", true})).is_peer = false;
    }
  }

  std::vector<std::string> unheard_nodes() const override {
    return server_ != nullptr ? server_->unheard_nodes(now_) : std::vector<std::string>{};
  }

  bool has_two_voters() const override {
    const raft::Raft* const raft = server_ != nullptr ? server_->raft() : nullptr;
    return raft != nullptr && raft->configuration().servers.size() == 2 && raft->configuration().voters() == 2;
  }

  // Gossip says nothing of a peer that it has never met, or whose RPC port is closed.
  void add_silent_peers(std::vector<api::TroubledServer>& out) const {
    constexpr Duration peer_silence_limit = 15s;
    for (const server::ServerHealth& peer : server_->autopilot().servers()) {
      const server::ServerFacts& facts = peer.facts;
      if (peer.healthy || std::min(facts.last_contact, now_.instant - peer.since) < peer_silence_limit) continue;
      if (facts.serf == gossip::MemberStatus::none) out.push_back({facts.address, ""});
      const auto is_listed = [&](const api::TroubledServer& one) { return one.name == facts.name && !one.is_working; };
      if (facts.serf == gossip::MemberStatus::alive && std::ranges::none_of(out, is_listed))
        out.push_back({facts.name, "the leader gets no answer from its RPC address " + facts.address});
    }
  }

  std::vector<api::RaftPeer> raft_peers() const override {
    std::vector<api::RaftPeer> out;
    if (server_ == nullptr || server_->raft() == nullptr) return out;
    for (const raft::Server& peer : server_->raft()->configuration().servers) {
      api::RaftPeer row{peer.id, "(unknown)", peer.address, server_->raft()->leader() == peer.id,
                        peer.suffrage == raft::Suffrage::voter};
      for (const gossip::Member& member : server_->gossip()->members())
        if (const auto server = server::server_of(member); server && server->id == peer.id) row.node = member.name();
      out.push_back(std::move(row));
    }
    return out;
  }
  std::uint64_t raft_configuration_index() const override {
    return server_ != nullptr && server_->raft() != nullptr ? server_->raft()->configuration_index().value : 0;
  }

  model::AutopilotConfig autopilot_config() const override {
    return server_ != nullptr ? server_->autopilot_config() : model::AutopilotConfig{};
  }
  api::AutopilotHealth autopilot_health() const override {
    api::AutopilotHealth out;
    if (server_ == nullptr) return out;
    const server::Autopilot& autopilot = server_->autopilot();
    out.healthy = autopilot.healthy();
    out.failure_tolerance = autopilot.failure_tolerance();
    for (const server::ServerHealth& server : autopilot.servers()) {
      const server::ServerFacts& facts = server.facts;
      out.servers.push_back({facts.id, facts.name, facts.address, gossip::to_string(facts.serf), facts.version,
                             facts.leader, facts.voter, server.healthy, facts.last_contact, facts.last_term,
                             facts.last_index, server.stable_since});
    }
    return out;
  }

  std::vector<std::string> regions() const override {
    std::set<std::string> out{config_.region};
    for (const api::Member& member : members())
      if (const auto found = member.tags.find("region"); found != member.tags.end()) out.insert(found->second);
    return {out.begin(), out.end()};
  }

  model::RootKey make_root_key(std::string key_id, WallTime now) const override {
    return server_->make_root_key(std::move(key_id), now);
  }
  std::string new_secret(std::string public_id) const override { return server_->new_secret(public_id); }
  std::string gossip_key() const override { return server_->gossip()->primary_key(); }
  std::string issuer() const override { return config_.server ? config_.server->keyring.issuer : ""; }
  std::pair<Duration, Duration> introduction_ttls() const override {
    const server::IntroductionConfig config =
        config_.server ? config_.server->introduction : server::IntroductionConfig{};
    return {config.default_ttl, config.longest_ttl};
  }
  bool signs_with_rsa() const override { return config_.server && config_.server->keyring.rsa; }
  server::JobLimits job_limits() const override { return config_.server ? config_.server->jobs : server::JobLimits{}; }
  server::SchedulerWorkers scheduler_workers() const override { return server_->schedulers(); }
  std::size_t evaluations_at_work() const override { return server_->stats().broker_unacked; }
  std::vector<keyring::Provider> key_providers() const override {
    return config_.server ? config_.server->keyring.providers : std::vector<keyring::Provider>{};
  }
  Duration root_key_rotation() const override {
    return config_.server ? config_.server->keyring.rotation_threshold : Duration{};
  }

  const model::Node* node() const override { return client_ != nullptr ? &client_->node() : nullptr; }
  std::string node_identity() const override { return client_ != nullptr ? client_->identity() : ""; }
  boost::json::value metadata() const override {
    return client_ == nullptr ? boost::json::value() : metadata_json(client_->metadata());
  }
  std::optional<boost::json::value> checks(const std::string& alloc_id) const override {
    if (client_ == nullptr || client_->alloc(alloc_id) == nullptr) return std::nullopt;
    boost::json::object out;
    for (const client::CheckResult& result : client_->check_results(alloc_id))
      out.emplace(result.id, describe::to_json(result));
    return out.empty() ? boost::json::value() : boost::json::value(std::move(out));
  }
  bool isolates_tasks(const std::string& driver) const override {
    return client_ != nullptr && client_->isolates_tasks(driver);
  }
  std::vector<std::string> known_servers() const override {
    if (client_ != nullptr && server_ == nullptr) return client_->status().servers;
    return server_ != nullptr ? server_->server_addresses() : std::vector<std::string>{};
  }

  const model::Allocation* alloc(const std::string& alloc_id) const override {
    return client_ != nullptr ? client_->alloc(alloc_id) : nullptr;
  }

  const jobspec::VaultClusters& vaults() const override { return config_.vaults; }
  const consul::Config* consul() const override { return config_.consul ? &config_.consul->agent : nullptr; }
  const jobspec::ConsulIdentities& consul_identities() const override { return config_.consul_identities; }
  const api::AclSettings& acl() const override { return config_.acl; }
  std::optional<std::expected<api::Identity, std::string>> identity(const std::string& secret) const override {
    return views_.identities_.find(secret, now_);
  }

 private:
  // What the client has found out of this host; a server alone has not looked.
  std::string attribute(const std::string& name, const char* otherwise) const {
    if (client_ == nullptr) return otherwise;
    const auto found = client_->node().attributes.find(name);
    return found == client_->node().attributes.end() ? otherwise : found->second;
  }

  Section client_section() const {
    const client::Status status = client_->status();
    std::string servers;
    for (const std::string& server : known_servers()) servers += (servers.empty() ? "" : ",") + server;
    return {
        {"node_id", status.node_id},
        {"known_servers", servers},
        {"num_allocations", std::to_string(status.allocations)},
        {"last_heartbeat", status.registered ? describe::duration_text(now_.instant - status.last_heartbeat) : "never"},
        {"heartbeat_ttl", describe::duration_text(status.heartbeat_ttl)}};
  }

  const Views& views_;
  const Config& config_;
  const server::Server* server_;
  const client::Client* client_;
  Dispatcher& dispatcher_;
  Now now_;
};

std::unique_ptr<api::View> Views::view(Turn& turn) const { return std::make_unique<View>(*this, turn); }

}  // namespace core::agent
