#include "simulator/rules/visitors/instances.hpp"

#include <algorithm>
#include <utility>

#include "core/model/unresponsive.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator::checkers {
namespace {

using namespace std::chrono_literals;
using VisitedPhase = VisitedInstance::Phase;

constexpr core::Duration time_to_publish = 3s;  // a second to the servers, and two from there to DNS
constexpr core::Duration time_to_notice_hang = 10s;
constexpr core::Duration flapping_hold = 60s;

const core::model::TaskGroup& visited_group(const VisitedInstance& instance) {
  return *instance.alloc->job->find_group(instance.alloc->task_group);
}

template <class Each>
void each_visited_service(const core::model::TaskGroup& group, Each each) {
  for (const core::model::Service& service : group.services) each(service);
  for (const core::model::Task& task : group.tasks)
    for (const core::model::Service& service : task.services) each(service);
}

// A service that is not at a port of the host is where its client says.
core::Address visited_address(const core::model::Allocation& alloc, const core::model::Service& spec) {
  if (spec.address.empty() && (spec.address_mode.empty() || spec.address_mode == "auto" || spec.address_mode == "host"))
    for (const core::model::AllocatedPort& port : alloc.allocated_resources.shared.ports)
      if (port.label == spec.port_label) return address_of_instance(port.host_ip, port.value);
  const auto reported = std::ranges::find(alloc.services, spec.name, &core::model::ServiceInstance::name);
  return reported == alloc.services.end() ? core::Address{} : address_of_instance(reported->address, reported->port);
}

core::Duration time_to_run_checks(const core::model::TaskGroup& group) {
  core::Duration out{};
  each_visited_service(group, [&](const core::model::Service& service) {
    for (const core::model::ServiceCheck& check : service.checks)
      out = std::max(out, std::max({1, check.failures_before_critical, check.success_before_passing}) *
                              (check.interval + check.timeout));
  });
  return out;
}

// The time for which an instance that is told to stop runs on after it has left the lists.
core::Duration visited_shutdown_delay(const Cluster& cluster, const VisitedInstance& instance) {
  const core::model::Allocation& alloc = *instance.alloc;
  if (!alloc.server_terminal() || core::model::is_lost_or_unknown(alloc) ||
      alloc.desired_transition.no_shutdown_delay == true)
    return {};
  const core::model::TaskGroup& group = visited_group(instance);
  core::Duration shortest = core::Duration::max();
  for (const core::model::Task& task : group.tasks) shortest = std::min(shortest, task.shutdown_delay);
  if (!group.shutdown_delay && cluster.plan(instance.node).config->client.private_services.enabled)
    return std::max<core::Duration>(shortest, std::chrono::seconds(2));
  return group.shutdown_delay.value_or(core::Duration{}) + shortest;
}

}  // namespace

core::Address address_of_instance(const std::string& host, std::int32_t port) {
  return core::Address::parse(host.contains(':') ? '[' + host + ']' : host, static_cast<std::uint16_t>(port))
      .value_or(core::Address{});
}

void VisitedServices::look(const core::state::State& committed) {
  read_state(committed);
  const TrueTime now = cluster_.world().now();
  for (auto& [key, service] : services_) {
    for (VisitedInstance& instance : service.instances) {
      // The row of an instance that is gone for good does not matter any more.
      if (!instance.answers() && instance.removed.at < now && instance.known.at < now) continue;
      look_at_host(instance);
      look_at_row(instance, committed.alloc(instance.alloc->id).get());
    }
  }
  previous_look_ = now;
}

void VisitedServices::read_state(const core::state::State& committed) {
  const std::uint64_t index =
      std::max(committed.table_index(core::state::Table::allocs), committed.table_index(core::state::Table::nodes));
  if (std::exchange(read_index_, index) == index) return;
  committed.allocs("", [&](const core::state::Ref<core::model::Allocation>& alloc) {
    const core::model::TaskGroup* const group = alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
    if (group != nullptr)
      each_visited_service(*group, [&](const core::model::Service& spec) {
        if (spec.provider == "nomad" && is_visited_(spec.name)) note(alloc, spec);
      });
    return true;
  });
  for (auto& [key, service] : services_) {
    std::string list;
    for (const VisitedInstance& instance : service.instances) {
      const auto row = committed.alloc(instance.alloc->id);
      const auto node = row != nullptr && !row->terminal() ? committed.node(row->node_id) : nullptr;
      if (node == nullptr) continue;
      list += std::to_string(row->modify_index) + (core::model::is_unresponsive(*node) ? "?" : "") +
              (node->status == core::model::NodeStatus::ready ? " " : "! ");
    }
    if (std::exchange(service.list, list) != list) service.list_changed_at = cluster_.world().now();
  }
}

