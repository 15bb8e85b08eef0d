#include "core/api/history/history.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/api/acl/hidden.hpp"
#include "core/api/variables/variable_access.hpp"
#include "core/describe/text.hpp"
#include "core/state/runs.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
using Kind = model::HistoryKind;
using Topic = model::HistoryTopic;

// These are all that release 0.5.0 had, and its callers expect no others.
constexpr Topic jobs_and_nodes[] = {Topic::job, Topic::node};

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

std::string_view object_of(Kind kind) {
  if (kind == Kind::variable_written || kind == Kind::variable_deleted) return "variable";
  if (kind == Kind::policy_written || kind == Kind::policy_deleted) return "policy";
  if (kind == Kind::role_written || kind == Kind::role_deleted) return "role";
  if (kind == Kind::auth_method_written || kind == Kind::auth_method_deleted) return "auth method";
  if (kind == Kind::binding_rule_written || kind == Kind::binding_rule_deleted) return "binding rule";
  return "token";
}

bool is_visible(const Call& call, const model::HistoryEntry& entry) {
  const Topic topic = entry.topic();
  if (topic == Topic::job || topic == Topic::dispatch) return call.is_listed(entry.namespace_);
  if (topic == Topic::node) return call.identity.rights->on_nodes().may("read");
  if (topic != Topic::variable) return call.identity.rights->is_management();
  return (call.namespace_() == "*" || call.namespace_() == entry.namespace_) &&
         may_use_variable(call, "list", entry.namespace_, entry.subject_id);
}

std::vector<const model::HistoryEntry*> latest_of(const Call& call, std::span<const Topic> topics, std::size_t limit,
                                                  base::FunctionRef<bool(const model::HistoryEntry&)> is_wanted) {
  std::vector<const model::HistoryEntry*> all;
  for (const Topic topic : topics) {
    const auto merged = std::ssize(all);
    call.state().history_of_topic(topic, [&](const auto& entry) { return all.push_back(entry.get()), true; });
    std::ranges::inplace_merge(all, all.begin() + merged, {}, &model::HistoryEntry::index);
  }
  std::vector<const model::HistoryEntry*> out;
  for (auto at = all.rbegin(); at != all.rend() && out.size() < limit; ++at)
    if (is_wanted(**at) && is_visible(call, **at)) out.push_back(*at);
  return out;
}

/// Returns the topics that `type` names, without those that cannot have the job or node that is asked for.
std::expected<std::vector<Topic>, Answer> asked_topics(const Query& query) {
  const std::string type = query.get("type");
  const bool names_job = !query.get("job").empty();
  const bool names_node = !query.get("node").empty();
  if (names_job && names_node) return std::unexpected(failure(400, "job and node cannot be used together"));
  std::vector<Topic> out;
  bool is_known = false;
  for (std::size_t number = 0; number < model::history_topic_count; ++number) {
    const auto topic = static_cast<Topic>(number);
    if (type.empty() ? std::ranges::count(jobs_and_nodes, topic) == 0
                     : type != "all" && type != describe::text_of(topic))
      continue;
    is_known = true;
    if (names_job ? topic == Topic::job || topic == Topic::dispatch : !names_node || topic == Topic::node)
      out.push_back(topic);
  }
  if (!is_known) return std::unexpected(failure(400, "type must be job, node, dispatch, variable, login, acl or all"));
  if (out.empty())
    return std::unexpected(
        failure(400, fmt::format("type {} cannot be used with {}", type, names_job ? "job" : "node")));
  return out;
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
    case Kind::dispatched:
      return fmt::format("\"{}\" was dispatched", entry.detail);
    case Kind::logged_in:
      return "The token was created by a login";
    case Kind::acl_bootstrapped:
      return "The token was created by the ACL bootstrap";
    case Kind::variable_written:
    case Kind::token_written:
    case Kind::policy_written:
    case Kind::role_written:
    case Kind::auth_method_written:
    case Kind::binding_rule_written:
      return fmt::format("The {} was {}", object_of(entry.kind), entry.from == 0 ? "created" : "updated");
    case Kind::variable_deleted:
    case Kind::token_deleted:
    case Kind::policy_deleted:
    case Kind::role_deleted:
    case Kind::auth_method_deleted:
    case Kind::binding_rule_deleted:
      return fmt::format("The {} was deleted", object_of(entry.kind));
  }
  return "";
}

