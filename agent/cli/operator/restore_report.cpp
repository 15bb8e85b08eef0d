#include "agent/cli/operator/restore_report.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace agent::cli {
namespace {

constexpr std::size_t max_unfinished_shown = 100;

std::string job_lines(std::span<const Json> jobs) {
  std::string out;
  for (const Json& job : jobs) {
    const std::string namespace_ = text(job, "Namespace");
    out += fmt::format("\n  * {}{}", text(job, "ID"), namespace_ == "default" ? "" : " (namespace " + namespace_ + ")");
  }
  return out;
}

}  // namespace

void print_restore_report(Call& call, const Json& report) {
  if (const auto skipped = items(report, "SkippedLaunches"); !skipped.empty())
    call.warn(
        "\nThese periodic jobs had a launch due after this state was saved. It may have run, so it is skipped.\n"
        "If it has not, run \"nomad job periodic force JOB\"." +
        job_lines(skipped));
  const auto unfinished = items(report, "UnfinishedJobs");
  if (unfinished.empty()) return;
  const std::size_t shown = std::min(unfinished.size(), max_unfinished_shown);
  call.warn(
      "\nThese batch jobs were waiting or running when this state was saved. If one has finished since, it may run\n"
      "again. To end it, run \"nomad job stop JOB\"." +
      job_lines(unfinished.first(shown)) +
      (shown < unfinished.size() ? fmt::format("\n  * and {} more", unfinished.size() - shown) : ""));
}

}  // namespace agent::cli
