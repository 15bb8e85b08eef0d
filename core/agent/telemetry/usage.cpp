#include "core/agent/telemetry/usage.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/agent/world_calls.hpp"
#include "core/api/agent/metrics.hpp"

namespace core::agent {
namespace {

constexpr Duration min_between = 250ms;
constexpr Duration max_between = 2min;  // older readings are stale

}  // namespace

template <class Measured>
void Usage::Counters<Measured>::add(Instant at, const Measured& what) {
  if (now && at - now->first > max_between) now = before = std::nullopt;
  // Ignore a reading that comes too soon, so that the two stored readings stay far enough apart to compute a rate.
  if (now && at - now->first < min_between) return;
  before = std::exchange(now, std::pair{at, what});
}

void Usage::on(Turn& turn, const Routed<api::Measure>& routed) {
  const Caller caller = routed.request.caller;
  api::Measure& what = routed.what;
  if (!what.alloc_id.empty() && client_.alloc(what.alloc_id) == nullptr)
    return replies_.fail(turn, caller, 404, fmt::format("Unknown allocation \"{}\"", what.alloc_id));
  auto reply = std::move(what.answer);
  if (!api::asks_for_metrics(routed.request.request))
    return measure(turn, caller, what, [this, caller, reply](Turn& later, const api::Usage& usage) {
      api::Usage with_devices = usage;
      if (client_) with_devices.devices = client_->device_stats();
      replies_.answer(later, caller, reply(with_devices));
    });
  measure(turn, caller, what,
          [request = std::move(routed.request), reply](Turn& later, const api::Usage& usage) mutable {
            request.request.next = api::answering_metrics(reply, usage);
            later.route(std::move(request));
          });
}

void Usage::measure(Turn& turn, const Caller& caller, const api::Measure& what, Then then) {
  Measurement measurement{Calls::Owner(table_), caller, std::move(then), what.host, what.process};
  const auto add = [&](const model::Allocation& alloc) {
    for (const auto& [name, task] : alloc.task_states)
      if ((what.task.empty() || what.task == name) && task.state == model::TaskRunState::running)
        measurement.tasks.push_back({alloc.id, name});
  };
  if (const model::Allocation* const alloc = client_.alloc(what.alloc_id)) add(*alloc);
  if (client_ && what.all_tasks)
    for (const model::Allocation* const alloc : client_->allocs()) add(*alloc);
  measurements_.emplace(++last_id_, std::move(measurement));
  read(turn, last_id_);
}

void Usage::read(Turn& turn, std::uint64_t id) {
  Measurement& measurement = measurements_.at(id);
  check(measurement.open == 0, "a round of readings begins after the last one has ended");
  measurement.again = Instant::never();
  std::erase_if(tasks_, [&](const auto& entry) {
    return !entry.second.now || turn.now.instant - entry.second.now->first > max_between;
  });
  // The extra 1 keeps the measurement from completing before the end of this function, because drivers may respond
  // synchronously.
  measurement.open = 1 + measurement.tasks.size() + (measurement.of_host ? 1 : 0) + (measurement.of_process ? 1 : 0);
  if (measurement.of_host)
    ask(turn, measurement.calls, world::MeasureHost{}, host_timeout,
        [this, id](Turn& later, const world::HostMeasured& host) {
          host_.add(later.now.instant, host);
          one_less(later, id);
        });
  if (measurement.of_process)
    ask(turn, measurement.calls, world::InspectProcess{}, host_timeout,
        [this, id](Turn& later, const world::ProcessInspected& process) {
          measurements_.at(id).process = process.figures;
          one_less(later, id);
        });
  for (const world::TaskKey& key : measurement.tasks) read_task(turn, id, key);
  one_less(turn, id);
}

// The measurement goes through the task's driver.
void Usage::read_task(Turn& turn, std::uint64_t id, const world::TaskKey& key) {
  const parts::Ticket ticket = measurements_.at(id).calls.open<world::TaskMeasured>(
      turn.now.instant,
      {fmt::format("the resource usage of task {} of allocation {}", key.task, key.alloc_id), host_timeout},
      [this, id, key](Turn& later, const world::TaskMeasured& task) {
        if (task.error.empty())
          tasks_[key].add(later.now.instant, task);
        else
          tasks_.erase(key);  // the task could not be measured, so do not wait for a second reading
        one_less(later, id);
      });
  client_.feed(turn, world::MeasureTask{{ticket.value}, key});
}

void Usage::one_less(Turn& turn, std::uint64_t id) {
  Measurement& measurement = measurements_.at(id);
  if (--measurement.open > 0) return;
  const auto usage = usage_of(measurement);
  if (!usage) {
    measurement.again = turn.now.instant + min_between;
    return;
  }
  const auto done = measurements_.extract(id);
  done.mapped().then(turn, *usage);
}

std::optional<api::Usage> Usage::usage_of(const Measurement& measurement) const {
  api::Usage out;
  out.process = measurement.process;
  if (measurement.of_host) {
    if (!host_.before) return std::nullopt;
    out.host = host_.readings();
  }
  for (const world::TaskKey& key : measurement.tasks) {
    const auto counters = tasks_.find(key);
    const model::Allocation* const alloc = client_.alloc(key.alloc_id);
    if (counters == tasks_.end() || alloc == nullptr) continue;  // the task exited or has no statistics
    if (!counters->second.before) return std::nullopt;
    out.tasks.push_back({alloc, key.task, counters->second.readings()});
  }
  return out;
}

void Usage::on(Turn&, const CallersLeft& left) {
  std::erase_if(measurements_, [&](const auto& entry) { return left.includes(entry.second.caller); });
}

void Usage::wake(Turn& turn) {
  std::vector<std::uint64_t> due;
  for (const auto& [id, measurement] : measurements_)
    if (measurement.again <= turn.now.instant) due.push_back(id);
  for (const std::uint64_t id : due)
    if (measurements_.contains(id)) read(turn, id);
}

Instant Usage::deadline() const {
  Instant next = Instant::never();
  for (const auto& [id, measurement] : measurements_) next = std::min(next, measurement.again);
  return next;
}

}  // namespace core::agent
