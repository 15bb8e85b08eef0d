#include "simulator/rules/visitors/conditions.hpp"

#include <algorithm>
#include <utility>

#include "simulator/rules/sound.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator::checkers {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration time_to_elect = 5s;
constexpr core::Duration time_to_shut_down = 5s;
constexpr core::Duration more_after_blackout = 8s;
constexpr core::Duration time_to_reconnect = 20s;
constexpr core::Duration long_absence = 1min;
constexpr core::Duration more_after_long_absence = 15s;  // a client then pauses for up to 24 s
constexpr core::Duration time_to_write_again = 20s;

// 12 s with the default settings.
core::Duration death_limit_of(const Cluster& cluster) {
  const auto& server = cluster.plan(0).config->server;
  return (server.unlist_after > 0s ? server.unlist_after : server.longest_failover_ttl()) + time_to_elect;
}

bool is_quick_link(const io_sim::Link& link) {
  return link.loss == 0 && link.bytes_per_second == 0 && link.largest_packet == 0 &&
         link.latency.quantile(0.99) <= 50ms;
}

}  // namespace

MachineConditions::MachineConditions(const Cluster& cluster)
    : cluster_(cluster), world_(cluster.world()), death_limit_(death_limit_of(cluster)), machines_(cluster.size()) {
  for (NodeId node = 0; node < cluster.size(); ++node)
    if (cluster.region_of(node) == 0) nodes_.push_back(node);
}

bool MachineConditions::meet(NodeId a, NodeId b) const {
  const io_sim::Network& network = world_.network();
  return a == b || (network.reaches(a, b) && network.reaches(b, a) && is_sound(network.link(a, b), 1s));
}

void MachineConditions::look() {
  previous_look_ = std::exchange(looked_, world_.now());
  const int changed = look_at_machines() + (world_.network().cuts_changed_at() > previous_look_ ? 1 : 0);
  for (const NodeId node : nodes_) look_at_stop(node, changed <= (cluster_.is_server(node) ? 1 : 0));
  look_at_servers(changed > 0);
  for (const NodeId node : nodes_) look_at_contact(node);
}

int MachineConditions::look_at_machines() {
  int changed = 0;
  servers_.clear();
  for (const NodeId node : nodes_) {
    Machine& machine = machines_[node];
    const bool is_same_life = std::exchange(machine.life, world_.life(node)) == world_.life(node);
    const bool has_sound_disk = is_sound(world_.disk(node).faults());
    if (!has_sound_disk) machine.disk = {looked_ + time_to_write_again, "the machine cannot write"};
    // An agent that has ended and started again between two looks counts as away for one look.
    const bool has_restarted = machine.runs && !is_same_life;
    machine.runs = world_.is_up(node) && !world_.is_paused(node) && !cluster_.has_left(node) && !has_restarted;
    if (!cluster_.is_server(node)) continue;
    if (cluster_.has_left(node))
      machine.is_former = true;
    else
      servers_.push_back(node);
    const bool is_able = machine.runs && has_sound_disk;
    if (std::exchange(machine.is_able, is_able) == is_able) continue;
    machine.changed_at = looked_;
    ++changed;
  }
  return changed;
}

void MachineConditions::signalled(NodeId node, const core::world::Signalled& signal) {
  if (signal.signal == core::world::Signal::hangup) return;
  // Without a setting, the grace is what Nomad waits for that machine's heartbeat.
  const auto& server = cluster_.plan(cluster_.established_leader(cluster_.region_of(node)).value_or(0)).config->server;
  const core::Duration usual =
      cluster_.leads(node) ? server.longest_failover_ttl() : 2 * server.min_heartbeat_ttl + server.heartbeat_grace;
  machines_[node].stop = {world_.life(node), cluster_.plan(node).config->client.stop_grace.value_or(usual),
                          signal.machine_stops, world_.now()};
}

// An agent can announce its stop only to servers that have been at work for a moment.
void MachineConditions::look_at_stop(NodeId node, bool is_alone) {
  Machine& machine = machines_[node];
  if (!machine.stop || machine.stop->life == world_.life(node)) return;
  if (world_.is_up(node)) {
    machine.stop.reset();
    machine.has_shut_down = false;
    machine.grace_ends = {};
    return;
  }
  Stop& stop = *machine.stop;
  if (std::exchange(stop.has_ended, true) || cluster_.has_left(node) || stop.grace == 0s) return;
  // An agent may die after its announcement, while it waits for the response.
  const bool has_exited = world_.exited(node).has_value();
  if (!stop.machine_stops && (has_exited || previous_look_ < stop.at + time_to_shut_down))
    machine.possible_grace_ends = looked_ + stop.grace;
  if (!has_exited || !is_alone || !has_quorum_ || disturbed_at_ + time_to_elect > stop.at ||
      machine.ready.at + time_to_elect > stop.at + time_to_reconnect)
    return;
  machine.has_shut_down = stop.machine_stops;
  if (!stop.machine_stops) machine.grace_ends = stop.at + stop.grace;
}

