// The `job allocs` and `job history` commands.
#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/jobs/eval_format.hpp"
#include "agent/cli/jobs/job_format.hpp"
#include "agent/cli/jobs/job_versions.hpp"
#include "agent/cli/jobs/plan_format.hpp"
#include "agent/cli/jobs/runs.hpp"
#include "agent/cli/lookup.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {
namespace {

struct HistoryFlags {
  bool diff = false, full = false;
  std::string version, diff_tag, diff_version;
};

/// Returns the entry of the history, newest first, that has made the version, or null.
const Json* origin_of(const Json& job, std::span<const Json> entries) {
  // The entry of an update that was discarded shares its index with that of the version that has discarded it.
  auto found = std::ranges::find_if(entries, [&](const Json& entry) {
    return number(entry, "Index") == number(job, "JobModifyIndex") && text(entry, "Kind") != "discarded";
  });
  // An update that has waited has the index at which it started.
  if (found != entries.end() && text(*found, "Kind") == "dependencies-met")
    found = std::ranges::find(found + 1, entries.end(), number(*found, "Version"),
                              [](const Json& entry) { return number(entry, "Version"); });
  return found != entries.end() ? &*found : nullptr;
}

std::string format_version(const Json& job, const Json& diff, const Json& history, bool full, const Style& style) {
  std::vector<Row> rows{{"Version", std::to_string(number(job, "Version"))},
                        {"Stable", truth(job, "Stable") ? "true" : "false"},
                        {"Submit Date", format_time(number(job, "SubmitTime"))}};
  if (has(job, "Wait") || truth(at(job, "Admission"), "IsUpdate"))
    rows.push_back({"Status", has(job, "Wait") ? text(job, "Wait") : "started under a later number"});
  for (std::string& run : describe_runs(at(job, {"Admission", "MetBy"}), style.now))
    rows.push_back({"Dependency", "met by " + std::move(run)});
  if (const Json* const change = origin_of(job, items(history, "Entries"))) {
    rows.push_back({"Author", format_author(at(*change, "Author"), {})});
    if (text(*change, "Kind") != "submitted") rows.push_back({"Change", text(*change, "Text")});
  }
  if (const auto tag = text(at(job, {"VersionTag", "Name"})); !tag.empty()) rows.push_back({"Tag Name", tag});
  if (const auto remark = text(at(job, {"VersionTag", "Description"})); !remark.empty())
    rows.push_back({"Tag Description", remark});
  const std::size_t first_block = rows.size();
  if (diff.is_object() && text(diff, "Type") != "None")
    rows.push_back({"Diff", "\n" + trimmed(format_job_diff(diff, false, style.paint))});
  if (full) rows.push_back({"Full", "JSON Job:\n" + pretty(job)});
  return format_pairs(rows, first_block);
}

int show_versions(Call& call, const Json& answer, const Json& history, const HistoryFlags& flags) {
  const auto versions = items(answer, "Versions");
  const auto diffs = items(answer, "Diffs");  // diffs[i], if present, is the diff for versions[i]
  std::string out;
  for (std::size_t i = 0; i < versions.size(); ++i) {
    if (!flags.version.empty() && std::to_string(number(versions[i], "Version")) != flags.version) continue;
    if (!out.empty()) out += "\n\n";
    out += format_version(versions[i], i < diffs.size() ? diffs[i] : Json(), history, flags.full, call.style(false));
  }
  if (out.empty()) return call.fail("Error printing job history for non-existing job or job version");
  call.output(out);
  return 0;
}

int print_versions(Call& call, const Json& answer, const HistoryFlags& flags) {
  if (flags.version.empty()) return call.print_formatted(at(answer, "Versions"));
  for (const auto& version : items(answer, "Versions"))
    if (std::to_string(number(version, "Version")) == flags.version) return call.print_formatted(version);
  return call.print_formatted(nullptr);
}

}  // namespace

int job_allocs(Call& call) {
  bool all = false, verbose = false;
  call.flags.add("all", all, "Include allocations of earlier jobs with the same ID.");
  call.flags.add("verbose", verbose, "Show full IDs and more detail.");
  call.formats();
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <job>");
  const auto id = find_job(call, trimmed(call.args[0]));
  if (!id) return id.error();
  auto allocs = call.api().get("/v1/job/" + url_escaped(*id) + "/allocations", Query{{"all", all ? "true" : "false"}});
  if (!allocs) return call.fail("Error retrieving allocations: " + allocs.error().text);
  if (call.wants_format()) return call.print_formatted(sorted_newest_first(*allocs));
  call.output(format_allocs(*allocs, true, call.style(verbose)));
  return 0;
}

int job_history(Call& call) {
  HistoryFlags flags;
  call.flags.add("p", flags.diff, "Show the diff between each version and the previous one.");
  call.flags.add("diff-tag", flags.diff_tag, "With -p, compare each version against the version with this tag.");
  call.flags.add("diff-version", flags.diff_version, "With -p, compare each version against this version.");
  call.flags.add("full", flags.full, "Show the full job definition of each version.");
  call.flags.add("version", flags.version, "Show this version only.");
  call.formats();
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <job>");
  if (call.wants_format() && (flags.diff || flags.full))
    return call.fail("-json and -t are exclusive with -p and -full");
  if (!flags.diff && !(flags.diff_tag + flags.diff_version).empty())
    return call.usage("-diff-tag and -diff-version can only be used with -p");
  if (!flags.diff_tag.empty() && !flags.diff_version.empty())
    return call.usage("-diff-tag and -diff-version are mutually exclusive");
  for (const auto& given : {flags.version, flags.diff_version})
    if (!std::ranges::all_of(given, [](char c) { return c >= '0' && c <= '9'; }))
      return call.fail(fmt::format("Error parsing version value {}", quoted(given)));
  const auto id = find_job(call, trimmed(call.args[0]));
  if (!id) return id.error();
  // HashiCorp's agents lack this route.
  const Json history = call.wants_format() ? Json() : call.api().get("/v1/history", {{"job", *id}}).value_or(Json());
  Query query{{"diffs", flags.diff ? "true" : "false"}};
  if (!flags.diff_tag.empty()) query["diff_tag"] = flags.diff_tag;
  if (!flags.diff_version.empty()) query["diff_version"] = flags.diff_version;
  auto answer = call.api().get("/v1/job/" + url_escaped(*id) + "/versions", query);
  if (!answer) return call.fail("Error retrieving job versions: " + answer.error().text);
  return call.wants_format() ? print_versions(call, *answer, flags) : show_versions(call, *answer, history, flags);
}

}  // namespace agent::cli
