#include "simulator/tools/rehearse/observer.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/model/event_reason.hpp"
#include "core/model/unresponsive.hpp"
#include "simulator/report/story.hpp"
#include "simulator/worlds/cluster/listed.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator::rehearse {
namespace {

std::int32_t queued_of(const core::state::State& now, const GroupOutcome& group) {
  const auto summary = now.job_summary(group.namespace_, group.job);
  if (summary == nullptr) return 0;
  const auto found = summary->summary.find(group.group);
  return found == summary->summary.end() ? 0 : found->second.queued;
}

void add_departure(GroupOutcome& group, const Departure& departure) {
  if (group.type == "batch" && group.count > 0 && !departure.successor_works) group.ends_below_count = true;
  if (departure.cause != Departure::Cause::preempted) return;
  ++group.preempted;
  if (group.preempted_by.empty() && departure.preemptor != nullptr) group.preempted_by = departure.preemptor->job_id;
}

}  // namespace

Observer::Observer(const Cluster& cluster, const Replica& replica)
    : cluster_(cluster),
      replica_(replica),
      began_(cluster.world().now()),
      looked_(began_),
      leader_(cluster.established_leader()),
      hosts_(cluster.size()) {
  core::check(leader_.has_value(), "a rehearsal must start with a leader");
  first_index_ = cluster.server(*leader_)->state().index();
  began_wall_ = cluster.world().clock_reading(*leader_).wall;
  for (const Member& member : replica.members)
    if (member.node != nullptr) host_numbers_.emplace(member.node->id, *cluster.find(member.name));
  look();
  state_.allocs("", [&](const AllocRef& alloc) {
    const auto host = host_numbers_.find(alloc->node_id);
    if (alloc->terminal() || host == host_numbers_.end()) return true;
    originals_.push_back({alloc, host->second});
    if (!hosts_[host->second].up.contains(alloc->id)) down_before_.insert(alloc->id);
    return true;
  });
  look_at_system_jobs(true);
  for (auto& [key, group] : groups_) {
    group.seen.before = group.seen.lowest = group.seen.after;
    group.queued_before = queued_of(state_, group.seen);
  }
  for (NodeId node = 0; node < hosts_.size(); ++node)
    for (const auto& [id, group] : hosts_[node].up) up_before_.emplace_back(node, id);
}

// Marks the host as changed when a task starts or a disk write completes. A client writes every allocation change to
// disk, so this also catches changes made by the servers.
void Observer::handled(NodeId node, TrueTime, const core::world::Event& event, const core::world::Effects&) {
  if (core::base::holds_alternative<core::world::TaskStarted>(event) ||
      core::base::holds_alternative<core::world::DiskBatchDone>(event))
    hosts_[node].changed = true;
}

Observer::Group& Observer::group_of(const GroupKey& key) {
  const auto [found, is_new] = groups_.try_emplace(key);
  GroupOutcome& seen = found->second.seen;
  if (is_new) {
    std::tie(seen.namespace_, seen.job, seen.group) = key;
    seen.serving.emplace_back();
  }
  return found->second;
}

void Observer::committed(const core::state::Command& command, const core::state::State& state) {
  const auto note = [&](const std::string& what, const std::string& node_id) {
    const auto node = state_.node(node_id);
    NodeChange& change = node_changes_.try_emplace(what, NodeChange{elapsed()}).first->second;
    change.last = elapsed();
    change.names.push_back(node == nullptr ? node_id : node->name);
  };
  if (const auto* const status = core::base::get_if<core::state::UpdateNodeStatus>(&command)) {
    if (status->event && status->event->details.contains(model::responds_detail)) return;
    note(status->status == model::NodeStatus::down           ? "the servers mark {} down"
         : status->status == model::NodeStatus::disconnected ? "the servers mark {} disconnected"
                                                             : "the servers receive heartbeats from {} again",
         status->node_id);
    const auto host = host_numbers_.find(status->node_id);
    if (host != host_numbers_.end() && hosts_[host->second].out_since && status->status != model::NodeStatus::ready)
      fastest_detection_ =
          std::min(fastest_detection_.value_or(Duration::max()), elapsed() - *hosts_[host->second].out_since);
  } else if (const auto* const drain = core::base::get_if<core::state::DrainNode>(&command)) {
    if (drain->complete) note("the drain of {} is complete", drain->node_id);
  } else if (const auto* const again = core::base::get_if<core::state::RegisterNode>(&command)) {
    registered_.insert(again->node.name);
  } else if (const auto* const update = core::base::get_if<core::state::UpdateEvals>(&command)) {
    for (const model::Evaluation& eval : update->evals)
      for (const auto& [name, failure] : eval.failed_tg_allocs) {
        Group& group = group_of({eval.namespace_, eval.job_id, name});
        const std::int32_t more = failure.coalesced_failures + 1 - group.queued_before;
        if (more <= 0) continue;
        group.seen.no_room = std::max(group.seen.no_room, more);
        group.seen.why = reason_of(state.job(eval.namespace_, eval.job_id).get(), name, failure);
        group.seen.lacks_resources = !failure.dimension_exhausted.empty();
      }
  }
}

