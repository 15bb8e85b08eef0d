#include "core/server/archive/restored_jobs.hpp"

#include <algorithm>

#include <boost/json/array.hpp>

#include "core/server/leader/launches.hpp"

namespace core::server {

void RestoredJobs::add(const state::Record& record) {
  if (const auto* const row = base::get_if<state::JobRecord>(&record)) {
    const model::Job& job = *row->job;
    if (job.stop || job.status == model::JobStatus::dead || job.is_parameterized()) return;
    if (job.is_periodic())
      find_due(schedules_[state::Jobs::key(job)] = {row->job});
    else if (job.runs_to_completion())
      unfinished_.insert(state::Jobs::key(job));
  }
  if (const auto* const row = base::get_if<state::JobSummaryRecord>(&record); row != nullptr && row->summary->held) {
    schedules_.erase(state::JobSummaries::key(*row->summary));
    unfinished_.erase(state::JobSummaries::key(*row->summary));
  }
  if (const auto* const row = base::get_if<state::PeriodicLaunchRecord>(&record)) {
    const auto found = schedules_.find(state::PeriodicLaunches::key(*row->launch));
    if (found == schedules_.end()) return;
    found->second.last = row->launch;
    find_due(found->second);
  }
}

void RestoredJobs::find_due(Schedule& schedule) const {
  const WallTime registered{schedule.job->submit_time};
  const WallTime from = schedule.last != nullptr ? std::max(registered, schedule.last->launch) : registered;
  schedule.due = next_launch(*schedule.job, from, zones_.get());
}

std::vector<state::SnapshotEntry> RestoredJobs::skip_launches(WallTime now) {
  std::vector<state::SnapshotEntry> out;
  for (auto& [key, schedule] : schedules_) {
    if (!now.is_set() || !schedule.due || *schedule.due > now) continue;
    const model::Job& job = *schedule.job;
    model::PeriodicLaunch skipped{job.namespace_, job.id, {}, job.modify_index, job.modify_index};
    if (schedule.last != nullptr) skipped = *schedule.last;
    skipped.launch = now;
    schedule.last = std::make_shared<const model::PeriodicLaunch>(std::move(skipped));
    schedule.is_skipped = true;
    find_due(schedule);
    out.push_back({state::PeriodicLaunchRecord{schedule.last}});
  }
  return out;
}

std::vector<state::Touched> RestoredJobs::doubtful_rows() const {
  std::vector<state::Touched> out;
  out.reserve(unfinished_.size());
  for (const std::string& key : unfinished_) out.push_back({state::Table::jobs, key});
  for (const auto& [key, schedule] : schedules_)
    if (schedule.is_skipped) out.push_back({state::Table::periodic_launches, key});
  return out;
}

boost::json::object restore_report(std::span<const state::Touched> doubtful_rows) {
  boost::json::array skipped;
  boost::json::array unfinished;
  for (const auto& [table, key] : doubtful_rows) {
    const std::size_t end = key.find('\0');
    (table == state::Table::jobs ? unfinished : skipped)
        .emplace_back(boost::json::object{{"Namespace", key.substr(0, end)}, {"ID", key.substr(end + 1)}});
  }
  return {{"SkippedLaunches", std::move(skipped)}, {"UnfinishedJobs", std::move(unfinished)}};
}

}  // namespace core::server
