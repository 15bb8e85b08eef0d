#include "agent/cli/jobs/problem_format.hpp"

#include <algorithm>
#include <span>
#include <vector>

#include <fmt/format.h>

namespace agent::cli {
namespace {

constexpr std::size_t max_affected_named = 8;

// Causes quote drivers and tasks, whose words must not control the terminal or begin a line.
std::string problem_line(std::string words) {
  std::ranges::replace_if(words, [](unsigned char c) { return c < ' ' || c == '\x7f'; }, ' ');
  return words.empty() ? "" : fmt::format("\n  {}", words);
}

std::string problem_heading(const Json& problem, const std::string& rest, const Style& style) {
  const std::string severity =
      text(problem, "Severity") == "critical" ? style.paint.red("[critical]") : style.paint.yellow("[warning]");
  return fmt::format("{} {}{}", severity, text(problem, "Title"), rest);
}

std::string affected_count(std::int64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

/// Formats what follows a cause's sentence. `problems` are those of one job with that cause.
std::string problem_details(std::span<const Json> problems, const Style& style) {
  std::string out;
  for (const Json& consequence : problems.subspan(1))
    out += problem_line(fmt::format("{}: {}", text(consequence, "Title"), text(consequence, "Cause")));
  const Json& first = problems.front();
  for (const Json& line : items(first, "Evidence")) out += problem_line("| " + text(line));
  if (text(first, "AllocID").empty()) return out;
  const std::string task = text(first, "Task");
  return out + problem_line(fmt::format("See allocation {}{} on node {}.", style.id(text(first, "AllocID")),
                                        task.empty() ? "" : ", task " + quoted(task), quoted(text(first, "NodeName"))));
}

std::string affected_list(std::string_view label, std::vector<std::string> names, const Style& style) {
  if (!style.verbose && names.size() > max_affected_named) {
    const std::size_t more = names.size() - max_affected_named;
    names.resize(max_affected_named);
    names.push_back(fmt::format("and {} more (see -verbose)", more));
  }
  return names.empty() ? "" : problem_line(fmt::format("{}: {}", label, join(names, ", ")));
}

std::string format_root_cause(const Json& cause, const Style& style) {
  const std::int64_t job_count = number(cause, "JobCount");
  std::string rest = number(cause, "Time") > 0 ? fmt::format(" ({})", style.when(number(cause, "Time"))) : "";
  if (job_count > 0) rest += "; " + affected_count(job_count, "job");
  if (const std::int64_t allocs = number(cause, "AllocCount"); allocs > 0)
    rest += ", " + affected_count(allocs, "allocation");
  std::string out = problem_heading(cause, rest, style) + problem_line(text(cause, "Cause"));
  if (job_count == 1 && number(cause, "NodeCount") == 0 && !items(cause, "Problems").empty())
    out += problem_details(items(cause, "Problems"), style);
  out += problem_line(text(cause, "Advice"));
  std::vector<std::string> jobs;
  for (const Json& job : items(cause, "Jobs"))
    jobs.push_back(fmt::format("{}@{} ({})", text(job, "ID"), text(job, "Namespace"), text(job, "Label")));
  std::vector<std::string> nodes;
  for (const Json& node : items(cause, "Nodes")) nodes.push_back(text(node, "Name"));
  return out + affected_list("Jobs", std::move(jobs), style) + affected_list("Nodes", std::move(nodes), style);
}

}  // namespace

std::string format_job_problems(const Json& health, const Style& style) {
  std::vector<std::vector<Json>> causes;
  for (const Json& problem : items(health, "Problems")) {
    const auto same = std::ranges::find_if(causes, [&](const std::vector<Json>& cause) {
      return has(problem, "CauseID") && text(cause.front(), "CauseID") == text(problem, "CauseID");
    });
    (same != causes.end() ? *same : causes.emplace_back()).push_back(problem);
  }
  std::string out;
  for (const std::vector<Json>& cause : causes) {
    const Json& first = cause.front();
    std::string rest = fmt::format(" ({})", style.when(number(first, "Time")));
    if (const std::int64_t runs = number(first, "Runs"); runs > 0)
      rest += "; " + affected_count(runs, "run");
    else if (!text(first, "Group").empty())
      rest += "; " + affected_count(number(first, "Count"), "allocation");
    out += "\n" + problem_heading(first, rest, style) + problem_line(text(first, "Cause")) +
           problem_details(cause, style) + problem_line(text(first, "Advice"));
  }
  if (!out.empty()) out.insert(0, "\n" + style.paint.bold("Problems"));
  if (!items(health, "Waits").empty()) out += (out.empty() ? "\n" : "\n\n") + style.paint.bold("Waiting");
  for (const Json& wait : items(health, "Waits"))
    out += problem_line(fmt::format("Group \"{}\": {}", text(wait, "Group"), text(wait, "Reason")));
  return out;
}

std::string format_root_causes(const Json& causes, const Style& style) {
  std::vector<std::string> blocks;
  for (const Json& cause : items(causes)) blocks.push_back(format_root_cause(cause, style));
  return join(blocks, "\n\n");
}

}  // namespace agent::cli
