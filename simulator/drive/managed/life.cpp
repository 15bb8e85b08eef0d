#include "simulator/drive/managed/life.hpp"

#include <fmt/format.h>

namespace simulator {

using namespace std::chrono_literals;

ManagedLife::ManagedLife(Cluster& cluster, core::Duration certificate_ttl, FaultTimes& faults, Story& story,
                         io_sim::Choices& choices)
    : scene_{cluster, *cluster.managed(), cluster.world(), story, choices.stream("operator", "managed")},
      faults_(faults),
      chores_(cluster.size()),
      backup_at_(TrueTime{} + 15s) {
  commands_.on_stored = [this](NodeId node) { stored(node); };
  commands_.init(0, certificate_ttl);
  stored(0);
  scene_.world.at(TrueTime{} + 1s, [this] { look(); });
}

void ManagedLife::stored(NodeId node) {
  returns_.joined(node);
  generations_.mark_outsiders();
  if (std::exchange(known_generations_, scene_.machines.generations().size()) == scene_.machines.generations().size())
    return;
  voters_ = {scene_.machines.file(node, "server", "node-id").value()};
  chores_[node].is_leaving = false;
  recovers_at_ = TrueTime::never();
  limit_damage();
}

ClusterCommands::Done ManagedLife::occupy(NodeId node) {
  chores_[node].is_busy = true;
  return [this, node](bool /*has_succeeded*/) { chores_[node].is_busy = false; };
}

bool ManagedLife::gets_round_to(NodeId node, core::Duration least, core::Duration most) {
  std::optional<TrueTime>& acts_at = chores_[node].acts_at;
  if (!acts_at) acts_at = scene_.world.now() + scene_.chance.between(least, most);
  if (scene_.world.now() < *acts_at) return false;
  acts_at.reset();
  return true;
}

void ManagedLife::look() {
  const TrueTime now = scene_.world.now();
  scene_.world.at(now + 1s, [this] { look(); });
  generations_.look();
  returns_.look();
  exclusions_.look();
  const auto leader = scene_.cluster.established_leader();
  // The commands below may stop the leader.
  const core::state::State state = leader ? scene_.cluster.server(*leader)->state() : core::state::State{};
  if (leader) {
    const core::raft::Configuration& peers = scene_.cluster.server(*leader)->raft()->configuration();
    voters_.clear();
    for (const core::raft::Server& peer : peers.servers)
      if (peers.is_voter(peer.id)) voters_.emplace_back(peer.id);
    if (now >= backup_at_ && !has_ended_) save_backup();
  }
  limit_damage();
  bool is_whole = true;
  for (NodeId node = 0; node < chores_.size(); ++node) {
    const ManagedMachines& machines = scene_.machines;
    const bool is_used = !scene_.cluster.has_left(node);
    if (is_used && returns_.obstacle(node) != ReturnRule::Obstacle::none) scene_.cluster.set_outside(node, true);
    is_whole = is_whole && !chores_[node].is_leaving && !(is_used && scene_.cluster.is_outside(node));
    if (chores_[node].is_busy) continue;
    if (machines.is_drill(node)) {
      if (leader && machines.is_in_service(node)) scene_.coverage.reached("a drill ran beside production");
      if (is_used || has_ended_) commands_.reset(node);
    } else if (machines.is_copy(node)) {
      // One that runs gets the time that COPY allows.
      if (machines.is_in_service(node) &&
          gets_round_to(node, scene_.world.is_up(node) ? 70s : 5s, scene_.world.is_up(node) ? 90s : 30s))
        commands_.reset(node);
    } else if (leader && !is_used) {
      finish_removal(node, state);
    } else if (leader && machines.is_in_service(node)) {
      care_for(node, state);
    }
  }
  // No work is owed to a job while machines wait for the operator.
  if (!is_whole) {
    faults_.begin();
    faults_.end(now);
  }
  if (leader || !has_lost_quorum())
    recovers_at_ = TrueTime::never();
  else if (recovers_at_ == TrueTime::never())
    recovers_at_ = now + scene_.chance.between(10s, 30s);
  else if (now >= recovers_at_)
    recover_from_lost_quorum();
}

void ManagedLife::care_for(NodeId node, const core::state::State& state) {
  using Obstacle = ReturnRule::Obstacle;
  const auto own = scene_.machines.credentials(node);
  const auto member = ManagedScene::member_named(state, scene_.cluster.name(node));
  const Obstacle obstacle = returns_.obstacle(node);
  const bool starts_over = std::exchange(chores_[node].starts_over, false);
  chores_[node].is_leaving = false;
  if (!own) {
    if (member != nullptr) return remove_member(node, *member);
    return commands_.join(node, occupy(node));
  }
  if (obstacle == Obstacle::none && !scene_.machines.is_superseded(node)) return chores_[node].acts_at.reset();
  if (starts_over) {
    chores_[node].starts_over = member != nullptr;
    return member != nullptr ? remove_member(node, *member) : commands_.reset(node);
  }
  // Gossip may still find a server, and a restored cluster readmits clients.
  const core::Duration patience = obstacle == Obstacle::no_address ? 60s : obstacle == Obstacle::none ? 1s : 15s;
  if (!gets_round_to(node, patience, patience + 30s)) return;
  if (obstacle == Obstacle::none || obstacle == Obstacle::older_copy) {
    if (obstacle == Obstacle::none) scene_.coverage.reached("a superseded server rejoined");
    commands_.rejoin(node);
  } else if (obstacle == Obstacle::no_address && !own->server) {
    commands_.join(node, occupy(node));
  } else {
    scene_.tell(fmt::format("{} cannot return: {}", scene_.cluster.name(node),
                            obstacle == Obstacle::not_a_member ? "it is not a member"
                            : obstacle == Obstacle::distrust   ? "it does not trust the leader"
                                                               : "it knows no server's address"));
    chores_[node].starts_over = true;
  }
}

void ManagedLife::remove_member(NodeId node, const core::model::ClusterMember& member) {
  commands_.leave(member.name, [this, member, generations = known_generations_, done = occupy(node)](bool is_removed) {
    done(is_removed);
    const auto leader = scene_.cluster.established_leader();
    if (!is_removed || generations != known_generations_ || !leader) return;
    scene_.tell(fmt::format("`cluster leave` has removed {}", member.name));
    if (on_revoked) on_revoked(member.key_id);
    if (member.server) exclusions_.removed(member.name, member.key_id);
  });
}

void ManagedLife::remove(NodeId node, std::optional<core::Duration> away) {
  const auto leader = scene_.cluster.established_leader();
  if (!leader || chores_[node].is_busy || scene_.cluster.has_left(node) || !returns_.why_out(node).empty()) return;
  // The command refuses to remove the only voter.
  const bool is_another_leaving = std::ranges::any_of(chores_, &Chore::is_leaving);
  if (scene_.cluster.is_server(node) && (voters_.size() < 2 || is_another_leaving)) return;
  scene_.tell(fmt::format("{} is to leave the managed cluster", scene_.cluster.name(node)));
  scene_.cluster.note_left(node);
  chores_[node] = {.is_leaving = true, .away = away};
}

// A backup may also bring back a member whose machine has been reset.
void ManagedLife::finish_removal(NodeId node, const core::state::State& state) {
  Chore& chore = chores_[node];
  if (!chore.is_leaving && !is_unused(node)) return;
  if (const auto member = ManagedScene::member_named(state, scene_.cluster.name(node))) {
    if (!member->server || scene_.some_server()) return remove_member(node, *member);
    // No other server is left.
    chore.is_leaving = false;
    scene_.cluster.note_started(node);
    return scene_.world.start(node);
  }
  if (!chore.is_leaving || !gets_round_to(node, 0s, scene_.cluster.is_server(node) ? 30s : 10s)) return;
  chore.is_leaving = false;
  if (chore.away == core::Duration{} || (chore.away && has_ended_)) scene_.cluster.note_started(node);
  commands_.reset(node);
  if (!chore.away || !scene_.cluster.has_left(node)) return;
  scene_.world.at(scene_.world.now() + *chore.away, [this, node] {
    if (has_ended_ || !is_unused(node)) return;
    scene_.cluster.note_started(node);
    scene_.world.start(node);
  });
}

bool ManagedLife::is_unused(NodeId node) const {
  return scene_.cluster.has_left(node) && !scene_.world.is_up(node) && !scene_.machines.credentials(node);
}

void ManagedLife::save_backup() {
  backup_at_ = scene_.world.now() + scene_.chance.between(5s, 30s);
  scene_.ask(scene_.some_server(), "GET", "/v1/operator/snapshot", "", 10s,
             [this](std::uint16_t status, const std::string& archive) {
               if (status == 200) backups_.push_back(archive);
             });
}

const std::string& ManagedLife::some_backup() {
  return scene_.chance.chance(0.5) ? backups_[scene_.chance.below(backups_.size())] : backups_.back();
}

void ManagedLife::recover(NodeId node) {
  if (!chores_[node].is_busy && !scene_.cluster.has_left(node)) commands_.recover(node, occupy(node));
}

void ManagedLife::restore(NodeId node, bool reinstalls) {
  if (chores_[node].is_busy || chores_[node].is_leaving || backups_.empty()) return;
  commands_.restore(node, some_backup(), reinstalls, occupy(node));
}

void ManagedLife::begin_drill(NodeId node) {
  if (!chores_[node].is_busy && is_unused(node) && !backups_.empty())
    commands_.restore_new_cluster(node, some_backup());
}

void ManagedLife::end_drill(NodeId node) {
  if (scene_.machines.is_drill(node)) commands_.reset(node);
}

// A copy that takes its original's place, and is then reset, takes acknowledged entries with it.
void ManagedLife::clone(NodeId original, NodeId onto, bool has_same_id) {
  io_sim::DamageBudget budget = scene_.world.damage();
  if (!budget.may_damage(onto) || scene_.machines.is_copy(original) || scene_.machines.is_drill(original) ||
      !scene_.machines.credentials(original))
    return;
  // A simulated machine has the roles of its plan.
  if (scene_.cluster.is_server(original) != scene_.cluster.is_server(onto)) return;
  budget.damaged(onto);
  if (has_same_id && !budget.may_damage(original)) return;
  scene_.tell(fmt::format("{} starts with a copy of the disk of {}, and {} machine ID", scene_.cluster.name(onto),
                          scene_.cluster.name(original), has_same_id ? "the same" : "another"));
  scene_.world.clone(original, onto);
  if (has_same_id) scene_.world.damage().damaged(original);
  if (!has_same_id) scene_.machines.change_machine_id(onto);
  chores_[onto] = {.is_busy = chores_[onto].is_busy};
  scene_.cluster.note_replaced(onto);
  scene_.cluster.note_started(onto);
  scene_.world.start(onto);
  exclusions_.copied(original, onto, has_same_id);
  generations_.mark_outsiders();
}

// A server that is only down does not count as lost.
bool ManagedLife::has_lost_quorum() const {
  std::size_t kept = 0;
  std::size_t moved = 0;
  for (NodeId node = 0; node < scene_.cluster.servers(); ++node) {
    const ManagedMachines& machines = scene_.machines;
    if (std::ranges::count(voters_, machines.file(node, "server", "node-id").value_or("")) == 0 ||
        machines.is_copy(node) || machines.is_superseded(node) || machines.is_marked_as_copy(node) ||
        machines.is_marked_as_older(node))
      continue;
    ++kept;
    moved += machines.has_moved(node) ? 1 : 0;
  }
  // A moved server votes once it has heard from all others, and finds them only if one has stayed.
  if (kept == voters_.size()) return moved == kept && kept > 1;
  return 2 * (kept - moved) <= voters_.size();
}

// As the product advises: stop the other servers, and recover on the one with the highest index.
void ManagedLife::recover_from_lost_quorum() {
  std::optional<NodeId> best;
  std::uint64_t highest = 0;
  for (NodeId node = 0; node < scene_.cluster.servers(); ++node) {
    if (!scene_.machines.is_in_service(node) || scene_.machines.is_copy(node) || scene_.machines.is_drill(node) ||
        scene_.machines.is_marked_as_copy(node) || chores_[node].is_busy)
      continue;
    const std::uint64_t index = commands_.stored_state(node).value_or(core::state::State{}).index();
    if (!best || index > highest) best = node;
    highest = std::max(highest, index);
  }
  recovers_at_ = scene_.world.now() + 30s;
  if (!best || (highest == 0 && backups_.empty())) return;
  scene_.tell("the cluster has lost its quorum, and the operator recovers it");
  std::vector<NodeId> stopped;
  for (NodeId node = 0; node < scene_.cluster.servers(); ++node)
    if (scene_.any_server(node) != nullptr && !scene_.machines.is_drill(node)) stopped.push_back(node);
  for (const NodeId node : stopped) scene_.world.kill(node);
  const auto done = [this, stopped, release = occupy(*best)](bool has_succeeded) {
    release(has_succeeded);
    for (const NodeId node : stopped)
      if (scene_.world.has_power(node)) scene_.world.start(node);
  };
  if (highest > 0) return commands_.recover(*best, done);
  commands_.restore(*best, backups_.back(), true, done);
}

// A minority of the voters may lose their disks, and only while all voters are in the cluster.
void ManagedLife::limit_damage() {
  std::vector<NodeId> voters;
  bool has_copy = false;
  for (NodeId node = 0; node < scene_.cluster.servers(); ++node) {
    const core::server::Server* const server = scene_.cluster.server(node);
    has_copy = has_copy || (scene_.machines.is_copy(node) && scene_.world.is_up(node));
    if (server != nullptr && returns_.why_out(node).empty() && returns_.unchanged_for(node) >= 3s &&
        std::ranges::count(voters_, server->id()) != 0 && scene_.world.disk(node).lies_told() == 0)
      voters.push_back(node);
  }
  io_sim::DamageBudget& budget = scene_.world.damage() = {};
  if (!has_copy && !voters.empty() && voters.size() == voters_.size()) return budget.add_group(voters);
  for (NodeId node = 0; node < scene_.cluster.servers(); ++node)
    if (!is_unused(node)) budget.add_group({node});
}

void ManagedLife::end() { has_ended_ = true; }

void ManagedLife::at_end(std::vector<checkers::Violation>& out) const {
  for (NodeId node = 0; node < chores_.size(); ++node) {
    const std::string& name = scene_.cluster.name(node);
    if (chores_[node].is_leaving)
      out.push_back({"MEMBERS", scene_.world.now(), name + " has not finished leaving"});
    else if (!scene_.cluster.has_left(node) && scene_.cluster.in_core(node) && !returns_.why_out(node).empty())
      out.push_back(
          {"RETURN", scene_.world.now(), fmt::format("{} is not in the cluster: {}", name, returns_.why_out(node))});
  }
}

}  // namespace simulator