json::value author_json(const model::HistoryEntry& entry) {
  if (entry.author == nullptr) return nullptr;
  json::object out{{"Name", entry.author->name}, {"AccessorID", entry.author->accessor_id}};
  if (!entry.author->subject.empty()) out["Subject"] = entry.author->subject;
  return out;
}

json::object change_json(const model::HistoryEntry& entry) {
  json::object out{{"Time", entry.time},
                   {"Index", entry.index},
                   {"Type", describe::text_of(entry.topic())},
                   {"Kind", describe::text_of(entry.kind)},
                   {"Level", level_of_change(entry.kind)},
                   {"Text", change_text(entry)},
                   {"Author", author_json(entry)}};
  if (!entry.namespace_.empty()) out["Namespace"] = entry.namespace_;
  switch (entry.topic()) {
    case Topic::job:
      out["JobID"] = entry.subject_id;
      out["Version"] = entry.version;
      break;
    case Topic::node:
      out["NodeID"] = entry.subject_id;
      out["NodeName"] = entry.detail;
      break;
    case Topic::dispatch:
      out["JobID"] = entry.subject_id;
      out["DispatchedJobID"] = entry.detail;
      break;
    case Topic::variable:
      out["Path"] = entry.subject_id;
      break;
    case Topic::login:
    case Topic::acl:
      out["Object"] = object_of(entry.kind);
      out["ID"] = entry.subject_id;
      out["Name"] = entry.detail;
      break;
  }
  return out;
}

std::vector<const model::HistoryEntry*> latest_changes(const Call& call, std::size_t limit,
                                                       base::FunctionRef<bool(const model::HistoryEntry&)> is_wanted) {
  return latest_of(call, jobs_and_nodes, limit, is_wanted);
}

Outcome history_list(Call& call) {
  const auto topics = asked_topics(call.query);
  if (!topics) return topics.error();
  if (auto refused = refusal_of_topics(call, *topics)) return std::move(*refused);
  const std::string job = call.query.get("job");
  const std::string node = call.query.get("node");
  const auto limit = call.query.number("limit", 100);
  if (!limit || *limit == 0) return failure(400, "limit must be a positive whole number");
  const auto is_wanted = [&](const model::HistoryEntry& entry) {
    if (entry.is_of_node()) return entry.subject_id.starts_with(node) || entry.detail == node;
    return job.empty() || entry.subject_id == job;
  };
  constexpr state::Table table = state::Table::history_entries;
  return read(call, index_of(call, table), {everything(table)}, [&] {
    json::array entries;
    for (const model::HistoryEntry* entry : latest_of(call, *topics, *limit, is_wanted))
      entries.push_back(change_json(*entry));
    return json_answer(call, json::object{{"Enabled", call.state().keeps_history()},
                                          {"EnabledForAllTypes", call.state().keeps_full_history()},
                                          {"Entries", std::move(entries)},
                                          {"Hidden", hidden_from(call, *topics)}});
  });
}

Outcome history_start(Call& call) {
  // Beside a server of level 5, this starts what that level has.
  static_assert(state::level_of_full_history == state::level_of_admissions);
  return Write{state::SetClusterMetadata{
                   .time = call.now.wall, .starts_history = true, .starts_full_history = call.view.knows_admissions()},
               done()};
}

Outcome job_runs(Call& call) {
  const std::string namespace_ = call.namespace_();
  const auto job = call.state().job(namespace_, call.id);
  const auto history = job != nullptr ? state::run_history(call.state(), *job) : nullptr;
  // The job's own run is computed from its allocations. A child's summary is deleted when the child is collected.
  const std::uint64_t index =
      std::max({index_of(call, state::Table::jobs), index_of(call, state::Table::job_summaries),
                index_of(call, state::Table::run_histories), index_of(call, state::Table::allocs)});
  std::vector<state::Touched> watched{
      state::watch::job(namespace_, call.id), state::watch::job_allocs(namespace_, call.id),
      state::watch::job_summary(namespace_, call.id), prefix(state::watch::job(namespace_, call.id + "/")),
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