void Observer::look() {
  const bool cuts_changed = cluster_.world().network().cuts_changed_at() >= looked_;
  const Duration passed = cluster_.world().now() - std::exchange(looked_, cluster_.world().now());
  const std::uint64_t index = state_.index();
  look_at_leader();
  if (!leader_) leaderless_for_ += passed;
  look_at_jobs();
  look_at_nodes();
  bool hosts_changed = false;
  for (const NodeId node : cluster_.client_nodes()) {
    const std::uint64_t life = cluster_.world().life(node);
    const bool is_another_life = std::exchange(hosts_[node].life, life) != life;
    if (!std::exchange(hosts_[node].changed, false) && !is_another_life && !cuts_changed) continue;
    look_at_host(node);
    hosts_changed = true;
  }
  look_at_system_jobs(hosts_changed);
  for (auto& [key, group] : groups_) {
    GroupOutcome& seen = group.seen;
    seen.lowest = std::min(seen.lowest, seen.after);
    group.highest = std::max(group.highest, seen.after);
    seen.ends_below_count = seen.stays_up() && seen.after < seen.count &&
                            (seen.after < group.highest || has_lost_instances_in_a_shift(seen));
    if (seen.serving.back().instances != seen.after) {
      if (seen.serving.back().at != elapsed()) seen.serving.push_back({elapsed()});
      seen.serving.back().instances = seen.after;
    }
    if (seen.ends_below_count) seen.below_count_for += passed;
    look_at_requests(group, passed, hosts_changed || state_.index() != index);
  }
}

// Nobody visits a service before its first instance is up, or after it was stopped.
void Observer::look_at_requests(Group& group, Duration passed, bool has_changed) const {
  GroupOutcome& seen = group.seen;
  if (group.failing > 0) {
    seen.failed_requests_for += std::chrono::round<Duration>(passed * group.failing);
    seen.last_failed_request = elapsed();
  }
  if (!has_changed) return;
  const auto answers = [&](const model::Allocation& alloc) {
    const auto host = host_numbers_.find(alloc.node_id);
    return host != host_numbers_.end() && hosts_[host->second].up.contains(alloc.id);
  };
  const bool is_visited = group.has_service && group.is_wanted && seen.stays_up() && group.highest > 0;
  // The lists of a group whose instances have never changed need no look.
  group.failing =
      is_visited && seen.serving.size() > 1 ? failing_share(state_, seen.namespace_, seen.job, seen.group, answers) : 0;
}

// A new version may rename a group, or shift instances to another. The job must then keep its total.
bool Observer::has_lost_instances_in_a_shift(const GroupOutcome& growing) const {
  GroupOutcome total;
  bool has_shrunk = false;
  for (auto one = groups_.lower_bound({growing.namespace_, growing.job, ""}); one != groups_.end(); ++one) {
    const GroupOutcome& seen = one->second.seen;
    if (seen.namespace_ != growing.namespace_ || seen.job != growing.job) break;
    has_shrunk = has_shrunk || seen.count < seen.before;
    total.count += seen.count;
    total.before += seen.before;
    total.after += seen.after;
  }
  return has_shrunk && total.after < std::min(total.count, total.before);
}

void Observer::look_at_leader() {
  const auto leader = cluster_.established_leader();
  if (leader != leader_)
    lines_.push_back({elapsed(), leader ? cluster_.name(*leader) + " is the leader" : "there is no leader"});
  leader_ = leader;
  if (leader && cluster_.server(*leader)->state().index() > state_.index()) state_ = cluster_.server(*leader)->state();
}