void VisitedServices::note(const core::state::Ref<core::model::Allocation>& alloc, const core::model::Service& spec) {
  const auto node = cluster_.find(alloc->node_name);
  if (!node) return;
  std::vector<VisitedInstance>& instances =
      services_.try_emplace({alloc->namespace_, spec.name}, VisitedService{alloc->namespace_, spec.name})
          .first->second.instances;
  auto found = std::ranges::find_if(instances, [&](const auto& one) { return one.alloc->id == alloc->id; });
  const bool is_new = found == instances.end();
  if (is_new && alloc->terminal()) return;
  if (is_new) found = instances.insert(found, {alloc, *node, cluster_.plan(*node).ip});
  const bool is_updated = std::exchange(found->alloc, alloc)->job->version != alloc->job->version;
  if (is_new || is_updated) {
    found->spec = spec;
    found->known.extend(time_to_know(*found));
  }
  if (const core::Address address = visited_address(*alloc, spec); address.is_set()) found->address = address;
}

VisitedPhase VisitedServices::phase_of(const VisitedInstance& instance) const {
  const io_sim::World& world = cluster_.world();
  const bool has_moved =
      cluster_.plan(instance.node).ip != instance.machine_ip && instance.address.ip_text() == instance.machine_ip;
  if (!world.has_power(instance.node) || has_moved) return VisitedPhase::machine_off;
  const ServingTruth truth = serving_truth(cluster_, instance.node, *instance.alloc);
  const bool has_role = std::ranges::count(instance.spec.checks, "ignore", &core::model::ServiceCheck::on_update) > 0;
  const auto& tasks = world.host(instance.node).tasks();
  for (auto each = tasks.lower_bound({instance.alloc->id, ""});
       each != tasks.end() && each->first.alloc_id == instance.alloc->id; ++each) {
    const io_sim::HostTask& task = each->second;
    if (task.ended) continue;
    if (task.runs_since + task.life.starts_in > world.now() && !truth.serves()) return VisitedPhase::starting;
    if (has_role && truth.serves() && task.life.is_standby) return VisitedPhase::fails_checks;
  }
  switch (truth.status) {
    case ServingTruth::Status::serving:
      return VisitedPhase::works;
    case ServingTruth::Status::unreachable:
      return VisitedPhase::cut_off;
    case ServingTruth::Status::checks_failing:
      return VisitedPhase::fails_checks;
    case ServingTruth::Status::not_running:
      break;
  }
  return VisitedPhase::not_running;
}

Deadline VisitedServices::time_to_know(const VisitedInstance& instance) const {
  const TrueTime published = cluster_.world().now() + time_to_publish;
  const core::Duration checks = time_to_run_checks(visited_group(instance));
  switch (instance.phase) {
    case VisitedPhase::works:
      return {published + checks + (instance.has_failed_checks ? flapping_hold : 0s), "an instance has just started"};
    case VisitedPhase::fails_checks:
      return {published + checks, "a check has not noticed it yet"};
    case VisitedPhase::cut_off:
    case VisitedPhase::machine_off:
      return conditions_.time_to_notice(instance.node);
    case VisitedPhase::starting:
    case VisitedPhase::not_running:
      break;
  }
  return {published - visited_shutdown_delay(cluster_, instance), "an instance has just ended"};
}

