#include "simulator/worlds/cluster/managed_machines.hpp"

#include <fmt/format.h>
#include "agent/config/managed.hpp"
#include "core/crypto/certificate.hpp"
#include "core/crypto/seal.hpp"
#include "core/server/consensus/commit_witness.hpp"
#include "core/server/world_effects.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/generation.hpp"

namespace simulator {
namespace {

constexpr core::Duration service_restart_delay = std::chrono::seconds(2);  // RestartSec of nomad.service

// Labels of a disk.
constexpr const char* machine_id_label = "machine ID";
constexpr const char* advertise_label = "advertise";  // as the join wrote it into the configuration
constexpr const char* owner_label = "owner";
constexpr const char* twin_label = "had a twin";
constexpr const char* drill_label = "drill";
constexpr const char* followed_label = "followed a leader at";

}  // namespace

ManagedMachines::ManagedMachines(Cluster& cluster) : cluster_(cluster), failed_(cluster.size()) {
  cluster_.world().watch(this);
}

core::trust::MachineFacts ManagedMachines::facts_of(NodeId node) {
  if (!labels(node).contains(machine_id_label)) change_machine_id(node);
  // One network holds all addresses that the simulator gives out.
  core::trust::MachineFacts out{labels(node).at(machine_id_label), {{"eth0", {cluster_.world().address(node, 0), 8}}}};
  for (const std::string& path : core::trust::start_files())
    if (auto text = file(node, path.substr(0, path.rfind('/')), path.substr(path.rfind('/') + 1)))
      out.files[path] = std::move(*text);
  out.key_at = [this, node](const core::Address& address) { return key_at(node, address); };
  return out;
}

std::optional<std::string> ManagedMachines::prepare_start(NodeId node, agent::config::AgentConfig& config) {
  if (labels(node).contains(advertise_label)) {
    config.advertise.http = config.advertise.rpc = config.advertise.serf = labels(node).at(advertise_label);
    if (const auto start = agent::config::start_managed(config, facts_of(node))) {
      std::vector<core::world::DiskOp> ops;
      for (const core::world::FileContents& one : start->writes)
        core::server::replace_file(ops, core::trust::folder, one.name.c_str(), one.bytes);
      const bool is_stored = cluster_.world().disk(node).carry_out(ops).empty();
      if (is_stored && start->refusal.empty()) return start->ip.ip_text();
    }
  }
  restart_later(node, cluster_.world().life(node));
  return std::nullopt;
}

// An agent that was asked to stop exits with 0.
void ManagedMachines::handled(NodeId node, TrueTime /*at*/, const core::world::Event& /*event*/,
                              const core::world::Effects& effects) {
  const auto* const exited = effects.empty() ? nullptr : core::base::get_if<core::world::Exited>(&effects.back());
  if (exited != nullptr && exited->code != 0) restart_later(node, cluster_.world().life(node) + 1);
}

void ManagedMachines::restart_later(NodeId node, std::uint64_t life) {
  failed_[node] = life;
  io_sim::World& world = cluster_.world();
  world.at(world.now() + service_restart_delay, [&world, node, life] {
    if (world.life(node) == life) world.start(node);
  });
}

bool ManagedMachines::is_in_service(NodeId node) const {
  const io_sim::World& world = cluster_.world();
  return world.is_up(node) ? !world.is_paused(node) : world.life(node) != 0 && world.life(node) == failed_[node];
}

bool ManagedMachines::is_current(NodeId node, const core::server::Server& server) const {
  const auto trust = core::trust::trust_of(server.state());
  return !is_drill(node) && (trust == nullptr || trust->generation == generations_.back());
}

std::optional<std::string> ManagedMachines::file(NodeId node, const std::string& folder,
                                                 const std::string& name) const {
  for (core::world::FileContents& one : cluster_.world().disk(node).read(folder))
    if (one.name == name) return std::move(one.bytes);
  return std::nullopt;
}

std::optional<core::trust::Credentials> ManagedMachines::credentials(NodeId node) const {
  return core::trust::parse_credentials(file(node, core::trust::folder, core::trust::credentials_file).value_or(""));
}

bool ManagedMachines::is_superseded(NodeId node) const {
  return file(node, "server", core::trust::superseded_file).has_value();
}

bool ManagedMachines::is_marked_as_copy(NodeId node) const {
  return file(node, core::trust::folder, core::trust::copy_file).has_value();
}

bool ManagedMachines::is_marked_as_older(NodeId node) const {
  return file(node, "server/raft", core::server::CommitWitness::older_copy_file).has_value();
}

bool ManagedMachines::is_copy(NodeId node) const {
  return labels(node).contains(owner_label) && labels(node).at(owner_label) != cluster_.name(node);
}

bool ManagedMachines::had_twin(NodeId node) const { return labels(node).contains(twin_label); }

void ManagedMachines::set_had_twin(NodeId node, bool had) {
  labels(node).erase(twin_label);
  if (had) labels(node)[twin_label] = "";
}

bool ManagedMachines::has_twin(NodeId node) const {
  for (NodeId other = 0; had_twin(node) && other < cluster_.size(); ++other)
    if (is_copy(other) && labels(other).at(owner_label) == cluster_.name(node)) return true;
  return false;
}

bool ManagedMachines::is_drill(NodeId node) const { return labels(node).contains(drill_label); }

bool ManagedMachines::has_moved(NodeId node) const {
  return labels(node).contains(followed_label) && labels(node).at(followed_label) != cluster_.plan(node).ip;
}

void ManagedMachines::note_followed(NodeId node) { labels(node)[followed_label] = cluster_.plan(node).ip; }

std::optional<NodeId> ManagedMachines::reached(NodeId from, const core::Address& address) const {
  const io_sim::World& world = cluster_.world();
  const auto to = world.node_at(address);
  return to && world.network().reaches(from, *to) && world.network().reaches(*to, from) ? to : std::nullopt;
}

std::string ManagedMachines::key_at(NodeId from, const core::Address& address) const {
  const io_sim::World& world = cluster_.world();
  const auto to = reached(from, address);
  return to && world.is_up(*to) && !world.is_paused(*to) ? core::trust::Peer(world.certificate(*to)).key_id : "";
}

// The commands sync what they write. Whoever follows the Raft log on this disk is told of it as of another disk.
void ManagedMachines::write(NodeId node, const std::vector<core::world::DiskOp>& ops) {
  io_sim::Disk changed;
  changed.copy(cluster_.world().disk(node));
  core::check(changed.carry_out(ops).empty(), "a sound disk takes a command's files");
  cluster_.world().disk(node).copy(changed);
}

std::string ManagedMachines::key(NodeId node) {
  if (auto stored = file(node, core::trust::folder, core::trust::key_file)) return std::move(*stored);
  std::string made = core::crypto::generate_key(core::crypto::KeyKind::ecdsa,
                                                core::crypto::sha256(fmt::format("machine key {}", ++serial_)));
  std::vector<core::world::DiskOp> ops{core::world::MakeDirectory{core::trust::folder}};
  core::server::replace_file(ops, core::trust::folder, core::trust::key_file, made);
  write(node, ops);
  return made;
}

void ManagedMachines::store_joined(NodeId node, const core::trust::Credentials& credentials,
                                   const std::string& gossip_key) {
  std::vector<core::world::FileContents> files = core::trust::files_of(credentials);
  if (credentials.server) files.push_back({core::trust::gossip_key_file, gossip_key});
  files.push_back(core::trust::machine_file_for(cluster_.world().address(node, 0), facts_of(node)));
  std::vector<core::world::DiskOp> ops;
  for (core::world::FileContents& one : files)
    core::server::replace_file(ops, core::trust::folder, one.name.c_str(), std::move(one.bytes));
  write(node, ops);
  labels(node)[advertise_label] = cluster_.plan(node).ip;
  labels(node)[owner_label] = cluster_.name(node);
  note_followed(node);
}

void ManagedMachines::store_founded(NodeId node, const core::server::Founded& founded, bool is_drill) {
  const std::string snapshots = "server/raft/snapshots";
  std::vector<core::world::DiskOp> ops{core::world::Remove{"server"}, core::world::MakeDirectory{snapshots}};
  core::server::replace_file(ops, "server", "node-id", founded.server_id);
  core::server::replace_file(ops, snapshots, founded.snapshot.name.c_str(), founded.snapshot.bytes);
  write(node, ops);
  store_joined(node, founded.credentials, founded.gossip_key);
  if (is_drill)
    labels(node)[drill_label] = "";
  else
    generations_.push_back(founded.generation);
}

void ManagedMachines::remove_folders(NodeId node, const std::vector<std::string>& folders) {
  std::vector<core::world::DiskOp> ops;
  for (const std::string& folder : folders) ops.emplace_back(core::world::Remove{folder});
  write(node, ops);
}

void ManagedMachines::reset(NodeId node) {
  remove_folders(node, {"server", core::trust::folder});
  std::erase_if(labels(node), [](const auto& label) { return label.first != machine_id_label; });
}

void ManagedMachines::change_machine_id(NodeId node) {
  labels(node)[machine_id_label] = fmt::format("{:032x}", ++serial_);
}

}  // namespace simulator