void MachineConditions::look_at_servers(bool have_changed) {
  auto leader = cluster_.established_leader();
  const auto votes = [&](NodeId server) {
    return leader && cluster_.server(server) != nullptr &&
           cluster_.server(*leader)->raft()->configuration().is_voter(cluster_.server(server)->id());
  };
  for (const NodeId server : servers_)
    if (machines_[server].is_former && votes(server)) machines_[server].is_former = false;
  const auto is_member = [&](NodeId server) { return !machines_[server].is_former; };
  const auto meets_most = [&](NodeId server) {
    const auto met = std::ranges::count_if(
        servers_, [&](NodeId other) { return is_member(other) && machines_[other].is_able && meet(server, other); });
    return machines_[server].is_able && 2 * met > std::ranges::count_if(servers_, is_member);
  };
  has_quorum_ = std::ranges::any_of(servers_, meets_most);
  if (leader && !meets_most(*leader)) leader.reset();
  // The election that follows a fault belongs to that fault.
  const bool is_new_leader = std::exchange(leader_, leader) != leader && leader;
  if (have_changed) disturbed_at_ = previous_look_;
  if (have_changed || (is_new_leader && looked_ > disturbed_at_ + time_to_elect))
    servers_ready_.extend({previous_look_ + death_limit_, "the servers have just been disturbed"});
  if (!has_quorum_) {
    awaits_first_leader_ = true;
    servers_ready_.extend({looked_ + time_to_reconnect, "most servers are away"});
  } else if (leader && std::exchange(awaits_first_leader_, false)) {
    servers_ready_.extend({previous_look_ + death_limit_ + more_after_blackout, "the servers have just returned"});
  }
  const auto is_slow = [&](NodeId server) {
    return world_.lag(server) > 0s || !is_quick_link(world_.network().link(*leader, server));
  };
  if (leader && std::ranges::any_of(servers_, is_slow))
    servers_ready_.extend({looked_ + time_to_reconnect, "the world is slow"});
}

TrueTime MachineConditions::other_disturbed_at(NodeId node) const {
  TrueTime out = world_.network().cuts_changed_at();
  for (const NodeId server : servers_)
    if (server != node) out = std::max(out, machines_[server].changed_at);
  return out;
}

// An agent is in touch if it meets the leader, or another server that does.
void MachineConditions::look_at_contact(NodeId node) {
  Machine& machine = machines_[node];
  const auto leads_on = [&](NodeId server) {
    return machines_[server].runs && meet(node, server) && (!leader_ || meet(server, *leader_));
  };
  // Without descriptors it keeps its connections, but cannot open one to another server.
  if (!world_.disk(node).faults().no_descriptors) machine.had_descriptors_at = looked_;
  const bool can_connect = machine.had_descriptors_at == looked_ ||
                           other_disturbed_at(node) + time_to_reconnect < machine.had_descriptors_at;
  const bool is_connected =
      can_connect && is_reachable(cluster_, node) && (!has_quorum_ || std::ranges::any_of(servers_, leads_on));
  machine.is_heard = machine.runs && is_connected;
  if (!machine.is_heard || !leader_) machine.unheard_at = looked_;
  if (looked_ > machine.unheard_at + time_to_elect) machine.possible_grace_ends = {};
  if (!machine.runs || (is_connected && has_quorum_)) machine.in_touch_at = looked_;
  const TrueTime back =
      looked_ + time_to_reconnect + (looked_ > machine.in_touch_at + long_absence ? more_after_long_absence : 0s);
  if (!machine.is_heard || !has_quorum_)
    machine.ready.extend({back, !machine.runs  ? "an agent is not running"
                                : is_connected ? "most servers are away"
                                               : "an agent is cut off from the servers"});
  const auto is_slow = [&](NodeId server) { return !is_quick_link(world_.network().link(node, server)); };
  if (world_.lag(node) > 0s || std::ranges::any_of(servers_, is_slow))
    machine.ready.extend({back, "the world is slow"});
  machine.suspected.postpone(previous_look_, agent_ready(node));
  // The servers act as soon as a grace ends, which may be before the next look.
  if (!machine.is_heard && machine.grace_ends <= looked_ + look_interval)
    machine.suspected.extend({back, "no server hears the instance's agent"});
}

bool MachineConditions::is_shutting_down(NodeId node) const {
  const std::optional<Stop>& stop = machines_[node].stop;
  return stop && stop->machine_stops && looked_ < stop->at + time_to_shut_down;
}

Deadline MachineConditions::time_to_notice(NodeId node) const {
  if (machines_[node].has_shut_down) return {previous_look_ + time_to_shut_down, "a machine has just shut down"};
  return {previous_look_ + death_limit_,
          world_.has_power(node) ? "a machine has just been cut off" : "a machine has just died"};
}

Deadline MachineConditions::agent_ready(NodeId node) const {
  Deadline out = servers_ready_;
  out.extend(machines_[node].ready);
  return out;
}

Deadline MachineConditions::disk_ready(NodeId node) const {
  Deadline out = agent_ready(node);
  out.extend(machines_[node].disk);
  return out;
}

}  // namespace simulator::checkers
