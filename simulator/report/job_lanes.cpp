#include "simulator/report/job_lanes.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "simulator/report/job_words.hpp"
#include "simulator/worlds/cluster/cluster.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator::report {
namespace {

namespace model = core::model;
namespace state = core::state;

// Returns the mark name that page/jobs.js expects.
const char* mark_name(ClusterEvent::Kind kind) {
  using Kind = ClusterEvent::Kind;
  switch (kind) {
    case Kind::version:
      return "version";
    case Kind::stop:
      return "stop";
    case Kind::blocked:
      return "blocked";
    case Kind::deployment_started:
      return "deployment";
    case Kind::deployment_progress:
      return "progress";
    case Kind::deployment_successful:
      return "successful";
    case Kind::deployment_failed:
      return "failed";
    case Kind::deployment_cancelled:
      return "cancelled";
    case Kind::task_restarted:
      return "restart";
    case Kind::task_failed:
      return "task-failed";
    case Kind::healthy:
      return "healthy";
    case Kind::unhealthy:
      return "unhealthy";
    case Kind::drain_started:
      return "drain";
    case Kind::drain_complete:
    case Kind::drain_cancelled:
      return "drained";
    default:
      return nullptr;  // the other kinds, such as placements, get no mark
  }
}

void add_counts(JobCounts& sum, const Cluster& cluster, const state::State& now, const model::Job& job) {
  const InstanceCounts counts = count_instances(cluster, now, job.namespace_, job.id);
  sum.running += static_cast<std::int64_t>(counts.running);
  sum.healthy += static_cast<std::int64_t>(counts.serving);
  if (job.stop || job.status == model::JobStatus::dead || job.is_periodic() || job.is_parameterized()) return;
  if (job.type == "system" || job.type == "sysbatch")
    now.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
      sum.wanted += alloc->terminal() ? 0 : 1;
      return true;
    });
  else
    for (const model::TaskGroup& group : job.task_groups) sum.wanted += group.count.value_or(1);
}

// Adds up several time series of allocation counts into one series.
std::vector<JobCounts> summed(const std::vector<const std::vector<JobCounts>*>& rows) {
  std::map<TrueTime, JobCounts> changes;
  for (const std::vector<JobCounts>* row : rows) {
    JobCounts last;
    for (const JobCounts& now : *row) {
      JobCounts& change = changes[now.from];
      change.wanted += now.wanted - last.wanted;
      change.running += now.running - last.running;
      change.healthy += now.healthy - last.healthy;
      last = now;
    }
  }
  std::vector<JobCounts> out;
  JobCounts sum;
  for (const auto& [at, change] : changes) {
    sum = {at, sum.wanted + change.wanted, sum.running + change.running, sum.healthy + change.healthy};
    out.push_back(sum);
  }
  return out;
}

}  // namespace

JobLanes::JobLanes(const Cluster& cluster) : cluster_(cluster), regions_(cluster.regions().size()) {}

std::size_t JobLanes::lane_of(std::size_t region, const std::string& namespace_, const std::string& id) {
  if (const auto known = places_.find({region, namespace_, id}); known != places_.end()) return known->second;
  const auto job = regions_[region].state.job(namespace_, id);
  const std::string& owner = job && !job->parent_id.empty() ? job->parent_id : id;
  const auto [place, is_new] = places_.try_emplace({region, namespace_, owner}, lanes_.size());
  if (is_new) lanes_.push_back({.name = job_label(cluster_, region, namespace_, owner)});
  return places_[{region, namespace_, id}] = place->second;
}

void JobLanes::add(TrueTime at, std::size_t region, const std::vector<ClusterEvent>& events,
                   const core::state::State& state) {
  Region& known = regions_[region];
  for (const core::state::Table table : {core::state::Table::jobs, core::state::Table::allocs})
    known.changed = known.changed || state.table_index(table) != known.state.table_index(table);
  known.state = state;
  for (const ClusterEvent& event : events) {
    if (event.job.empty() || mark_name(event.kind) == nullptr) continue;
    const std::size_t place = lane_of(region, event.namespace_, event.job);
    mark(lanes_[place], at, event);
  }
}

void JobLanes::mark(Lane& lane, TrueTime at, const ClusterEvent& event) {
  if (event.adds_up())
    for (auto last = lane.marks.rbegin(); last != lane.marks.rend() && at - last->at < merge_within; ++last)
      if (last->kind == event.kind && last->text == event.text) {
        last->count += event.count;
        return;
      }
  const bool is_minor = event.adds_up() || event.is_of_drain();
  if (lane.marks.size() >= (is_minor ? most_marks * 4 / 5 : most_marks))
    ++lane.dropped_marks;
  else
    lane.marks.push_back({at, event.kind, event.text, event.count});
}

void JobLanes::sample(TrueTime at) {
  if (std::ranges::none_of(regions_, &Region::changed) && !may_have_changed(cluster_, sampled_at_)) return;
  sampled_at_ = at;
  std::map<std::size_t, JobCounts> sums;
  for (std::size_t region = 0; region < regions_.size(); ++region) {
    regions_[region].changed = false;
    const core::state::State& now = regions_[region].state;
    now.jobs("*", "", [&](const core::state::Ref<model::Job>& job) {
      add_counts(sums[lane_of(region, job->namespace_, job->id)], cluster_, now, *job);
      return true;
    });
  }
  for (std::size_t place = 0; place < lanes_.size(); ++place) {
    Lane& lane = lanes_[place];
    const JobCounts last = lane.counts.empty() ? JobCounts{} : lane.counts.back();
    const JobCounts& now = sums[place];
    if (now.wanted == last.wanted && now.running == last.running && now.healthy == last.healthy) continue;
    lane.counts.push_back({at, now.wanted, now.running, now.healthy});
  }
}

void JobLanes::finish(Timeline& out) {
  sample(out.end);
  // Jobs that never needed an allocation, such as the simulator's own, get no lane.
  std::vector<const Lane*> shown;
  for (const Lane& lane : lanes_)
    if (!lane.counts.empty()) shown.push_back(&lane);
  std::vector<const std::vector<JobCounts>*> others;
  if (shown.size() > most_lanes) {
    const auto weight = [](const Lane* lane) {
      return static_cast<std::int64_t>(lane->marks.size()) +
             std::ranges::max(lane->counts, {}, &JobCounts::wanted).wanted;
    };
    std::vector<const Lane*> busiest = shown;
    std::stable_sort(busiest.begin(), busiest.end(),
                     [&](const Lane* a, const Lane* b) { return weight(a) > weight(b); });
    for (std::size_t i = most_lanes - 1; i < busiest.size(); ++i) others.push_back(&busiest[i]->counts);
    busiest.resize(most_lanes - 1);
    std::erase_if(shown, [&](const Lane* lane) { return std::ranges::count(busiest, lane) == 0; });
  }
  for (const Lane* lane : shown) {
    JobLane& job = out.jobs.emplace_back(JobLane{lane->name, {}, lane->counts});
    for (const Mark& one : lane->marks)
      job.marks.push_back({one.at, mark_name(one.kind), sum_text(one.kind, one.count, one.text)});
    if (lane->dropped_marks > 0)
      out.left_out.push_back(fmt::format("the lane of job {} omits {} later marks", lane->name, lane->dropped_marks));
  }
  if (others.empty()) return;
  out.jobs.push_back({fmt::format("{} other jobs", others.size()), {}, summed(others)});
  out.left_out.push_back(fmt::format("the {} least active jobs share one lane, which has no marks", others.size()));
}

}  // namespace simulator::report