void Observer::look_at_jobs() {
  const std::uint64_t index = state_.table_index(core::state::Table::jobs);
  if (std::exchange(jobs_index_, index) == index) return;
  for (auto& [key, group] : groups_) {
    group.seen.count = 0;
    group.is_wanted = false;
  }
  allocs_index_ = 0;
  state_.jobs("*", "", [&](const JobRef& job) {
    if (job->stop || job->is_periodic() || job->is_parameterized()) return true;
    for (const model::TaskGroup& group : job->task_groups) {
      Group& known = group_of({job->namespace_, job->id, group.name});
      known.seen.type = job->type;
      known.seen.count = group.count.value_or(1);
      known.is_wanted = known.seen.count > 0;
      known.has_service = replica_.stand_ins.traits_of({job->namespace_, job->id, group.name}).has_listed_service;
    }
    return true;
  });
}

void Observer::look_at_nodes() {
  const std::uint64_t index = state_.table_index(core::state::Table::nodes);
  if (std::exchange(nodes_index_, index) == index) return;
  for (const auto& [node_id, number] : host_numbers_) {
    const auto node = state_.node(node_id);
    const bool given_up =
        node == nullptr || node->status == model::NodeStatus::down || node->status == model::NodeStatus::disconnected;
    if (std::exchange(hosts_[number].given_up, given_up) != given_up) hosts_[number].changed = true;
  }
}

// A system job needs an instance on each working node that has been given one. The loss of a node thus lowers its
// count, but not below one.
void Observer::look_at_system_jobs(bool hosts_changed) {
  const std::uint64_t index = state_.table_index(core::state::Table::allocs);
  if (std::exchange(allocs_index_, index) == index && !hosts_changed) return;
  for (auto& [key, group] : groups_) {
    GroupOutcome& seen = group.seen;
    if (seen.type != "system" || !group.is_wanted) continue;
    std::set<NodeId> homes;
    state_.allocs_of_job(seen.namespace_, seen.job, [&](const AllocRef& alloc) {
      const bool was_down = alloc->terminal() ? alloc->modify_index <= first_index_ : down_before_.contains(alloc->id);
      if (alloc->task_group != seen.group || alloc->desired_status == model::DesiredStatus::stop || was_down)
        return true;
      const auto host = host_numbers_.find(alloc->node_id);
      if (host != host_numbers_.end() && !hosts_[host->second].out_since && !hosts_[host->second].given_up)
        homes.insert(host->second);
      return true;
    });
    seen.count = std::max(static_cast<std::int32_t>(homes.size()), std::min(group.highest, 1));
  }
}

bool Observer::is_up(NodeId node, const model::Allocation& alloc) const {
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (alloc.server_terminal() || hosts_[node].given_up || group == nullptr) return false;
  if (replica_.nomad.has_stopped(alloc)) return false;
  const auto is_about_to_crash = [](const model::Task& task) { return task.env.contains(failing_variable); };
  return !replica_.failing.contains(alloc.id) && std::ranges::none_of(group->tasks, is_about_to_crash) &&
         serving_truth(cluster_, node, alloc).serves();
}

void Observer::look_at_host(NodeId node) {
  Host& host = hosts_[node];
  const bool runs = cluster_.world().is_up(node);
  if (runs && is_reachable(cluster_, node))
    host.out_since.reset();
  else if (!host.out_since)
    host.out_since = elapsed();
  if (host.out_since && host.worst_outage != Departure::Cause::node_died)
    host.worst_outage = runs ? Departure::Cause::node_cut_off : Departure::Cause::node_died;
  for (const auto& [id, group] : std::exchange(host.up, {})) --group->seen.after;
  for (const auto& [key, task] : cluster_.world().host(node).tasks()) {
    const auto alloc = task.ended || host.up.contains(key.alloc_id) ? nullptr : state_.alloc(key.alloc_id);
    if (alloc == nullptr || !is_up(node, *alloc)) continue;
    Group& group = group_of({alloc->namespace_, alloc->job_id, alloc->task_group});
    ++group.seen.after;
    host.up.emplace(alloc->id, &group);
    if (alloc->create_index > first_index_) first_up_.try_emplace(alloc->id, elapsed());
  }
}

