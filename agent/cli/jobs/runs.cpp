#include "agent/cli/jobs/runs.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "agent/cli/jobs/job_versions.hpp"

namespace agent::cli {
namespace {

constexpr std::int64_t nanos_per_second = 1'000'000'000;

struct ResultForm {
  std::string_view name;
  std::string_view words;
  std::string_view mark;
  std::string (Paint::*colour)(std::string_view) const;
  int exit_code;
};
constexpr std::array result_forms{ResultForm{"failed", "failed", "F", &Paint::red, 2},
                                  ResultForm{"succeeded", "succeeded", "+", &Paint::green, 0},
                                  ResultForm{"timed-out", "timed out", "T", &Paint::red, 3},
                                  ResultForm{"cancelled", "cancelled", "C", &Paint::yellow, 4},
                                  ResultForm{"skipped", "skipped", "S", &Paint::yellow, 4}};

const ResultForm& form_of(const Json& run) {
  const auto* const found = std::ranges::find(result_forms, text(run, "Result"), &ResultForm::name);
  return found != result_forms.end() ? *found : result_forms.front();
}

std::string with_cause(const std::string& words, const Json& run) {
  return text(run, "Cause").empty() ? words : words + ": " + text(run, "Cause");
}

std::string result_text(const Json& run) {
  const std::int64_t count = number(run, "Count");
  return std::string(form_of(run).words) + (count > 1 ? fmt::format(" {} times", count) : "");
}

std::string logs_text(const Json& run, const Style& style) {
  return truth(run, "Collected") && !text(run, "AllocID").empty() ? "collected" : style.id(text(run, "AllocID"));
}

std::string last_run_text(const Json& run, const Style& style) {
  if (!run.is_object()) return "";
  const std::string logs = logs_text(run, style);
  return with_cause(style.when(number(run, "EndTime")) + (logs.empty() ? "" : " (allocation " + logs + ")"), run);
}

}  // namespace

std::string format_runs(const Json& runs, const Style& style) {
  constexpr std::size_t usual_rows = 5;
  if (const Json& own = at(runs, "Run"); own.is_object())
    return "\n" + style.paint.bold("Result") + "\n" + format_table({{with_cause(result_text(own), own)}});
  if (items(runs, "Runs").empty()) return "";
  std::string strip;
  std::vector<Row> rows{{"Launched", "Ended", "Result", "Allocation", "Cause"}};
  for (const Json& run : items(runs, "Runs")) {
    strip.insert(0, (style.paint.*form_of(run).colour)(form_of(run).mark));
    if (style.verbose || rows.size() <= usual_rows)
      rows.push_back({style.when(number(run, "LaunchTime")), style.when(number(run, "EndTime")), result_text(run),
                      logs_text(run, style), text(run, "Cause")});
  }
  const std::vector<Row> summary{{"Last Success", last_run_text(at(runs, "LastSuccess"), style)},
                                 {"Last Failure", last_run_text(at(runs, "LastFailure"), style)},
                                 {"Results", strip + " (newest last)"}};
  return "\n" + style.paint.bold("Recent Runs") + "\n" + format_pairs(summary, 2) + "\n\n" + format_table(rows);
}

std::string format_author(const Json& author, const Style& style) {
  if (!author.is_object()) return "cluster";
  const std::string accessor = text(author, "AccessorID");
  if (accessor.empty()) return text(author, "Name");
  const std::string subject = has(author, "Subject") ? text(author, "Subject") + " via " : "";
  return trimmed(fmt::format("{}{} (token {})", subject, text(author, "Name"), style.id(accessor)));
}

int report_run(Call& call, const std::string& job_id, const Json& run) {
  const std::string_view words = text(run, "Result") == "skipped" ? "was skipped, and did not run" : form_of(run).words;
  call.output(with_cause(fmt::format("Job {} {}", quoted(job_id), words), run));
  return form_of(run).exit_code;
}

int wait_for_run(Call& call, const std::string& job_id, std::int64_t job_modify_index) {
  constexpr int max_failures = 60;  // in a row: a run may outlast an election or a restart of the agent
  const std::string path = "/v1/job/" + url_escaped(job_id);
  for (int failures = 0;; call.io().sleep(nanos_per_second)) {
    const auto runs = call.api().get(path + "/runs");
    // They are read second, so that a version that is still the current one was so when the result was read.
    const auto versions = runs && job_modify_index > 0 ? call.api().get(path + "/versions") : runs;
    if (!versions) {
      if (versions.error().status != 403 && versions.error().status != 404 && ++failures < max_failures) continue;
      return call.fail("Error querying the job's result: " + versions.error().text);
    }
    failures = 0;
    if (!has(*runs, "Runs")) return call.fail("Error querying the job's result: the response has no runs");
    if (const Json& current = current_version(*versions); replaces(*versions, current, job_modify_index)) {
      const std::string cause =
          fmt::format("version {} has replaced the submitted version", number(current, "Version"));
      return report_run(call, job_id, boost::json::object{{"Result", "cancelled"}, {"Cause", cause}});
    }
    if (const Json& run = at(*runs, "Run"); run.is_object()) return report_run(call, job_id, run);
  }
}

}  // namespace agent::cli
