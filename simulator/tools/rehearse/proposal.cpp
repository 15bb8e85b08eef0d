#include "simulator/tools/rehearse/proposal.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "core/jobspec/traits.hpp"
#include "core/scheduler/feasibility.hpp"
#include "simulator/scenario/plugins.hpp"

namespace simulator::rehearse {
namespace {

using core::jobspec::all_constraints;
using Placement = GroupChange::Placement;

constexpr std::size_t smallest_safe_cluster = 3;
constexpr std::int64_t max_spares = 10'000;

bool node_meets(const model::Node& node, const model::Constraint& rule) {
  return core::scheduler::looks_at_allocations(rule) ||
         core::scheduler::CompiledConstraint(rule.l_target, rule.operand, rule.r_target).met_by(node);
}

std::int64_t nodes_to_hold(std::int64_t wanted, std::int64_t each) {
  return each <= 0 ? 1 : (wanted + each - 1) / each;
}

}  // namespace

Proposal::Proposal(const Capture& capture, const Site& site, const std::vector<Expected>& expectations)
    : capture_(capture), site_(site), expectations_(expectations) {}

bool Proposal::grow(const Outcome& outcome) {
  const std::vector<std::string> before = instructions_of(change_, site_, capture_);
  const bool has_leader = outcome.runs_without_leader == 0;
  if (!has_leader) protect_quorum();
  const bool forbids_preemption =
      std::ranges::count(outcome.failed, "no-preemption", &FailedExpectation::expectation) > 0;
  std::map<std::size_t, Demand> demands;
  std::int64_t missing = 0;
  for (const GroupOutcome& group : outcome.groups) {
    const auto job = std::ranges::find_if(
        capture_.jobs, [&](const JobRef& one) { return one->namespace_ == group.namespace_ && one->id == group.job; });
    if (job == capture_.jobs.end() || (*job)->find_group(group.group) == nullptr) continue;
    const Subject subject{{group.namespace_, group.job, group.group}, **job, *(*job)->find_group(group.group)};
    const bool did_not_fit =
        group.type == "service" && change_.groups.contains(subject.key) && group.before < group.count;
    if (const std::int32_t least = least_of(group, outcome); group.lowest < least && !did_not_fit) {
      if (group.restarted > 0 && group.before - group.lost >= least)
        calm_restarts(group, subject.key);
      else if (group.type == "service" && group.preempted == 0 && core::jobspec::sign_of_state(subject.group).empty())
        keep_instances(group, subject.key, least);
    }
    // With enough room, nothing is preempted.
    const std::int32_t victims = forbids_preemption || loses_all_instances(group) ? group.preempted : 0;
    // Without a leader nothing is replaced, so the outcome does not show whether there is room.
    std::int32_t instances = has_leader ? std::max(missing_instances(group), victims) : 0;
    if (const auto own = change_.groups.find(subject.key);
        own != change_.groups.end() && (instances > 0 || did_not_fit))
      instances = std::max({instances, own->second.count.value_or(group.count) - group.after, 1});
    if (instances > 0) find_room(subject, instances, demands);
    missing += instances;
  }
  const auto is_empty = [](const SpareNodes& spares) { return spares.count == 0; };
  const auto without_spares = [&] {
    Change rest = change_;
    std::erase_if(rest.nodes, is_empty);
    return instructions_of(rest, site_, capture_);
  };
  const bool only_adds_nodes = without_spares() == before;
  if (only_adds_nodes && missing_before_spares_ && missing >= *missing_before_spares_) {
    std::erase_if(change_.nodes, is_empty);
    return false;
  }
  missing_before_spares_ = demands.empty() ? std::nullopt : std::optional(missing);
  add_spares(demands);
  return instructions_of(change_, site_, capture_) != before;
}

// Makes the servers at the site a minority of at least three live servers.
void Proposal::protect_quorum() {
  if (!change_.replaced_servers.empty() || !change_.moved_servers.empty() || !change_.added_servers.empty()) return;
  std::set<std::size_t> lost = site_.servers;
  for (std::size_t server = 0; server < capture_.servers.size(); ++server) {
    if (capture_.servers[server].alive) continue;
    change_.replaced_servers.push_back(server);
    if (site_.scope == LossScope::datacenter && capture_.servers[server].datacenter == site_.name) lost.insert(server);
  }
  const std::size_t total = std::max(capture_.servers.size(), smallest_safe_cluster);
  while (capture_.servers.size() + change_.added_servers.size() < total)
    change_.added_servers.push_back(datacenter_for_server());
  while (2 * lost.size() >= total) {
    const std::string datacenter = datacenter_for_server();
    change_.moved_servers[lost.extract(std::prev(lost.end())).value()] = datacenter;
  }
}

// Never gives another datacenter half of the servers, which would only move the weak spot.
std::string Proposal::datacenter_for_server() const {
  if (site_.scope != LossScope::datacenter)
    return capture_.servers[site_.servers.empty() ? 0 : *site_.servers.begin()].datacenter;
  std::map<std::string, std::size_t> servers;
  for (const model::Node& node : capture_.nodes) servers.try_emplace(node.datacenter, 0);
  for (const CapturedServer& server : capture_.servers) ++servers[server.datacenter];
  for (const auto& [server, datacenter] : change_.moved_servers) ++servers[datacenter];
  for (const std::string& datacenter : change_.added_servers) ++servers[datacenter];
  const std::size_t total = std::max(capture_.servers.size(), smallest_safe_cluster);
  for (const auto& [name, count] : servers)
    if (!name.empty() && name != site_.name && 2 * (count + 1) < total) return name;
  return new_location + std::to_string(servers.size());
}

// Returns how many instances the group must keep at all times.
std::int32_t Proposal::least_of(const GroupOutcome& group, const Outcome& outcome) const {
  std::int32_t out = loses_all_instances(group) ? 1 : 0;
  for (const Expected& expected : expectations_) {
    if (expected.kind == Expected::Kind::at_least && is_about(expected, group) &&
        std::ranges::count(outcome.failed, expected.text, &FailedExpectation::expectation) > 0)
      out = std::max(out, expected.least);
  }
  return out;
}

// Takes the next step towards `least` instances outside the site: a higher count, a spread, then a hard limit.
void Proposal::keep_instances(const GroupOutcome& group, const GroupKey& key, std::int32_t least) {
  GroupChange& change = change_.groups[key];
  if (group.count <= least) {
    change.count = least + 1;
    // The scheduler prefers different nodes anyway, but knows nothing of racks and datacenters.
    if (site_.scope != LossScope::machine || least > 1)
      change.placement = std::max(change.placement, Placement::spread);
  } else if (change.placement == Placement::unchanged) {
    change.placement = Placement::spread;
  } else if (least > 1) {
    change.count = group.count + least - group.lowest;
  } else {
    change.placement = Placement::distinct;
  }
  const std::int32_t count = change.count.value_or(group.count);
  change.most_at_site = std::min((count + 1) / 2, count - least);
}

void Proposal::calm_restarts(const GroupOutcome& group, const GroupKey& key) {
  GroupChange::Restarts& restarts = change_.groups[key].restarts;
  const bool can_take_turns = group.count > 1 && capture_.hashicorp_version.empty();
  restarts = restarts == GroupChange::Restarts::unchanged && can_take_turns ? GroupChange::Restarts::in_turns
                                                                            : GroupChange::Restarts::signalled;
}

// Returns a live allocation of the group, preferably one at the site, or null.
const model::Allocation* Proposal::sample_of(const GroupKey& key) const {
  const model::Allocation* out = nullptr;
  for (const model::Allocation& alloc : capture_.allocs) {
    if (alloc.terminal() || std::tie(alloc.namespace_, alloc.job_id, alloc.task_group) != key) continue;
    if (site_.nodes.contains(alloc.node_id)) return &alloc;
    if (out == nullptr) out = &alloc;
  }
  return out;
}

bool Proposal::allows_datacenter(const Subject& subject, const std::string& datacenter) const {
  const auto change = change_.groups.find(subject.key);
  return (change != change_.groups.end() && change->second.datacenter == datacenter) ||
         std::ranges::any_of(subject.job.datacenters,
                             [&](const std::string& pattern) { return core::base::matches_glob(pattern, datacenter); });
}

bool Proposal::has_rule(const Subject& subject, const std::string& operand) const {
  const auto change = change_.groups.find(subject.key);
  return (change != change_.groups.end() && change->second.placement == Placement::distinct) ||
         std::ranges::count(all_constraints(subject.job, subject.group), operand, &model::Constraint::operand) > 0;
}

// Moves `like` to a rack or datacenter outside the site, preferably one in which the group may run.
model::Node Proposal::spare_for(const Subject& subject, model::Node like) const {
  if (site_.scope == LossScope::machine) return like;
  const bool is_rack = site_.scope == LossScope::rack;
  const auto moved_to = [&](const std::string& place) {
    model::Node out = like;
    (is_rack ? out.meta[site_.rack_key] : out.datacenter) = place;
    return out;
  };
  std::set<std::string> places;
  for (const model::Node& node : capture_.nodes) {
    if (!is_rack) places.insert(node.datacenter);
    if (is_rack && node.datacenter == like.datacenter && node.meta.contains(site_.rack_key))
      places.insert(node.meta.at(site_.rack_key));
  }
  places.erase("");
  places.erase(site_.name);
  if (places.empty() || has_rule(subject, "distinct_property")) return moved_to(new_location);
  const std::vector<model::Constraint> rules = all_constraints(subject.job, subject.group);
  for (const std::string& place : places) {
    model::Node spare = moved_to(place);
    if (allows_datacenter(subject, spare.datacenter) &&
        std::ranges::all_of(rules, [&](const model::Constraint& rule) { return node_meets(spare, rule); }))
      return spare;
  }
  return moved_to(*places.begin());
}

// Lifts the limits that tie the group to the site. Returns false if there are none.
bool Proposal::lift_limits(const Subject& subject, const model::Node& spare) {
  if (!core::jobspec::sign_of_state(subject.group).empty()) return false;
  const model::Node& original = *std::ranges::find(capture_.nodes, spare.id, &model::Node::id);
  const model::Node copy = node_like(spare, 1);
  GroupChange change = change_.groups.contains(subject.key) ? change_.groups.at(subject.key) : GroupChange{};
  bool has_lifted = false;
  if (!allows_datacenter(subject, spare.datacenter) && !spare.datacenter.starts_with(new_location)) {
    change.datacenter = spare.datacenter;
    has_lifted = true;
  }
  if (change.dropped.empty())
    for (const model::Constraint& rule : all_constraints(subject.job, subject.group)) {
      if (!node_meets(original, rule) || node_meets(copy, rule)) continue;
      change.dropped.push_back(rule);
      has_lifted = true;
    }
  if (has_lifted) change_.groups[subject.key] = std::move(change);
  return has_lifted;
}

void Proposal::find_room(const Subject& subject, std::int32_t instances, std::map<std::size_t, Demand>& demands) {
  const model::Allocation* const sample = sample_of(subject.key);
  if (sample == nullptr) return;
  const auto home = std::ranges::find(capture_.nodes, sample->node_id, &model::Node::id);
  if (home == capture_.nodes.end()) return;
  model::Node spare = spare_for(subject, *home);
  if (lift_limits(subject, spare)) return;  // the other nodes may have room now
  const model::Capacity each = model::used_by(sample->allocated_resources);
  const core::scheduler::JobRules job_rules(subject.job);
  const core::scheduler::GroupRules group_rules(subject.group, false);
  auto kind = std::ranges::find_if(change_.nodes, [&](const SpareNodes& spares) {
    const model::Node& node = spares.like;
    return node.datacenter == spare.datacenter && node.node_pool == spare.node_pool &&
           (site_.scope != LossScope::rack || node.meta.at(site_.rack_key) == spare.meta.at(site_.rack_key)) &&
           (node.id == spare.id ||
            (job_rules.refuses(node).empty() && group_rules.refuses(node).empty() && group_rules.misses(node).empty() &&
             model::exhausted_dimension(model::capacity_of(node), each) == nullptr));
  });
  if (kind == change_.nodes.end()) kind = change_.nodes.insert(kind, SpareNodes{std::move(spare)});
  Demand& demand = demands[static_cast<std::size_t>(kind - change_.nodes.begin())];
  const bool has_static_port = std::ranges::any_of(
      subject.group.networks, [](const model::NetworkResource& network) { return !network.reserved_ports.empty(); });
  if (has_static_port || has_rule(subject, "distinct_hosts"))
    demand.nodes = std::max<std::int64_t>(demand.nodes, instances);
  if (subject.job.type == "system") return;
  for (std::int32_t i = 0; i < instances; ++i) demand.resources += each;
  if (const std::int64_t served = instances_served(subject.group, kind->like.node_resources.devices).value_or(0);
      served > 0)
    demand.nodes_of_devices += static_cast<double>(instances) / static_cast<double>(served);
}

// Adds the fewest nodes that could hold each demand.
void Proposal::add_spares(const std::map<std::size_t, Demand>& demands) {
  for (const auto& [kind, demand] : demands) {
    SpareNodes& spares = change_.nodes[kind];
    model::Capacity free = model::capacity_of(spares.like);
    for (const model::Allocation& alloc : capture_.allocs)
      if (alloc.node_id == spares.like.id && !alloc.terminal() && alloc.job->type == "system")
        free -= model::used_by(alloc.allocated_resources);
    const model::Capacity& wanted = demand.resources;
    spares.count +=
        std::max({std::int64_t{1}, demand.nodes, static_cast<std::int64_t>(std::ceil(demand.nodes_of_devices)),
                  nodes_to_hold(wanted.cpu, free.cpu), nodes_to_hold(wanted.memory_mb, free.memory_mb),
                  nodes_to_hold(wanted.disk_mb, free.disk_mb)});
    spares.count = std::min(spares.count, max_spares);
  }
}

}  // namespace simulator::rehearse
