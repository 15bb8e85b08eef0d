#include "agent/cli/jobs/job_format.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "agent/cli/allocs/serving_format.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/jobs/deployment_format.hpp"
#include "agent/cli/jobs/eval_format.hpp"
#include "agent/cli/jobs/placement.hpp"
#include "agent/config/tzdata.hpp"
#include "core/cron/cron.hpp"
#include "core/cron/tzif.hpp"

namespace agent::cli {
namespace {

constexpr std::size_t max_failed_groups = 5;  // shown by `job status`; `eval status` shows all

std::string job_type(const Json& job) {
  auto out = text(job, "Type");
  if (at(job, "ParameterizedJob").is_object() || truth(job, "ParameterizedJob")) {
    out += "/parameterized";
  } else if (at(job, "Periodic").is_object() || truth(job, "Periodic")) {
    out += "/periodic";
  }
  return out;
}

bool is_held(const Json& job) { return truth(at(job, {"JobSummary", "Held"})); }

std::string job_state(const Json& job) {
  return text(job, "Status") + (truth(job, "Stop") ? " (stopped)" : "") + (is_held(job) ? " (held)" : "");
}

std::string format_summary(const Json& summary, const Style& style) {
  bool unknown = false;  // since Nomad 1.3
  for (const auto& [group, counts] : members(summary, "Summary")) unknown = unknown || has(*counts, "Unknown");
  std::vector<Row> rows{{"Task Group", "Queued", "Starting", "Running", "Failed", "Complete", "Lost"}};
  if (unknown) rows[0].push_back("Unknown");
  for (const auto& [group, counts] : members(summary, "Summary")) {
    Row row{group};
    for (std::size_t i = 1; i < rows[0].size(); ++i) row.push_back(std::to_string(number(*counts, rows[0][i])));
    rows.push_back(std::move(row));
  }
  return "\n" + style.paint.bold("Summary") + "\n" + format_table(rows) + "\n";
}

std::string format_children(const JobParts& parts, const Style& style) {
  const bool periodic = at(parts.job, "Periodic").is_object();
  const auto& counts = at(parts.summary, "Children");
  std::string out;
  if (const Json& launch = at(parts.job, "ParameterizedJob"); !periodic && launch.is_object()) {
    const auto list = [&](const char* key) {
      std::vector<std::string> names;
      for (const Json& name : items(launch, key)) names.push_back(text(name));
      return join(names, ", ");
    };
    out += "\n" + style.paint.bold("Parameterized Job") + "\n" +
           format_pairs({{"Payload", text(launch, "Payload")},
                         {"Required Metadata", list("MetaRequired")},
                         {"Optional Metadata", list("MetaOptional")}}) +
           "\n";
  }
  if (counts.is_object()) {
    const std::vector<Row> rows{{"Pending", "Running", "Dead"},
                                {std::to_string(number(counts, "Pending")), std::to_string(number(counts, "Running")),
                                 std::to_string(number(counts, "Dead"))}};
    out += "\n" + style.paint.bold(periodic ? "Children Job Summary" : "Parameterized Job Summary") + "\n" +
           format_table(rows) + "\n";
  }
  const auto id = text(parts.job, "ID");
  std::vector<Row> rows{{"ID", "Status"}};
  for (const auto& child : items(parts.children)) {
    if (text(child, "ParentID") == id) rows.push_back({text(child, "ID"), job_state(child)});
  }
  if (rows.size() == 1) {
    return out + (periodic ? "\nNo instances of periodic job found\n"
                           : "\nNo dispatched instances of parameterized job found\n");
  }
  return out + "\n" + style.paint.bold(periodic ? "Previously Launched Jobs" : "Dispatched Jobs") + "\n" +
         format_table(rows) + "\n";
}

std::string format_failures(const Json& eval, const Style& style) {
  std::string out = "\n" + style.paint.bold("Placement Failure") + "\n";
  std::size_t shown = 0;
  const auto groups = members(eval, "FailedTGAllocs");
  for (const auto& [group, metrics] : groups) {
    if (shown == max_failed_groups) {
      return out + "\nPlacement failures truncated. To see remainder run:\nnomad eval status " + text(eval, "ID") +
             "\n";
    }
    if (shown++ > 0) out += "\n";
    out += fmt::format("Task Group {}:\n{}\n", quoted(group), format_metrics(*metrics, false, "  "));
  }
  return out;
}

/// Failed allocations that wait for an evaluation of their own.
std::string format_reschedules(const JobParts& parts, const Style& style) {
  std::vector<Row> rows{{"Task Group", "Eval ID", "Eval Time"}};
  std::set<std::string> told;
  for (const auto& alloc : items(parts.allocations)) {
    const auto followup = text(alloc, "FollowupEvalID");
    if (followup.empty() || told.contains(followup)) continue;
    for (const auto& eval : items(parts.evaluations)) {
      if (text(eval, "ID") != followup || text(eval, "Status") != "pending") continue;
      const auto wait = parse_time(text(eval, "WaitUntil"));
      if (!wait) continue;
      told.insert(followup);
      rows.push_back({text(alloc, "TaskGroup"), style.id(followup), ago(*wait, style.now)});
    }
  }
  if (rows.size() == 1) return {};
  return "\n" + style.paint.bold("Future Rescheduling Attempts") + "\n" + format_table(rows) + "\n";
}

// As this machine's tzdata has it.
std::optional<core::cron::Zone> zone_named(const std::string& name, const Streams& io, std::int64_t unix_seconds) {
  const auto named = io.environment.find("ZONEINFO");
  const std::string folder =
      named != io.environment.end() && !named->second.empty() ? named->second : config::usual_tzdata_folder;
  core::cron::TimeZones zones;
  if (!name.empty() && !name.contains(".."))
    if (const auto bytes = read_file(io, folder + "/" + name, max_input_bytes))
      core::cron::add_zone(zones, name, *bytes, unix_seconds);
  return core::cron::Zone::find(name, &zones);
}

}  // namespace

std::string format_jobs(const Json& jobs, bool with_namespace) { return format_jobs(jobs, with_namespace, Json()); }

std::string format_jobs(const Json& jobs, bool with_namespace, const Json& health) {
  std::map<std::pair<std::string, std::string>, std::string> labels;
  for (const Json& one : items(health)) {
    const auto problems = items(one, "Problems");
    labels[{text(one, "Namespace"), text(one, "ID")}] =
        text(one, "Label") + (problems.empty() ? "" : ": " + text(problems.front(), "Title"));
  }
  std::vector<Row> rows{{"ID"}};
  if (with_namespace) rows[0].push_back("Namespace");
  for (const auto* heading : {"Type", "Priority", "Status", "Submit Date"}) rows[0].push_back(heading);
  if (!labels.empty()) rows[0].emplace_back("Health");
  std::vector<const Json*> sorted;
  for (const auto& job : items(jobs)) sorted.push_back(&job);
  std::ranges::stable_sort(sorted, {}, [](const Json* job) { return text(*job, "ID"); });
  for (const auto* job : sorted) {
    Row row{text(*job, "ID")};
    if (with_namespace)
      row.push_back(
          text(at(*job, "Namespace").is_string() ? at(*job, "Namespace") : at(*job, {"JobSummary", "Namespace"})));
    row.insert(row.end(), {job_type(*job), std::to_string(number(*job, "Priority")), job_state(*job),
                           format_time(number(*job, "SubmitTime"))});
    // A child's problems are shown with its parent.
    if (!labels.empty())
      row.push_back(labels.try_emplace({text(*job, "Namespace"), text(*job, "ID")}, "-").first->second);
    rows.push_back(std::move(row));
  }
  return format_table(rows);
}

std::string format_next_launch(const Json& job, const Streams& io) {
  constexpr std::int64_t second = 1'000'000'000;
  const Json& periodic = at(job, "Periodic");
  if (!periodic.is_object() || !truth(periodic, "Enabled")) return {};
  const std::int64_t now = io.now();
  const auto zone = zone_named(text(periodic, "TimeZone"), io, now / second);
  if (!zone) return {};
  // Only the jobs that are dispatched from it are launched.
  if (at(job, "ParameterizedJob").is_object() && !truth(job, "Dispatched")) return {};
  std::vector<std::string> specs{text(periodic, "Spec")};
  for (const auto& spec : items(periodic, "Specs")) specs.push_back(text(spec));
  std::optional<std::int64_t> next;
  for (const auto& spec : specs)
    if (const auto cron = core::cron::Cron::parse(spec))
      if (const auto time = cron->next(now / second, *zone); time && (!next || *time < *next)) next = time;
  return next ? format_launch(job, *next * second, io) : "";
}

std::string format_launch(const Json& job, std::int64_t nanos, const Streams& io) {
  constexpr std::int64_t second = 1'000'000'000;
  const std::int64_t now = io.now() / second;
  // The servers may know a zone that this machine lacks. UTC then tells the same instant.
  const auto zone = zone_named(text(at(job, "Periodic"), "TimeZone"), io, now);
  return fmt::format("{} ({})", format_time_in_zone(nanos, zone ? zone->offset_at(nanos / second) : 0),
                     ago(nanos, now * second));
}

std::string format_job_basics(const Json& job, const Streams& io) {
  std::vector<std::string> datacenters;
  for (const auto& dc : items(job, "Datacenters")) datacenters.push_back(text(dc));
  const bool periodic = at(job, "Periodic").is_object();
  const bool parameterized = at(job, "ParameterizedJob").is_object() && !truth(job, "Dispatched");
  std::vector<Row> rows{{"ID", text(job, "ID")},
                        {"Name", text(job, "Name")},
                        {"Submit Date", format_time(number(job, "SubmitTime"))},
                        {"Type", text(job, "Type")},
                        {"Priority", std::to_string(number(job, "Priority"))},
                        {"Datacenters", join(datacenters, ",")},
                        {"Namespace", text(job, "Namespace")}};
  if (has(job, "NodePool")) rows.push_back({"Node Pool", text(job, "NodePool")});
  rows.push_back({"Status", job_state(job)});
  rows.push_back({"Periodic", periodic ? "true" : "false"});
  rows.push_back({"Parameterized", parameterized ? "true" : "false"});
  if (periodic && !parameterized)
    rows.push_back({"Next Periodic Launch", truth(job, "Stop") ? "none (job stopped)"
                                            : is_held(job)     ? "none (job held)"
                                                               : format_next_launch(job, io)});
  return format_pairs(rows);
}

std::string format_job_parts(const JobParts& parts, bool show_evaluations, const Style& style) {
  if (at(parts.job, "Periodic").is_object() || at(parts.job, "ParameterizedJob").is_object()) {
    if (text(parts.job, "ParentID").empty()) return format_children(parts, style);
  }
  std::string out;
  if (parts.summary.is_object()) out += format_summary(parts.summary, style);
  out += format_job_serving(parts.job, parts.allocations, style);

  const auto evaluations = newest_first(parts.evaluations);
  const Json* failed = nullptr;
  bool blocked = false;
  for (const auto* eval : evaluations) {
    blocked = blocked || text(*eval, "Status") == "blocked";
    if (!failed && size(at(*eval, "FailedTGAllocs")) > 0) failed = eval;
  }
  if ((show_evaluations || style.verbose) && !evaluations.empty()) {
    out += "\n" + style.paint.bold("Evaluations") + "\n" + format_eval_table(parts.evaluations, style) + "\n";
  }
  if (blocked && failed) out += format_failures(*failed, style);
  out += format_reschedules(parts, style);
  if (parts.deployment.is_object()) {
    out += "\n" + style.paint.bold("Latest Deployment") + "\n" + format_deployment(parts.deployment, style) + "\n";
  }
  out += "\n" + style.paint.bold("Allocations") + "\n" + format_allocs(parts.allocations, true, style);
  return out;
}

std::string format_allocs(const Json& allocs, bool node_names, const Style& style) {
  const auto sorted = newest_first(allocs);
  if (sorted.empty()) return "No allocations placed";
  std::vector<Row> rows{{"ID"}};
  if (style.verbose) rows[0].push_back("Eval ID");
  rows[0].push_back("Node ID");
  if (style.verbose && node_names) rows[0].push_back("Node Name");
  for (const auto* heading : {"Task Group", "Version", "Desired", "Status", "Created", "Modified"}) {
    rows[0].push_back(heading);
  }
  for (const auto* alloc : sorted) {
    Row row{style.id(text(*alloc, "ID"))};
    if (style.verbose) row.push_back(style.id(text(*alloc, "EvalID")));
    row.push_back(style.id(text(*alloc, "NodeID")));
    if (style.verbose && node_names) row.push_back(text(*alloc, "NodeName"));
    const auto version =
        at(*alloc, "Job").is_object() ? number(at(*alloc, {"Job", "Version"})) : number(*alloc, "JobVersion");
    row.insert(row.end(), {text(*alloc, "TaskGroup"), std::to_string(version), text(*alloc, "DesiredStatus"),
                           text(*alloc, "ClientStatus"), style.when(number(*alloc, "CreateTime")),
                           style.when(number(*alloc, "ModifyTime"))});
    rows.push_back(std::move(row));
  }
  return format_table(rows);
}

}  // namespace agent::cli
