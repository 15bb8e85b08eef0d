#include "simulator/tools/rehearse/task_script.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/report/story.hpp"

namespace simulator::rehearse {
namespace {

constexpr Duration unknown_time = std::chrono::seconds(1);
constexpr Duration failing_life = std::chrono::milliseconds(1);  // too short for any min_healthy_time
// Tasks take at least this long to start, because instances are counted at this interval. A faster replacement would
// hide the outage.
constexpr Duration shortest_start = std::chrono::milliseconds(100);

// Emulates service checks, which most stand-in jobs do not have. A task that would fail its checks exits instead, and a
// task that would be slow to pass them starts slowly.
void replace_checks(io_sim::TaskLife& life) {
  life.starts_in += std::exchange(life.healthy_after, {});
  if (const auto healthy_for = std::exchange(life.healthy_for, std::nullopt)) {
    life.runs = std::max(*healthy_for, failing_life);
    life.exit_code = 1;
  }
}

Duration range_of(const std::vector<Duration>& samples) {
  return samples.empty() ? Duration{} : std::ranges::max(samples) - std::ranges::min(samples);
}

// Notes how much longer a task could take to stop or, if other tasks wait for its end, to run.
void note_run_and_stop(UsedTimes& used, const model::Task& task, const TaskSamples& own,
                       const io_sim::TaskLife& stated) {
  if (task.lifecycle && task.lifecycle->hook != "prestart") return;
  if (stated.stops_in == io_sim::TaskLife{}.stops_in)
    used.longer_stop =
        std::max(used.longer_stop, own.stops.empty() ? task.kill_timeout.value_or(Duration{}) : range_of(own.stops));
  if (!task.lifecycle || task.lifecycle->sidecar || stated.runs) return;
  if (own.runs.empty())
    used.has_unknown_start = true;
  else
    used.longer_prestart = std::max(used.longer_prestart, range_of(own.runs) + std::ranges::max(own.runs) / 4);
}

}  // namespace

TaskScript::TaskScript(Cluster& cluster, const Replica& replica)
    : cluster_(cluster),
      replica_(replica),
      chance_(cluster.world().choices().stream("task times")),
      of_scenario_(std::move(cluster.world().script_task)) {
  cluster.world().script_task = [this](NodeId node, const io_sim::Launch& launch) { return life_of(node, launch); };
}

Duration TaskScript::one_of(const std::vector<Duration>& samples, Duration otherwise) {
  return samples.empty() ? otherwise : samples[chance_.below(samples.size())];
}

Duration TaskScript::start_time(const model::Allocation& alloc, const model::Task& task, const TaskSamples& own) {
  const GroupTraits& traits = replica_.stand_ins.traits_of(group_key_of(alloc));
  const std::vector<Duration>& samples = !own.starts.empty()           ? own.starts
                                         : !own.partial_starts.empty() ? own.partial_starts
                                                                       : replica_.times.all().starts;
  const Duration out = one_of(samples, unknown_time);
  if (own.starts.empty() && is_batch(alloc.job->type)) without_starts_.insert(alloc.job_id);
  const bool is_prestart = task.lifecycle && task.lifecycle->hook == "prestart";
  if (task.lifecycle && !is_prestart) return out;
  UsedTimes& used = used_times_[group_key_of(alloc)];
  used.is_stated = false;
  used.has_unknown_start |= own.starts.empty() || (!task.lifecycle && traits.has_checks && !own.includes_checks);
  used.has_unknown_pull |= traits.pulls_images && !task.lifecycle && !own.starts.empty() && !own.includes_pull &&
                           core::WallTime{alloc.create_time} > replica_.taken;
  if (!own.starts.empty()) used.longer_start = std::max(used.longer_start, std::ranges::max(own.starts) * 5 / 4 - out);
  return out;
}

// Returns nullopt if the task runs until it is stopped.
std::optional<Duration> TaskScript::run_time(const model::Allocation& alloc, const model::Task& task,
                                             const TaskSamples& own) {
  const TrueTime now = cluster_.world().now();
  if (task.lifecycle && now >= story_begins_ && (task.lifecycle->sidecar || task.lifecycle->hook == "poststop")) {
    UsedTimes& used = used_times_[group_key_of(alloc)];
    const std::vector<Duration>& samples = task.lifecycle->sidecar ? own.stops : own.runs;
    used.has_unknown_poststop |= !task.lifecycle->sidecar && samples.empty();
    used.longer_cleanup =
        std::max(used.longer_cleanup, samples.empty() ? task.kill_timeout.value_or(Duration{}) : range_of(samples));
  }
  if (task.lifecycle && task.lifecycle->sidecar) return std::nullopt;
  if (task.lifecycle) return now < story_begins_ ? Duration{} : one_of(own.runs, unknown_time);
  if (!is_batch(alloc.job->type)) return std::nullopt;
  if (own.runs.empty()) {
    without_runs_.insert(alloc.job->parent_id.empty() ? alloc.job_id : alloc.job->parent_id);
    return std::nullopt;
  }
  const Duration whole = one_of(own.runs, {});
  const auto started = replica_.started.find(alloc.id);
  if (started == replica_.started.end() || now >= story_begins_) return whole;
  return story_begins_ - now + std::max(whole - (replica_.taken - started->second), unknown_time);
}

io_sim::TaskLife TaskScript::life_of(NodeId node, const io_sim::Launch& launch) {
  const bool in_story = cluster_.world().now() >= story_begins_;
  io_sim::TaskLife life = in_story ? of_scenario_(node, launch) : io_sim::TaskLife{};
  replace_checks(life);
  if (replica_.failing.contains(launch.key.alloc_id)) life.healthy_for = Duration{};
  const core::agent::Agent* const agent = cluster_.agent(node);
  const model::Allocation* const alloc = agent == nullptr ? nullptr : agent->client()->alloc(launch.key.alloc_id);
  if (alloc == nullptr) return life;
  const model::Task& task = *alloc->job->find_group(alloc->task_group)->find_task(launch.key.task);
  const TaskSamples none;
  const TaskSamples* const found = replica_.times.find(*alloc, task.name);
  const TaskSamples& own = found == nullptr ? none : *found;
  const TaskSamples& all = replica_.times.all();
  if (in_story) note_run_and_stop(used_times_[group_key_of(*alloc)], task, own, life);
  if (in_story && life.starts_in == Duration{}) life.starts_in = start_time(*alloc, task, own);
  if (in_story) life.starts_in = std::max(life.starts_in, shortest_start);
  if (life.stops_in == io_sim::TaskLife{}.stops_in)
    life.stops_in = one_of(own.stops.empty() ? all.stops : own.stops, life.stops_in);
  if (task.env.contains(failing_variable)) {
    life.runs = failing_life;
    life.exit_code = 1;
  }
  if (!life.runs) life.runs = run_time(*alloc, task, own);
  return life;
}

std::vector<std::string> TaskScript::assumptions() const {
  std::vector<std::string> out;
  if (!without_starts_.empty())
    out.push_back(fmt::format("No start times are recorded for {}, so tasks start {}.",
                              list_text({without_starts_.begin(), without_starts_.end()}),
                              replica_.times.all().starts.empty() ? "in a second" : "as fast as those of other jobs"));
  if (!without_runs_.empty())
    out.push_back(fmt::format("No completed runs are recorded for {}, so batch tasks run until the rehearsal ends.",
                              list_text({without_runs_.begin(), without_runs_.end()})));
  return out;
}

}  // namespace simulator::rehearse