void VisitedServices::look_at_host(VisitedInstance& instance) const {
  const TrueTime now = cluster_.world().now();
  const VisitedPhase before = std::exchange(instance.phase, phase_of(instance));
  instance.has_worked = instance.has_worked || instance.answers();
  TrueTime mark = instance.mark;
  bool is_exiting = false;
  const auto& tasks = cluster_.world().host(instance.node).tasks();
  for (auto each = tasks.lower_bound({instance.alloc->id, ""});
       each != tasks.end() && each->first.alloc_id == instance.alloc->id; ++each) {
    const io_sim::HostTask& task = each->second;
    mark = std::max(mark, task.ended ? task.ended_at : task.health_since(now));
    is_exiting = is_exiting || (!task.ended && task.stops_since <= now);
    instance.has_failed_checks = instance.has_failed_checks || task.life.check_failure;
  }
  const bool is_told_to_stop = instance.alloc->server_terminal();
  const bool has_changed = std::exchange(instance.mark, mark) != mark || before != instance.phase;
  // What has been unlisted stays so until it starts again.
  const bool stays_dead = instance.phase == VisitedPhase::not_running &&
                          (before == VisitedPhase::machine_off || (before == instance.phase && is_told_to_stop));
  if (has_changed && !stays_dead) {
    if (before == VisitedPhase::works && instance.phase == VisitedPhase::fails_checks)
      instance.has_failed_checks = true;
    instance.since = now;
    instance.known = time_to_know(instance);
  }
  // A client cannot know that a signal is fatal, or that a process does not answer yet.
  if (instance.phase == VisitedPhase::starting || (is_exiting && !is_told_to_stop))
    instance.known.extend({now + time_to_publish, "a process is starting or exiting"});
  const TrueTime pending_at = has_changed && !stays_dead ? TrueTime{} : previous_look_;
  if (instance.phase == VisitedPhase::machine_off || instance.phase == VisitedPhase::cut_off) {
    if (conditions_.may_be_in_grace(instance.node))
      instance.known.postpone(pending_at,
                              {conditions_.time_to_notice(instance.node).at, "the machine's agent was stopped"});
    instance.known.postpone(pending_at, conditions_.servers_ready());
  } else {
    instance.known.postpone(pending_at, conditions_.agent_ready(instance.node));
    const io_sim::DiskFaults& disk = cluster_.world().disk(instance.node).faults();
    if (disk.no_descriptors && instance.phase != VisitedPhase::not_running && !instance.spec.checks.empty())
      instance.known.postpone(pending_at, {time_to_know(instance).at, "the agent cannot run checks"});
    if (disk.is_frozen)
      instance.known.postpone(pending_at, {instance.since + (time_to_know(instance).at - now) + time_to_notice_hang,
                                           "the agent waits for its hanging disk"});
  }
}

void VisitedServices::look_at_row(VisitedInstance& instance, const core::model::Allocation* row) const {
  const TrueTime now = cluster_.world().now();
  const Deadline& suspected = conditions_.suspected(instance.node);
  const bool is_fair = suspected.at > now || instance.doubted.at > now;
  instance.doubted.postpone(previous_look_, conditions_.agent_ready(instance.node));
  instance.doubted.extend(suspected);
  instance.is_unheard = !conditions_.is_heard(instance.node) && !conditions_.is_shutting_down(instance.node);
  if (row != nullptr && !row->server_terminal()) instance.is_stopped_unheard = conditions_.is_in_grace(instance.node);
  const auto offers_it = [&] {
    bool found = false;
    each_visited_service(*row->job->find_group(row->task_group), [&](const auto& spec) {
      found = found || (spec.name == instance.spec.name && spec.provider == "nomad");
    });
    return found;
  };
  if (row != nullptr && core::model::is_lost_or_unknown(*row)) {
    instance.is_abandoned = instance.is_abandoned || (!is_fair && instance.phase == VisitedPhase::works);
    if (!instance.is_abandoned)
      instance.doubted.extend({now + time_to_publish, "no server hears the instance's agent"});
  } else if (row == nullptr || row->terminal() || row->tasks_stopping || !offers_it()) {
    if (!instance.is_abandoned) instance.doubted.extend({now + time_to_publish, "the instance is being stopped"});
  }
  if ((row == nullptr || row->terminal()) && instance.removed.at == TrueTime::never())
    instance.removed.at = now + time_to_publish;
}

}  // namespace simulator::checkers
