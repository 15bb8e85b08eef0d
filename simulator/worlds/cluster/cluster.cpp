#include "simulator/worlds/cluster/cluster.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "agent/config/core_config.hpp"
#include "agent/config/merge.hpp"
#include "core/keyring/wrapping.hpp"
#include "io-sim/outside/vault_transit.hpp"
#include "io-sim/plugins/plugin_host.hpp"
#include "simulator/worlds/cluster/links.hpp"
#include "simulator/worlds/cluster/managed_machines.hpp"
#include "simulator/worlds/cluster/remembered_results.hpp"

namespace simulator {
namespace {

constexpr std::uint64_t snapshot_chunk_bytes = 1000;
constexpr std::uint64_t large_segment_bytes = 4 << 20;
constexpr core::Duration start_spread{1'000'000'000};

core::keyring::Provider simulated_transit() {
  core::keyring::Provider out;
  out.kind = out.id = core::keyring::transit_provider;
  out.active = true;
  out.vault.url = io_sim::Vault::url;
  out.token = io_sim::vault_transit::token;
  out.mount_path = io_sim::vault_transit::mount_path;
  out.key_name = io_sim::vault_transit::key_name;
  return out;
}

}  // namespace

Cluster::Cluster(io_sim::World& world, const Scenario& scenario, const NodeLimit& limit, io_sim::Choices& choices,
                 bool remembers)
    : world_(world), scenario_(scenario), plans_(draw_topology(scenario.cluster, limit, choices)) {
  io_sim::Stream limits = choices.stream("world", "limits");
  append_entries_ = draw(limits, scenario_.cluster.append_entries);
  io_sim::Stream hosts = choices.stream("world", "hosts");
  const double slow = draw(hosts, scenario_.hosts.slow);
  for (NodeId node = 0; node < plans_.size(); ++node) {
    plans_[node].machinery.consul_cni = scenario_.cluster.mesh;
    const NodePlan& plan = plans_[node];
    if (plan.server) ++servers_;
    if (plan.is_client()) clients_.push_back(node);
    if (!plan.server_name.empty()) by_name_.emplace(plan.server_name, node);
    const auto known = std::find(regions_.begin(), regions_.end(), plan.region);
    region_of_.push_back(static_cast<std::size_t>(known - regions_.begin()));
    if (known == regions_.end()) regions_.push_back(plan.region);
    founders_.resize(regions_.size());
    if (plan.server && !plan.spare) founders_[region_of_.back()].push_back(plan.ip);
    by_name_.emplace(plan.name, node);
    left_.push_back(plan.spare);
    outside_.push_back(false);
    levels_.push_back(static_cast<std::uint32_t>(scenario_.cluster.level));
    world_.add_node(plan.name, plan.ip, plan.machinery, [this, node](std::uint64_t seed) {
      std::optional<core::agent::Config> config = config_of(node);
      if (config && config->server) server_configs_[node] = *config->server;
      return config ? std::make_unique<core::agent::Agent>(std::move(*config), seed) : nullptr;
    });
    if (plan.engine) world_.give_engine(node, *plan.engine);
    if (scenario_.cluster.mesh)
      world_.give_consul(node).enable_mesh();
    else if (scenario_.cluster.consul && plan.is_client())
      world_.give_consul(node);
    world_.certify(node, {fmt::format("{}.{}.nomad", plan.server ? "server" : "client", region_name(plan.region))},
                   plan.config->tls.rpc);
    set_clock(node, choices.stream("clock", plan.name));
    io_sim::Stream start = choices.stream("start", plan.name);
    start_after_.push_back(start.between({}, start_spread));
    if (start.chance(slow)) world_.set_lag(node, scenario_.hosts.slow_by);
    const auto special = scenario_.cluster.nodes.find(plan.name);
    if (special != scenario_.cluster.nodes.end() && special->second.slow_by)
      world_.set_lag(node, *special->second.slow_by);
  }
  if (scenario_.cluster.vault) {
    io_sim::Vault& vault = world_.open_vault();
    vault.store({scenario_.vault_secrets, scenario_.vault_kv_versions});
    vault.set_max_token_ttl(scenario_.cluster.vault_token_ttl);
  }
  if (scenario_.cluster.dns)
    for (std::size_t region = 0; region < regions_.size(); ++region) {
      dns_chance_.push_back(choices.stream("dns", regions_[region]));
      world_.serve_name(servers_name(region), [this, region] { return look_up_servers(region); });
    }
  lay_links(world_.network(), scenario_, plans_, choices);
  for (std::size_t region = 0; region < regions_.size(); ++region) {
    std::vector<NodeId> copies;
    for (NodeId node = 0; node < servers_; ++node)
      if (!plans_[node].spare && region_of_[node] == region) copies.push_back(node);
    world_.damage().add_group(copies);
  }
  std::size_t fewest_servers = servers_;
  for (const std::vector<std::string>& founders : founders_) fewest_servers = std::min(fewest_servers, founders.size());
  if (scenario_.cluster.managed) managed_ = std::make_shared<ManagedMachines>(*this);
  // The job rules apply each entry too.
  if (remembers) pure_results_ = std::make_unique<RememberedResults>(fewest_servers + 1);
}

void Cluster::set_clock(NodeId node, io_sim::Stream chance) {
  double drift = chance.either_way(draw(chance, scenario_.clocks.drift));
  core::Duration offset{
      static_cast<std::int64_t>(chance.either_way(static_cast<double>(scenario_.clocks.offset.count())))};
  if (const auto special = scenario_.cluster.nodes.find(plans_[node].name); special != scenario_.cluster.nodes.end()) {
    if (special->second.drift) drift = draw(chance, *special->second.drift);
    if (special->second.offset) offset = draw(chance, *special->second.offset);
  }
  if (drift != 0) world_.clock(node).set_drift({}, drift);
  if (offset != core::Duration{}) world_.clock(node).step_wall(offset);
}

void Cluster::start_all() {
  for (NodeId node = 0; node < size(); ++node)
    if (!plans_[node].spare)
      world_.at(world_.now() + start_after_[node], [this, node] {
        note_started(node);  // told to leave before it was there
        world_.start(node);
      });
}

// What the daemon would make of the same settings at this address.
std::optional<core::agent::Config> Cluster::config_of(NodeId node) const {
  const NodePlan& plan = plans_[node];
  agent::config::AgentConfig config = *plan.config;
  config.name = plan.name;
  const std::optional<std::string> ip = managed_ ? managed_->prepare_start(node, config) : plan.ip;
  if (!ip) return std::nullopt;
  if (!managed_ && !plan.server && !scenario_.cluster.dns) config.client.servers = founders_[region_of_[node]];
  if (plan.spare || managed_)
    config.server.bootstrap_expect = 0;
  else if (plan.server && config.server.bootstrap_expect == 0)
    config.server.bootstrap_expect = static_cast<std::int32_t>(founders_[region_of_[node]].size());
  for (const std::string& file : io_sim::plugins::plugin_files(plan.machinery)) {
    config.plugin_dir = "/var/lib/nomad/plugins";
    config.plugin.try_emplace(file);
  }
  agent::config::Addresses addresses;
  addresses.advertise_http = *core::Address::parse(*ip, io_sim::World::http_port);
  addresses.advertise_rpc = *core::Address::parse(*ip, io_sim::World::rpc_port);
  addresses.advertise_serf = *core::Address::parse(*ip, io_sim::World::serf_port);
  core::agent::Config out = agent::config::core_config(config, addresses, "/var/lib/nomad/alloc");
  if (scenario_.cluster.consul && out.client) out.client->consul.emplace();
  if (scenario_.cluster.mesh) {
    if (out.client) out.client->consul.emplace().token = io_sim::ConsulAcl::agent_token;
    if (out.server) out.consul.emplace().agent.token = io_sim::ConsulAcl::agent_token;
    out.consul_identities.service = out.consul_identities.task =
        core::model::WorkloadIdentity{.audience = {"consul.io"}, .ttl = std::chrono::hours(1)};
  }
  if (scenario_.cluster.vault) {
    if (out.client) out.client->vaults["default"].url = io_sim::Vault::url;
    out.vaults["default"].default_identity.emplace().audience = {"vault.io"};
  }
  if (scenario_.cluster.transit && out.server) out.server->keyring.providers = {simulated_transit()};
  // Small segments: the log goes from one to the next within a run, and a restart does not read 16 MiB of zeros.
  if (out.server) out.server->log_segment_bytes = scenario_.cluster.log_segment.bytes;
  if (out.server) out.server->append_entries = append_entries_;
  if (out.server) out.server->pure_results = pure_results_.get();
  if (out.server) out.server->level = levels_[node];
  if (out.server) out.server->keyring.rsa = scenario_.cluster.rsa;
  if (out.server) out.server->append_bytes = scenario_.cluster.append_bytes.bytes;
  // Small chunks: a snapshot of a small state, too, is many messages, of which some are lost. Large segments are
  // for large states, which get production's chunks.
  if (out.server && out.server->log_segment_bytes < large_segment_bytes)
    out.server->snapshot_chunk_bytes = snapshot_chunk_bytes;
  for (std::size_t region = 0; region < founders_.size(); ++region) {
    const bool joins = plan.server ? join_by_themselves(region, region_of_[node]) : region == region_of_[node];
    if (joins && scenario_.cluster.dns) {
      out.retry_join.push_back(servers_name(region));
    } else if (joins && plan.server && !managed_) {
      for (const std::string& other : founders_[region])
        if (other != plan.ip) out.retry_join.push_back(other);
    }
  }
  if (adjust_config) adjust_config(node, out);
  return out;
}

std::string Cluster::servers_name(std::size_t region) const { return fmt::format("servers.{}.test", regions_[region]); }

io_sim::World::Lookup Cluster::look_up_servers(std::size_t region) {
  const DnsPlan& dns = *scenario_.cluster.dns;
  io_sim::Stream& chance = dns_chance_[region];
  io_sim::World::Lookup out{.takes = draw(chance, dns.takes)};
  const double fails = draw(chance, dns.fails);
  if (chance.chance(fails)) {
    out.error = "server misbehaving";
    return out;
  }
  for (NodeId node = 0; node < servers_; ++node)
    if (region_of_[node] == region && world_.is_up(node)) out.addresses.push_back(world_.address(node, 0));
  if (dns.addresses) {
    const std::uint64_t most = draw(chance, *dns.addresses);
    chance.sample(out.addresses, most);
  }
  return out;
}

bool Cluster::is_in(NodeId node, std::string_view place) const { return plans_[node].is_in(place); }

bool Cluster::join_by_themselves(std::size_t one, std::size_t other) const {
  const auto is_itself = [&](std::size_t region) { return region_name(regions_[region]) == regions_[region]; };
  return one == other || (is_itself(one) && is_itself(other));
}

const std::string& Cluster::region_name(const std::string& region) const { return scenario_.cluster.name_of(region); }

std::size_t Cluster::region(std::string_view name) const {
  const auto found = std::find(regions_.begin(), regions_.end(), name);
  return found == regions_.end() ? 0 : static_cast<std::size_t>(found - regions_.begin());
}

void Cluster::set_settings(NodeId node, const Settings& settings) {
  // It was read with the scenario, by the rules of the agent.
  if (auto changed = agent::config::apply(*plans_[node].config, settings.said))
    plans_[node].config = std::make_shared<agent::config::AgentConfig>(std::move(*changed));
}

void Cluster::give_new_address(NodeId node) {
  const std::string ip = fmt::format("10.200.{}.{}", new_addresses_ / 250 % 250, 1 + new_addresses_ % 250);
  ++new_addresses_;
  std::ranges::replace(founders_[region_of_[node]], plans_[node].ip, ip);
  plans_[node].ip = ip;
  world_.set_address(node, ip);
}

std::optional<NodeId> Cluster::find(std::string_view name) const {
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? std::nullopt : std::optional(found->second);
}

const core::agent::Agent* Cluster::agent(NodeId node) const {
  return static_cast<const core::agent::Agent*>(world_.machine(node));
}

const core::server::Server* Cluster::server(NodeId node) const {
  const core::agent::Agent* const up = is_server(node) ? agent(node) : nullptr;
  const core::server::Server* const half = up == nullptr ? nullptr : up->server();
  return half != nullptr && managed_ && !managed_->is_current(node, *half) ? nullptr : half;
}

void Cluster::set_core(const std::vector<NodeId>& nodes) {
  core_.assign(size(), false);
  for (const NodeId node : nodes) core_[node] = true;
}

std::optional<NodeId> Cluster::leader(std::size_t region) const {
  std::optional<NodeId> found;
  core::raft::Term term;
  for (NodeId node = 0; node < servers_; ++node) {
    const core::server::Server* const up = region_of_[node] == region ? server(node) : nullptr;
    if (up == nullptr || up->raft() == nullptr || !up->is_leader() || up->raft()->term() < term) continue;
    found = node;
    term = up->raft()->term();
  }
  return found;
}

std::optional<NodeId> Cluster::established_leader(std::size_t region) const {
  const auto found = leader(region);
  return found && server(*found)->is_established() ? found : std::nullopt;
}

}  // namespace simulator
