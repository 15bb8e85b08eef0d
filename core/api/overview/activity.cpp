#include "core/api/overview/activity.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/api/overview/causes.hpp"

namespace core::api {

void ActivityFeed::insert(Entry entry) {
  const auto place = std::ranges::upper_bound(entries_, entry.time, std::greater<>(), &Entry::time);
  entries_.insert(place, std::move(entry));
  if (entries_.size() > most_entries) entries_.pop_back();
}

void ActivityFeed::add(const model::Job& job) {
  const state::State& state = call_.state();
  state.job_versions(job.namespace_, job.id, [&](const state::Ref<model::Job>& version) {
    if (!is_recent(version->submit_time)) return false;
    std::string text = fmt::format("Version {} was submitted", version->version);
    if (version->stop) text = "The job was stopped";
    if (!version->stop && !job.parent_id.empty()) text = "The job was launched";
    insert({version->submit_time, "info", std::move(text), &job});
    return spend_on_row(call_.budget);
  });
  state.deployments_of_job(job.namespace_, job.id, [&](const state::Ref<model::Deployment>& deployment) {
    const bool failed = deployment->status == model::DeploymentStatus::failed;
    if ((failed || deployment->status == model::DeploymentStatus::successful) && is_recent(deployment->modify_time))
      insert({deployment->modify_time, failed ? "error" : "success",
              failed ? fmt::format("Version {}: {}", deployment->job_version, deployment->status_description)
                     : fmt::format("Version {} was deployed", deployment->job_version),
              &job});
    return spend_on_row(call_.budget);
  });
  // Report all of a job's failures in one entry, so that a crash loop does not fill the feed.
  const auto summary = state.job_summary(job.namespace_, job.id);
  const auto has_failures = [](const auto& group) { return group.second.failed + group.second.lost > 0; };
  if (summary == nullptr || std::ranges::none_of(summary->summary, has_failures)) return;
  std::int64_t failures = 0;
  std::int64_t last = 0;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->client_status == model::ClientStatus::failed || alloc->client_status == model::ClientStatus::lost) {
      ++failures;
      last = std::max(last, alloc->modify_time);
    }
    return spend_on_row(call_.budget);
  });
  if (failures > 0 && is_recent(last)) insert({last, "error", counted(failures, "allocation") + " failed", &job});
}

void ActivityFeed::add(const model::Node& node) {
  for (const model::NodeEvent& event : node.events)
    if (is_recent(event.timestamp.unix_ns))
      insert({event.timestamp.unix_ns, event.message.contains("missed") ? "error" : "info", event.message, nullptr,
              &node});
}

boost::json::value ActivityFeed::json() const {
  boost::json::array out;
  for (const Entry& entry : entries_) {
    boost::json::object row{{"Time", entry.time}, {"Level", entry.level}, {"Text", entry.text}};
    if (entry.job != nullptr) {
      row["Namespace"] = entry.job->namespace_;
      row["JobID"] = entry.job->id;
    } else {
      row["NodeID"] = entry.node->id;
      row["NodeName"] = entry.node->name;
    }
    out.push_back(std::move(row));
  }
  return out;
}

}  // namespace core::api