void Observer::count_lost(std::map<GroupKey, Group>& groups) const {
  for (const auto& [node, id] : up_before_) {
    const auto alloc = hosts_[node].up.contains(id) ? nullptr : state_.alloc(id);
    if (alloc == nullptr) continue;
    const bool has_finished = is_batch(alloc->job->type) && alloc->client_status == model::ClientStatus::complete &&
                              !alloc->server_terminal();
    if (!has_finished) ++groups.at({alloc->namespace_, alloc->job_id, alloc->task_group}).seen.lost;
  }
}

void Observer::count_restarts(std::map<GroupKey, Group>& groups) const {
  const auto is_for_a_template = [&](const model::TaskEvent& event) {
    return model::event_reason(event.restart_reason) == model::EventReason::template_restart &&
           core::WallTime{event.time} >= began_wall_;
  };
  for (const auto& [key, needs] : replica_.stand_ins.dependencies().dependents()) {
    const auto group = groups.find(key);
    if (group == groups.end()) continue;
    GroupOutcome& seen = group->second.seen;
    state_.allocs_of_job(seen.namespace_, seen.job, [&](const AllocRef& alloc) {
      const auto has_restarted = [&](const auto& task) {
        return std::ranges::any_of(task.second.events, is_for_a_template);
      };
      if (alloc->task_group == seen.group && std::ranges::any_of(alloc->task_states, has_restarted)) ++seen.restarted;
      return true;
    });
  }
}

std::vector<Departure> Observer::departures() const {
  std::vector<Original> originals = originals_;
  for (Original& original : originals) original.host_outage = hosts_[original.host].worst_outage;
  return departures_of(originals, cluster_, state_, first_index_);
}

void Observer::add_moves(Outcome& out) const {
  Duration last{};
  state_.allocs("", [&](const core::state::Ref<model::Allocation>& alloc) {
    if (alloc->create_index <= first_index_) return true;
    const auto previous = state_.alloc(alloc->previous_allocation);
    Move move{alloc->namespace_, alloc->name, previous == nullptr ? "" : previous->node_name, alloc->node_name};
    if (const auto up = first_up_.find(alloc->id); up != first_up_.end()) move.up_at = up->second;
    last = std::max(last, move.up_at.value_or(last));
    out.moves.push_back(std::move(move));
    return true;
  });
  std::ranges::stable_sort(out.moves, {}, [](const Move& move) { return std::tie(move.namespace_, move.name); });
  if (!first_up_.empty())
    out.story.push_back({last, first_up_.size() == 1
                                   ? "1 new allocation is up"
                                   : fmt::format("the last of {} new allocations is up", first_up_.size())});
}

void Observer::add_node_lines(Outcome& out) const {
  for (const auto& [what, change] : node_changes_) {
    std::vector<std::string> names = change.names;
    std::ranges::sort(names);
    std::string text = fmt::format(fmt::runtime(what), list_text(names));
    if (change.last - change.first >= std::chrono::seconds(1))
      text += fmt::format(" (the first at {})", span_text(change.first));
    out.story.push_back({change.last, std::move(text)});
  }
  if (!registered_.empty())
    out.assumptions.push_back(
        fmt::format("A restarted node has the simulator's addresses, host networks and version attributes: {}.",
                    list_text({registered_.begin(), registered_.end()})));
}

Outcome Observer::outcome(const std::vector<Departure>& departures) const {
  Outcome out;
  out.story = lines_;
  out.leaderless_for = leaderless_for_;
  out.runs_without_leader = leader_ ? 0 : 1;
  std::map<GroupKey, Group> groups = groups_;
  count_lost(groups);
  count_restarts(groups);
  for (const Departure& departure : departures) {
    const auto group = groups.find(group_key_of(*departure.alloc));
    if (group != groups.end()) add_departure(group->second.seen, departure);
    if (const auto data = replica_.data.find(group_key_of(*departure.alloc)); data != replica_.data.end())
      add_data_losses(out.data, departure, data->second);
  }
  for (auto& [key, group] : groups) {
    GroupOutcome& seen = group.seen;
    seen.unplaced = std::clamp(queued_of(state_, seen) - group.queued_before, 0, seen.no_room);
    seen.runs_below_count = seen.below_count_for > Duration{} ? 1 : 0;
    seen.runs_without_room = seen.no_room > 0 ? 1 : 0;
    out.groups.push_back(std::move(seen));
  }
  add_node_lines(out);
  add_moves(out);
  return out;
}

}  // namespace simulator::rehearse
