#include "core/api/overview/history.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/describe/text.hpp"
#include "core/state/runs.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
using Kind = model::HistoryKind;

std::string_view level_of_change(Kind kind) {
  if (kind == Kind::deployed) return "success";
  return kind == Kind::deployment_failed || kind == Kind::dependencies_failed || kind == Kind::node_down ||
                 kind == Kind::node_disconnected
             ? "error"
             : "info";
}

json::value run_json(const Call& call, const std::optional<model::JobRun>& run) {
  if (!run) return nullptr;
  const auto summary = call.state().job_summary(call.namespace_(), run->job_id);
  return json::object{{"JobID", run->job_id},
                      {"Result", describe::text_of(run->result)},
                      {"Cause", run->cause},
                      {"AllocID", run->alloc_id},
                      {"LaunchTime", run->launch_time},
                      {"EndTime", run->end_time},
                      {"Count", run->count},
                      {"Collected", !run->job_id.empty() && summary == nullptr}};
}

}  // namespace

std::string change_text(const model::HistoryEntry& entry) {
  const char* const allocations_were = entry.to == 1 ? "allocation was" : "allocations were";
  switch (entry.kind) {
    case Kind::submitted:
      return fmt::format("Version {} was submitted", entry.version);
    case Kind::scaled:
      return fmt::format("Group \"{}\" was scaled from {} to {}", entry.detail, entry.from, entry.to);
    case Kind::stopped:
      return "The job was stopped";
    case Kind::purged:
      return "The job was purged";
    case Kind::reverted:
      return fmt::format("The job was reverted to version {}", entry.to);
    case Kind::held:
      return "The job was held";
    case Kind::released:
      return "The job was released";
    case Kind::launched:
      return "A launch was forced";
    case Kind::alloc_stopped:
      return fmt::format("Allocation {:.8} was stopped{}", entry.detail,
                         entry.author ? "" : " at the deadline of a drain");
    case Kind::deployed:
      return fmt::format("Version {} was deployed", entry.version);
    case Kind::deployment_failed:
      return fmt::format("Version {}: {}", entry.version, entry.detail);
    case Kind::promoted:
      return fmt::format("The canaries of version {} were promoted", entry.version);
    case Kind::paused:
      return fmt::format("The deployment of version {} was paused", entry.version);
    case Kind::resumed:
      return fmt::format("The deployment of version {} was resumed", entry.version);
    case Kind::rescheduled:
      return fmt::format("{} {} rescheduled", entry.to, allocations_were);
    case Kind::preempted:
      return fmt::format("{} {} preempted", entry.to, allocations_were);
    case Kind::drain_started:
      return "A drain was started";
    case Kind::drain_completed:
      return "The drain completed";
    case Kind::drain_cancelled:
      return "The drain was cancelled";
    case Kind::node_eligible:
      return "The node was marked eligible";
    case Kind::node_ineligible:
      return "The node was marked ineligible";
    case Kind::node_down:
      return "The node went down";
    case Kind::node_disconnected:
      return "The node disconnected";
    case Kind::node_ready:
      return "The node is ready again";
    case Kind::node_purged:
      return "The node was purged";
    case Kind::dependencies_met:
      return fmt::format(
          "The dependencies of version {} were met{}", entry.version,
          std::cmp_equal(entry.to, entry.version) ? "" : fmt::format("; it runs as version {}", entry.to));
    case Kind::dependencies_failed:
      return fmt::format("Version {} did not start: {}", entry.version, entry.detail);
    case Kind::not_needed:
      return fmt::format("Version {} was skipped: {}", entry.version, entry.detail);
    case Kind::discarded:
      return fmt::format("Version {} was discarded while it waited", entry.version);
  }
  return "";
}

json::value author_json(const model::HistoryEntry& entry) {
  if (entry.author == nullptr) return nullptr;
  return json::object{{"Name", entry.author->name}, {"AccessorID", entry.author->accessor_id}};
}

