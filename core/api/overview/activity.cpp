#include "core/api/overview/activity.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/api/history/history.hpp"
#include "core/api/overview/causes.hpp"
#include "core/model/node_events.hpp"

namespace core::api {
namespace {

/// The same event on this many nodes becomes one entry, if no pause between two of them is longer than `burst_gap`.
constexpr std::size_t min_burst_nodes = 4;
constexpr Duration burst_gap = 2min;

}  // namespace

void ActivityFeed::insert(std::vector<Entry>& entries, Entry entry) {
  const auto comes_first = [](const Entry& a, const Entry& b) {
    return a.time != b.time ? a.time > b.time : a.order < b.order;
  };
  const auto place = std::ranges::upper_bound(entries, entry, comes_first);
  if (place == entries.end() && entries.size() == most_entries) return;
  entries.insert(place, std::move(entry));
  if (entries.size() > most_entries) entries.pop_back();
}

void ActivityFeed::add_versions() {
  for (const Entry& newest : std::exchange(submitted_, {})) {
    const model::Job& job = *newest.job;
    call_.state().job_versions(job.namespace_, job.id, [&](const state::Ref<model::Job>& version) {
      Entry entry = newest;
      entry.time = version->submit_time;
      entry.index = version->job_modify_index;
      entry.text = fmt::format("Version {} was submitted", version->version);
      if (version->stop) entry.text = "The job was stopped";
      if (!version->stop && !job.parent_id.empty()) entry.text = "The job was launched";
      insert(entries_, std::move(entry));
      return spend_on_row(call_.budget);
    });
  }
}

void ActivityFeed::add(const model::Job& job, const state::Ref<model::Job>& owner) {
  const state::State& state = call_.state();
  const std::size_t order = 2 * jobs_++;  // a job's versions come before its other entries
  const auto add_entry = [&](std::int64_t time, std::string_view level, std::string text) {
    insert(entries_, {time, level, std::move(text), &job, nullptr, 1, owner, order + 1});
  };
  insert(submitted_, {job.submit_time, "info", "", &job, nullptr, 1, owner, order});
  state.deployments_of_job(job.namespace_, job.id, [&](const state::Ref<model::Deployment>& deployment) {
    const bool failed = deployment->status == model::DeploymentStatus::failed;
    if ((failed || deployment->status == model::DeploymentStatus::successful) && is_recent(deployment->modify_time))
      add_entry(deployment->modify_time, failed ? "error" : "success",
                failed ? fmt::format("Version {}: {}", deployment->job_version, deployment->status_description)
                       : fmt::format("Version {} was deployed", deployment->job_version));
    return spend_on_row(call_.budget);
  });
  // Report all of a job's failures in one entry, so that a crash loop does not fill the feed. Lost allocations are
  // left out, because the entry of their nodes stands for them.
  const auto summary = state.job_summary(job.namespace_, job.id);
  const auto has_failures = [](const auto& group) { return group.second.failed > 0; };
  if (summary == nullptr || std::ranges::none_of(summary->summary, has_failures)) return;
  std::int64_t failures = 0;
  std::int64_t last = 0;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->client_status == model::ClientStatus::failed) {
      ++failures;
      last = std::max(last, alloc->modify_time);
    }
    return spend_on_row(call_.budget);
  });
  if (failures > 0 && is_recent(last)) add_entry(last, "error", counted(failures, "allocation") + " failed");
}

void ActivityFeed::add(const model::Node& node) {
  for (const model::NodeEvent& event : node.events)
    if (is_recent(event.timestamp.unix_ns) && spend_on_row(call_.budget))
      node_events_[event.message].emplace_back(&event, &node);
}

std::vector<ActivityFeed::Entry> ActivityFeed::node_entries() const {
  std::vector<Entry> out;
  for (auto [message, events] : node_events_) {
    // A node event has no type but its message.
    const std::string_view level = message == model::node_event::heartbeat_missed ? "error" : "info";
    std::ranges::stable_sort(events, {}, [](const auto& event) { return event.first->timestamp.unix_ns; });
    for (std::size_t first = 0, end = 0; first < events.size(); first = end) {
      std::set<std::string_view> nodes;
      while (end < events.size() &&
             (end == first ||
              events[end].first->timestamp.unix_ns - events[end - 1].first->timestamp.unix_ns <= burst_gap.count()))
        nodes.insert(events[end++].second->id);
      const bool is_burst = nodes.size() >= min_burst_nodes;
      for (std::size_t at = is_burst ? end - 1 : first; at < end; ++at)
        out.push_back({events[at].first->timestamp.unix_ns, level, std::string(message), nullptr, events[at].second,
                       is_burst ? nodes.size() : 1, nullptr, 0, events[at].first->create_index});
    }
  }
  return out;
}

void ActivityFeed::merge_history(std::vector<Entry>& entries) const {
  for (Entry& entry : entries)
    if (entry.node != nullptr && entry.nodes == 1)
      call_.state().history_of("", entry.node->id, [&](const state::Ref<model::HistoryEntry>& change) {
        if (change->index == entry.index) entry.change = change.get();
        return true;
      });
  // A node that exists has its events. Replacements are left out for the same reason as lost allocations.
  const auto is_wanted = [&](const model::HistoryEntry& change) {
    return change.is_of_node() ? call_.state().node(change.subject_id) == nullptr
                               : change.kind != model::HistoryKind::rescheduled;
  };
  for (const model::HistoryEntry* change : latest_changes(call_, most_entries, is_wanted)) {
    std::string text = change_text(*change);
    const auto same = std::ranges::find_if(entries, [&](const Entry& entry) {
      return entry.change == nullptr && entry.job != nullptr && entry.job->id == change->subject_id &&
             entry.job->namespace_ == change->namespace_ &&
             (entry.index != 0 ? entry.index == change->index : entry.text == text);
    });
    Entry& entry = same != entries.end() ? *same : entries.emplace_back(Entry{.time = change->time});
    entry.text = std::move(text);
    entry.change = change;
    // An update that has waited has the index at which it started, but the time of its submission.
    if (change->kind == model::HistoryKind::dependencies_met) entry.time = change->time;
  }
}

boost::json::value ActivityFeed::json() const {
  std::vector<Entry> entries = entries_;
  const auto keep_newest = [&] {
    std::ranges::stable_sort(entries, std::greater<>(), &Entry::time);
    entries.resize(std::min(entries.size(), most_entries));
  };
  std::ranges::move(node_entries(), std::back_inserter(entries));
  keep_newest();
  merge_history(entries);
  keep_newest();
  boost::json::array out;
  for (const Entry& entry : entries) {
    if (entry.job == nullptr && entry.node == nullptr) {
      boost::json::object row = change_json(*entry.change);
      if (entry.change->is_of_node()) row["NodeCount"] = 1;
      out.push_back(std::move(row));
      continue;
    }
    boost::json::object row{{"Time", entry.time}, {"Level", entry.level}, {"Text", entry.text}};
    if (entry.change != nullptr) row["Author"] = author_json(*entry.change);
    if (entry.job != nullptr) {
      row["Namespace"] = entry.job->namespace_;
      row["JobID"] = entry.job->id;
    } else {
      row["NodeID"] = entry.node->id;
      row["NodeName"] = entry.node->name;
      row["NodeCount"] = entry.nodes;
    }
    out.push_back(std::move(row));
  }
  return out;
}

}  // namespace core::api
