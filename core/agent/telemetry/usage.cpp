// What this client's host and tasks use. The kernel counts; shares are made of two readings, some time apart. The last
// ones are kept for whoever asks next, so that only the first has to wait.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/agent/impl.hpp"

namespace core::agent {
namespace {

constexpr Duration least_between = 250ms;
constexpr Duration most_between = 2min;  // older readings tell nothing of now

}  // namespace

template <class Measured>
void Agent::Impl::Counters<Measured>::add(Instant at, const Measured& what) {
  if (now && at - now->first > most_between) now = before = std::nullopt;
  // Readings that follow each other closely would otherwise never be far enough apart.
  if (now && at - now->first < least_between) return;
  before = std::exchange(now, std::pair{at, what});
}

void Agent::Impl::begin_measuring(Now now, const Caller& caller, api::Measure what, world::Effects& effects,
                                  Then<const api::Usage> then) {
  Measuring measuring{.caller = caller, .what = std::move(what), .then = std::move(then)};
  const auto add = [&](const model::Allocation& alloc) {
    for (const auto& [name, task] : alloc.task_states)
      if ((measuring.what.task.empty() || measuring.what.task == name) && task.state == model::TaskRunState::running)
        measuring.tasks.push_back({alloc.id, name});
  };
  const std::string& wanted = measuring.what.alloc_id;
  const model::Allocation* const alloc = client_ && !wanted.empty() ? client_->alloc(wanted) : nullptr;
  if (!wanted.empty() && alloc == nullptr)
    return answer(caller, api::failure(404, fmt::format("Unknown allocation \"{}\"", wanted)), effects);
  if (alloc != nullptr) add(*alloc);
  if (client_ && measuring.what.all_tasks)
    for (const model::Allocation* const one : client_->allocs()) add(*one);
  measurings_.emplace(++last_measuring_, std::move(measuring));
  measure(now, last_measuring_, effects);
}

void Agent::Impl::measure(Now now, std::uint64_t id, world::Effects& effects) {
  Measuring& measuring = measurings_.at(id);
  measuring.again = Instant::never();
  std::erase_if(task_counters_, [&](const auto& entry) {
    return !entry.second.now || now.instant - entry.second.now->first > most_between;
  });
  const std::vector<world::TaskKey> tasks = measuring.tasks;
  const Caller caller = measuring.caller;
  measuring.open = tasks.size() + (measuring.what.host ? 2 : 1);  // one for this function: drivers may answer at once
  if (measuring.what.host)
    effects.push_back(world::MeasureHost{
        ask_host<world::HostMeasured>(caller, [this, id](Now at, const world::HostMeasured& host, world::Effects& out) {
          host_counters_.add(at.instant, host);
          measured(at, id, out);
        })});
  if (measuring.what.process) {
    ++measuring.open;
    effects.push_back(world::InspectProcess{ask_host<world::ProcessInspected>(
        caller, [this, id](Now at, const world::ProcessInspected& process, world::Effects& out) {
          if (const auto found = measurings_.find(id); found != measurings_.end())
            found->second.process = process.figures;
          measured(at, id, out);
        })});
  }
  for (const world::TaskKey& key : tasks) {
    const world::HostToken token = ask_host<world::TaskMeasured>(
        caller, [this, id, key](Now at, const world::TaskMeasured& task, world::Effects& out) {
          if (task.error.empty())
            task_counters_[key].add(at.instant, task);
          else
            task_counters_.erase(key);  // it has ended: nobody is to wait for its second reading
          measured(at, id, out);
        });
    feed_client(now, world::MeasureTask{token, key}, effects);
  }
  measured(now, id, effects);
}

std::optional<api::Usage> Agent::Impl::usage_of(const Measuring& measuring) const {
  api::Usage out;
  out.process = measuring.process;
  if (measuring.what.host) {
    if (!host_counters_.before) return std::nullopt;
    out.host = host_counters_.readings();
  }
  for (const world::TaskKey& key : measuring.tasks) {
    const auto counters = task_counters_.find(key);
    const model::Allocation* const alloc = client_->alloc(key.alloc_id);
    if (counters == task_counters_.end() || alloc == nullptr) continue;  // it has ended, or its driver cannot tell
    if (!counters->second.before) return std::nullopt;
    out.tasks.push_back({alloc, key.task, counters->second.readings()});
  }
  return out;
}

void Agent::Impl::measured(Now now, std::uint64_t id, world::Effects& effects) {
  const auto found = measurings_.find(id);
  if (found == measurings_.end() || --found->second.open > 0) return;
  const auto usage = usage_of(found->second);
  if (!usage) {
    found->second.again = now.instant + least_between;
    return;
  }
  const auto done = measurings_.extract(found);
  if (done.mapped().then) return done.mapped().then(now, *usage, effects);
  answer(done.mapped().caller, done.mapped().what.answer(*usage), effects);
}

void Agent::Impl::usage_wakes(Now now, world::Effects& effects) {
  std::vector<std::uint64_t> due;
  for (const auto& [id, measuring] : measurings_)
    if (measuring.again <= now.instant) due.push_back(id);
  for (const std::uint64_t id : due)
    if (measurings_.contains(id)) measure(now, id, effects);
}

}  // namespace core::agent
