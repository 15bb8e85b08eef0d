#include "simulator/tools/try/blame.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <array>

#include "core/api/overview/causes.hpp"
#include "core/describe/text.hpp"
#include "core/model/event_reason.hpp"
#include "core/model/kept_data.hpp"
#include "core/scheduler/constraint.hpp"
#include "core/scheduler/metric_keys.hpp"
#include "io-sim/world.hpp"
#include "simulator/scenario/needs/job_traits.hpp"

namespace simulator::trial {
namespace {

namespace model = core::model;

template <class Predicate>
const Instance* find_after(const Evidence& seen, Predicate matches) {
  const auto& all = seen.record.after.instances;
  const auto found = std::ranges::find_if(
      all, [&](const Instance& one) { return one.alloc->task_group == seen.group.name && matches(*one.alloc); });
  return found == all.end() ? nullptr : &*found;
}

template <class Predicate>
const model::VolumeRequest* find_volume(const model::TaskGroup& group, Predicate matches) {
  for (const auto& [label, request] : group.volumes)
    if (matches(request)) return &request;
  return nullptr;
}

bool has_single_writer(const model::VolumeRequest& volume) {
  return !volume.per_alloc && volume.type == "csi" && volume.access_mode.starts_with("single-node");
}

// Returns the diagnosis of the allocation's tasks, or else the last event of a task that waits.
std::string task_trouble(const Evidence& seen, const model::Allocation& alloc) {
  auto cause = core::api::task_cause(alloc, core::WallTime{io_sim::world_began_unix_ns} + seen.step.ends);
  if (!cause) cause = core::api::past_task_cause(alloc);
  if (!cause) cause = core::api::prestart_wait(alloc);
  if (cause) return cause->text;
  std::string waiting;
  for (const auto& [name, task] : alloc.task_states)
    if (task.state == model::TaskRunState::pending && !task.events.empty() &&
        (waiting.empty() || task.events.back().type != "Received"))
      waiting = fmt::format(R"(task "{}" waits: {})", name, task.events.back().display_message);
  return waiting;
}

Blame blame_for_placement(const Evidence& seen, const std::string& failure) {
  namespace key = core::scheduler::metric_key;
  const auto& metrics = seen.record.after.placement_metrics;
  const auto metric = metrics.contains(seen.group.name) ? metrics.at(seen.group.name) : model::AllocMetric{};
  for (const model::Constraint& one : constraints_of(seen.job, seen.group)) {
    const std::string text = fmt::format("{} {} {}", one.l_target, one.operand, one.r_target);
    if (core::scheduler::Target(one.l_target).is_unique() && !core::scheduler::looks_at_allocations(one) &&
        !seen.step.node.empty())
      return {"pinned", fmt::format(R"(the constraint "{}" allows no other node)", text), ""};
  }
  for (const model::Port& port : ports_of(seen.group))
    if (metric.dimension_exhausted.contains(key::static_port.with(fmt::format("{}={}", port.label, port.value))))
      return {"static_port", fmt::format("static port {} is taken on every node that fits", port.value),
              "use a dynamic port"};
  const auto* const sticky = find_volume(seen.group, [](const model::VolumeRequest& one) { return one.sticky; });
  if (sticky != nullptr && !seen.step.node.empty())
    return {"sticky_volume", fmt::format(R"(the sticky volume "{}" is on that node)", sticky->source), ""};
  if (const auto* const volume = find_volume(seen.group, has_single_writer);
      volume != nullptr &&
      std::ranges::any_of(metric.constraint_filtered, [](const auto& one) { return key::is_about_csi(one.first); }))
    return {"single_node_volume", fmt::format(R"(the volume "{}" is {})", volume->source, volume->access_mode),
            seen.step.node.empty() ? "run one instance, or give each its own volume with per_alloc" : ""};
  return {"unplaced", "no node fits: " + failure, ""};
}

Blame blame_for_single_instance(const Evidence& seen) {
  const auto* const replacement = find_after(seen, [&](const model::Allocation& alloc) {
    return seen.before(alloc.id) == nullptr && alloc.handover && !alloc.handover->overlaps();
  });
  if (replacement != nullptr)
    return {"no_overlap",
            "start_before_stop could not overlap the instances: " + replacement->alloc->handover->obstacle, ""};
  return {"count_one", "count = 1", ""};  // a job file cannot show that a second instance is safe
}

Blame blame_for_update(const Evidence& seen) {
  const std::int64_t instances = seen.serving_before();
  const std::int32_t max_parallel = seen.group.update ? seen.group.update->max_parallel : 0;
  if (max_parallel == 0)
    return {"max_parallel", "update.max_parallel = 0 replaces all instances at once", "set it to 1"};
  if (max_parallel >= instances)
    return {"max_parallel",
            fmt::format("update.max_parallel = {} replaces all {} instances at once", max_parallel, instances),
            fmt::format("set it to {} or less", instances - 1)};
  if (seen.group.update->health_check == "task_states")
    return {"health_check", R"(update.health_check = "task_states" does not wait for checks)", R"(set it to "checks")"};
  return {};
}

}  // namespace

std::int64_t Evidence::on_the_node() const {
  return record.before.count(
      group.name, [&](const Instance& one) { return one.runs_main_tasks() && one.alloc->node_name == step.node; });
}

const model::Allocation* Evidence::before(const std::string& alloc_id) const {
  for (const Instance& one : record.before.instances)
    if (one.alloc->id == alloc_id) return one.alloc.get();
  return nullptr;
}

std::string Evidence::restart_reason() const {
  const std::int64_t since = io_sim::world_began_unix_ns + step.begins.count();
  std::string out;
  for (const Instance& one : record.after.instances)
    for (const auto& [name, task] : one.alloc->task_states)
      for (const model::TaskEvent& event : task.events)
        if (one.alloc->task_group == group.name && event.time >= since && event.type == "Restart Signaled")
          out = event.display_message;
  return out;
}

Blame blame_for_outage(const Evidence& seen) {
  const bool is_update = seen.step.kind == Step::Kind::update;
  const bool is_hit = is_update || seen.on_the_node() == seen.serving_before();
  if (is_hit && seen.serving_before() == 1) {
    if (count_of(seen.group) == 1 && !runs_on_every_node(seen.job)) return blame_for_single_instance(seen);
    return {"one_node", "the job fits on only one node", ""};
  }
  if (Blame blame = is_update ? blame_for_update(seen) : Blame{}; !blame.code.empty()) return blame;
  if (is_hit && !is_update)
    return {"no_spread", fmt::format("all {} instances were on that node", seen.serving_before()),
            "add a spread or a distinct_hosts constraint"};
  const std::string reason = seen.restart_reason();
  if (model::event_reason(reason) == model::EventReason::template_restart)
    return {"template_restart", "a template changed, and restarted the instances together",
            R"(set its max_parallel = 1, or change_mode = "signal")"};
  return reason.empty() ? Blame{} : Blame{"restart", "its tasks were restarted: " + reason, ""};
}

Blame blame_for_shortfall(const Evidence& seen) {
  const auto& failures = seen.record.after.placement_failures;
  if (const auto failure = failures.find(seen.group.name); failure != failures.end())
    return blame_for_placement(seen, failure->second);
  if (find_after(seen, [](const model::Allocation& one) {
        return one.client_status == model::ClientStatus::unknown && one.next_allocation.empty() &&
               !one.server_terminal();
      }) != nullptr) {
    const auto& disconnect = seen.group.disconnect;
    if (disconnect && disconnect->replace == false)
      return {"not_replaced",
              fmt::format("disconnect.replace = false waits for lost_after = {}",
                          core::describe::duration_text(disconnect->lost_after)),
              ""};
    const auto& policy = seen.group.reschedule_policy;
    if (policy && !policy->unlimited && policy->attempts == 0)
      return {"reschedule_disabled", "reschedule.attempts = 0 keeps a disconnected instance from being replaced",
              "allow an attempt"};
  }
  for (const Instance& one : seen.record.after.instances)
    if (one.alloc->task_group == seen.group.name && one.runs_main_tasks() &&
        one.truth.status == ServingTruth::Status::checks_failing) {
      const auto& checks = one.alloc->unhealthy_checks;
      return {"check_fails", checks.empty() ? "a check fails" : fmt::format(R"(the check "{}" fails)", checks[0].check),
              ""};
    }
  const Instance* const troubled = find_after(seen, [&](const model::Allocation& one) {
    const model::Allocation* const earlier = seen.before(one.id);
    return (earlier == nullptr || !earlier->terminal()) && !task_trouble(seen, one).empty();
  });
  if (troubled != nullptr) return {"task_fails", task_trouble(seen, *troubled->alloc), ""};
  if (runs_on_every_node(seen.job) && seen.on_the_node() > 0) return {"one_node", "the job fits on only one node", ""};
  return {};
}

Blame blame_for_lost_data(const Evidence& seen) {
  const Instance* const moved = find_after(seen, [&](const model::Allocation& one) {
    const model::Allocation* const previous = seen.before(one.previous_allocation);
    return seen.before(one.id) == nullptr && previous != nullptr && previous->node_id != one.node_id;
  });
  if (moved == nullptr) return {};
  using enum model::KeptData::Kind;
  const std::set<model::KeptData> all = model::data_of(seen.group);
  std::vector<std::string> folders;
  for (const model::KeptData& data : all)
    if (data.kind == host_volume || data.kind == mount) folders.push_back(data.what);
  const bool can_be_pinned = count_of(seen.group) == 1 && canaries_of(seen.group) == 0;
  if (!folders.empty())
    return {all.begin()->kind == mount ? "bind_mount" : "host_volume",
            fmt::format("each node has its own copy of {}, unless that is shared storage", fmt::join(folders, " and ")),
            can_be_pinned ? "if it is local, pin the group to its node, and accept that it is down while that node is"
                          : ""};
  for (const model::KeptData& data : all) {
    if (data.kind != remote_volume && seen.step.kind == Step::Kind::lost_node)
      return {"ephemeral_disk", "the ephemeral_disk is lost with its node", "keep lasting data in a CSI volume"};
    if (data.kind == sticky_disk)
      return {"ephemeral_disk", "the ephemeral_disk is sticky, but does not migrate", "set migrate = true"};
  }
  return {};
}

Blame without_harm(Blame blame, const model::TaskGroup& group) {
  constexpr std::array moving_or_adding{"count_one", "no_spread", "pinned", "reschedule_disabled", "static_port"};
  const std::string sign = core::jobspec::sign_of_state(group);
  if (sign.empty() || std::ranges::count(moving_or_adding, blame.code) == 0) return blame;
  return {blame.code, blame.cause + ", and " + sign, ""};
}

}  // namespace simulator::trial
