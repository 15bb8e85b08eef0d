#include "simulator/drive/managed/generation_rule.hpp"

#include <fmt/format.h>
#include "core/base/text.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/generation.hpp"
#include "simulator/rules/judging.hpp"

namespace simulator {
namespace {

// Labels of a disk, so that an older copy of it has met less.
constexpr const char* met_label = "met generation";
constexpr const char* kept_label = "superseded with a snapshot";

// A write that has failed is repeated after 30 seconds.
constexpr core::Duration time_to_store_meeting = std::chrono::seconds(35);

bool supersedes(const core::model::ClusterGeneration& one, const core::model::ClusterGeneration& own) {
  return one.number > own.number || (one.number == own.number && one.id != own.id);
}

}  // namespace

GenerationRule::GenerationRule(ManagedScene& scene) : scene_(scene), agents_(scene.cluster.size()) {
  scene_.world.watch(this);
}

std::uint64_t GenerationRule::newest_met(NodeId node) const {
  if (agents_[node].life == scene_.world.life(node)) return agents_[node].newest;
  const auto& labels = scene_.world.disk(node).labels;
  return labels.contains(met_label) ? core::base::parse_number<std::uint64_t>(labels.at(met_label)).value() : 0;
}

std::optional<GenerationRule::Generation> GenerationRule::generation_of_state(NodeId node) const {
  const core::server::Server* const server = scene_.any_server(node);
  const auto trust = server == nullptr ? nullptr : core::trust::trust_of(server->state());
  return trust == nullptr ? std::nullopt : std::optional(trust->generation);
}

void GenerationRule::handled(NodeId node, TrueTime at, const core::world::Event& event,
                             const core::world::Effects& effects) {
  if (agents_[node].life != scene_.world.life(node)) {
    agents_[node] = {scene_.world.life(node), {}, newest_met(node), at};
    mark_if_outside(node);
  }
  const bool has_several = scene_.machines.generations().size() > 1;
  if (const auto* const secured = core::base::get_if<core::world::StreamSecured>(&event); secured && has_several) {
    shown(node, secured->chain);
    judge_connection(node, *secured, effects);
  }
  for (const core::world::Effect& effect : effects) {
    if (const auto* const use = core::base::get_if<core::world::UseCertificate>(&effect)) certified(node, use->chain);
    if (core::base::holds_alternative<core::world::Exited>(effect)) exited(node);
  }
  if (agents_[node].newest > 0) judge_server(node);
}

void GenerationRule::shown(NodeId node, const std::string& chain) {
  const core::trust::Peer& peer = scene_.peer_of(chain);
  if (std::ranges::count(agents_[node].met, peer.generation) != 0) return;
  const auto own = scene_.machines.credentials(node);
  const core::server::Server* const server = scene_.any_server(node);
  const auto trust = server == nullptr ? nullptr : core::trust::trust_of(server->state());
  if (!own || std::ranges::count(own->revoked, peer.key_id) != 0 ||
      (trust && std::ranges::count(trust->revoked, peer.key_id, &core::model::RevokedKey::key_id) != 0))
    return;
  if (scene_.verifies(chain, own->authorities)) meet(node, peer.generation);
}

// An agent sends its requests over the connections that it has opened, which have even numbers.
void GenerationRule::judge_connection(NodeId node, const core::world::StreamSecured& secured,
                                      const core::world::Effects& effects) {
  const auto closes = [&](const core::world::Effect& effect) {
    const auto* const close = core::base::get_if<core::world::CloseStream>(&effect);
    return close != nullptr && close->stream == secured.stream;
  };
  const auto sends = [&](const core::world::Effect& effect) {
    const auto* const send = core::base::get_if<core::world::SendStream>(&effect);
    return send != nullptr && send->stream == secured.stream;
  };
  for (NodeId server = 0; secured.stream.value % 2 == 0 && server < scene_.cluster.servers(); ++server) {
    const auto other = scene_.world.certificate(server) == secured.chain ? generation_of_state(server) : std::nullopt;
    if (other && other->number < agents_[node].newest &&
        judged(std::ranges::any_of(effects, sends) && std::ranges::none_of(effects, closes), "GENERATION"))
      scene_.fail("GENERATION",
                  fmt::format("{} has met generation {}, but calls {}, whose state is of {}", scene_.cluster.name(node),
                              agents_[node].newest, scene_.cluster.name(server), core::trust::generation_name(*other)));
  }
}

void GenerationRule::meet(NodeId node, const Generation& generation) {
  Agent& agent = agents_[node];
  if (std::ranges::count(agent.met, generation) != 0) return;
  agent.met.push_back(generation);
  if (generation.number > agent.newest) {
    agent.newest = generation.number;
    agent.unstored_since = scene_.world.now();
  }
  mark_if_outside(node);
}

// The first certificate of a life is the stored one.
void GenerationRule::certified(NodeId node, const std::string& chain) {
  const Generation& generation = scene_.peer_of(chain).generation;
  if (!agents_[node].met.empty() && !scene_.cluster.is_server(node) &&
      generation.number > scene_.peer_of(scene_.world.certificate(node)).generation.number)
    scene_.coverage.reached("a client went over to a newer generation");
  meet(node, generation);
}

void GenerationRule::judge_server(NodeId node) {
  Agent& agent = agents_[node];
  const auto own = generation_of_state(node);
  if (!own) return;
  const core::raft::Index commit = scene_.any_server(node)->raft()->commit_index();
  if (agent.last_commit) {
    if (judged(commit > *agent.last_commit, "GENERATION"))
      scene_.fail("GENERATION",
                  fmt::format("{} has met a newer or rival generation, but commits index {} of {}",
                              scene_.cluster.name(node), commit.value, core::trust::generation_name(*own)));
  } else if (agent.newest > own->number) {
    agent.last_commit = commit;
    scene_.coverage.reached("a server met a newer generation");
  } else if (std::ranges::any_of(agent.met, [&](const Generation& one) { return supersedes(one, *own); })) {
    agent.last_commit = commit;
    scene_.coverage.reached("a server met a rival generation");
  }
}

void GenerationRule::exited(NodeId node) {
  const auto own = generation_of_state(node);
  if (!own || !scene_.machines.is_superseded(node)) return;
  io_sim::Disk& disk = scene_.world.disk(node);
  disk.labels.erase(kept_label);
  if (!disk.kept_names("server/raft/snapshots").empty()) disk.labels[kept_label] = "";
  scene_.tell(fmt::format("the server of {} stops with the state of {}", scene_.cluster.name(node),
                          core::trust::generation_name(*own)));
  const auto is_reason = [&](const Generation& one) { return supersedes(one, *own); };
  if (judged(scene_.machines.is_drill(node) || std::ranges::none_of(scene_.machines.generations(), is_reason),
             "GENERATION"))
    scene_.fail("GENERATION",
                fmt::format("the server of {} has stopped, but its cluster has no newer or rival generation",
                            scene_.cluster.name(node)));
}

void GenerationRule::judge_leader(NodeId node, std::uint64_t met, NodeId leader) {
  const auto obeyed = generation_of_state(leader);
  if (!obeyed || !scene_.any_server(leader)->is_leader()) return;
  const std::string& name = scene_.cluster.name(node);
  if (scene_.machines.is_drill(leader) != scene_.machines.is_drill(node))
    scene_.fail("GENERATION", fmt::format("{} obeys {}, although only one of them belongs to a drill", name,
                                          scene_.cluster.name(leader)));
  else if (met > 0 && judged(obeyed->number < met, "GENERATION"))
    scene_.fail("GENERATION", fmt::format("{} has met generation {}, but obeys {}, which leads {}", name, met,
                                          scene_.cluster.name(leader), core::trust::generation_name(*obeyed)));
}

void GenerationRule::look() {
  for (NodeId node = 0; node < agents_.size(); ++node) {
    mark_if_outside(node);
    Agent& agent = agents_[node];
    io_sim::Disk& disk = scene_.world.disk(node);
    if (!scene_.is_sound(node) || scene_.world.is_paused(node)) agent.unstored_since = scene_.world.now();
    if (agent.life == scene_.world.life(node) && scene_.world.now() - agent.unstored_since > time_to_store_meeting)
      disk.labels[met_label] = std::to_string(agent.newest);
    if (disk.labels.contains(kept_label) && scene_.machines.is_superseded(node) &&
        judged(disk.kept_names("server/raft/snapshots").empty(), "GENERATION"))
      scene_.fail("GENERATION", fmt::format("{} is superseded, and has not kept its state", scene_.cluster.name(node)));
  }
}

void GenerationRule::mark_outsiders() {
  for (NodeId node = 0; node < agents_.size(); ++node) mark_if_outside(node);
}

void GenerationRule::mark_if_outside(NodeId node) {
  const ManagedMachines& machines = scene_.machines;
  const Generation& current = machines.generations().back();
  const bool follows = machines.generations().size() == 1 ||
                       (std::ranges::count(agents_[node].met, current) != 0 && newest_met(node) <= current.number);
  scene_.cluster.set_outside(node, !follows || machines.is_copy(node) || machines.has_twin(node) ||
                                       machines.is_marked_as_copy(node) || machines.is_drill(node));
}

}  // namespace simulator