json::object change_json(const model::HistoryEntry& entry) {
  json::object out{{"Time", entry.time},
                   {"Index", entry.index},
                   {"Kind", describe::text_of(entry.kind)},
                   {"Level", level_of_change(entry.kind)},
                   {"Text", change_text(entry)},
                   {"Author", author_json(entry)}};
  if (entry.is_of_node()) {
    out["NodeID"] = entry.subject_id;
    out["NodeName"] = entry.detail;
  } else {
    out["Namespace"] = entry.namespace_;
    out["JobID"] = entry.subject_id;
    out["Version"] = entry.version;
  }
  return out;
}

std::vector<const model::HistoryEntry*> latest_changes(const Call& call, std::size_t limit,
                                                       base::FunctionRef<bool(const model::HistoryEntry&)> is_wanted) {
  std::vector<const model::HistoryEntry*> all;
  call.state().rows<state::HistoryEntries>("", [&](const auto& entry) { return all.push_back(entry.get()), true; });
  const auto of_nodes = std::ranges::partition_point(all, [](const auto* entry) { return !entry->is_of_node(); });
  std::ranges::inplace_merge(all, of_nodes, {}, &model::HistoryEntry::index);
  const bool sees_nodes = call.identity.rights->on_nodes().may("read");
  std::vector<const model::HistoryEntry*> out;
  for (auto at = all.rbegin(); at != all.rend() && out.size() < limit; ++at)
    if (is_wanted(**at) && ((*at)->is_of_node() ? sees_nodes : call.is_listed((*at)->namespace_))) out.push_back(*at);
  return out;
}

Outcome history_list(Call& call) {
  const std::string job = call.query.get("job");
  const std::string node = call.query.get("node");
  if (!job.empty() && !node.empty()) return failure(400, "job and node cannot be used together");
  if (!(node.empty() && call.may("read-job", call.namespace_())) &&
      !(job.empty() && call.identity.rights->on_nodes().may("read")))
    return permission_denied();
  const auto limit = call.query.number("limit", 100);
  if (!limit || *limit == 0) return failure(400, "limit must be a positive whole number");
  const auto is_wanted = [&](const model::HistoryEntry& entry) {
    if (entry.is_of_node()) return job.empty() && (entry.subject_id.starts_with(node) || entry.detail == node);
    return node.empty() && (job.empty() || entry.subject_id == job);
  };
  constexpr state::Table table = state::Table::history_entries;
  return read(call, index_of(call, table), {everything(table)}, [&] {
    json::array entries;
    for (const model::HistoryEntry* entry : latest_changes(call, *limit, is_wanted))
      entries.push_back(change_json(*entry));
    return json_answer(call, json::object{{"Enabled", call.state().keeps_history()}, {"Entries", std::move(entries)}});
  });
}

Outcome history_start(Call& call) {
  return Write{state::SetClusterMetadata{.time = call.now.wall, .starts_history = true}, done()};
}

Outcome job_runs(Call& call) {
  const std::string namespace_ = call.namespace_();
  const auto job = call.state().job(namespace_, call.id);
  const auto history = job != nullptr ? state::run_history(call.state(), *job) : nullptr;
  // A summary changes when an allocation ends, and is deleted when its job is collected.
  const std::uint64_t index = std::max({index_of(call, state::Table::jobs), index_of(call, state::Table::job_summaries),
                                        index_of(call, state::Table::run_histories)});
  std::vector<state::Touched> watched{state::watch::job(namespace_, call.id),
                                      state::watch::job_summary(namespace_, call.id),
                                      prefix(state::watch::job(namespace_, call.id + "/")),
                                      state::watch::row<state::RunHistories>(state::job_key(namespace_, call.id))};
  return read(call, index, std::move(watched), [&] {
    if (job == nullptr) return failure(404, "job not found");
    const model::RunHistory none;
    const model::RunHistory& kept = history != nullptr ? *history : none;
    json::array runs;
    for (const model::JobRun& run : kept.runs) runs.push_back(run_json(call, run));
    return json_answer(call, json::object{{"Run", run_json(call, state::finished_run(call.state(), *job))},
                                          {"Runs", std::move(runs)},
                                          {"LastSuccess", run_json(call, kept.last_success)},
                                          {"LastFailure", run_json(call, kept.last_failure)}});
  });
}

}  // namespace core::api
