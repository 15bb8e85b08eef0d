// Implements the `nomad job hold` and `nomad job release` commands.
#include <charconv>

#include <fmt/format.h>

#include "agent/cli/lookup.hpp"
#include "core/describe/text.hpp"

namespace agent::cli {
namespace {

/// Parses a launch time in RFC 3339 format or in Unix seconds. Unix seconds are accepted so that users can copy the
/// time from the end of a periodic child job's ID.
std::optional<core::WallTime> launch_time_in(std::string_view typed) {
  std::uint32_t seconds = 0;
  const auto [end, error] = std::from_chars(typed.data(), typed.data() + typed.size(), seconds);
  if (error == std::errc{} && end == typed.data() + typed.size())
    return core::WallTime{std::int64_t{seconds} * 1'000'000'000};
  return core::describe::parse_wall_time(typed);
}

int release_job(Call& call, const std::string& id, const Query& query) {
  const auto answer = call.api().put("/v1/job/" + url_escaped(id) + "/release", query);
  if (!answer) return call.fail(fmt::format("Error releasing job {}: {}", quoted(id), answer.error().text));
  call.output(fmt::format("Job {} is released", quoted(id)));
  return 0;
}

int release_all_jobs(Call& call, const Query& query) {
  const auto jobs = call.api().get("/v1/jobs");
  if (!jobs) return call.fail("Error querying jobs: " + jobs.error().text);
  bool any = false;
  for (const Json& job : items(*jobs)) {
    if (!truth(at(job, {"JobSummary", "Held"}))) continue;
    any = true;
    call.api().options().name_space = text(job, "Namespace");
    if (const int code = release_job(call, text(job, "ID"), query); code != 0) return code;
  }
  if (!any) call.output("No job is held");
  return 0;
}

}  // namespace

int job_hold(Call& call) {
  if (!call.parse_one("<job>")) return call.exit();
  const auto id = find_job(call, trimmed(call.args[0]));
  if (!id) return id.error();
  const auto answer = call.api().put("/v1/job/" + url_escaped(*id) + "/hold");
  if (!answer) return call.fail(fmt::format("Error holding job {}: {}", quoted(*id), answer.error().text));
  call.output(fmt::format("Job {} is held", quoted(*id)));
  return 0;
}

int job_release(Call& call) {
  bool all = false;
  std::string since;
  call.flags.add("all", all, "Release all held jobs of the namespace.");
  call.flags.add("since", since,
                 "Time of the job's last launch in the old cluster, in RFC 3339 or Unix seconds. If a launch was due "
                 "after that, the job is launched immediately. By default, missed launches are skipped.",
                 "time");
  if (!call.parse()) return call.exit();
  if (call.args.size() != (all ? 0U : 1U))
    return call.usage("This command takes either one argument, <job>, or the -all flag");
  Query query;
  if (!since.empty()) {
    const auto time = launch_time_in(since);
    if (!time)
      return call.usage(fmt::format("Invalid -since value {}: expected RFC 3339 or Unix seconds", quoted(since)));
    query["since"] = core::describe::wall_time_text(*time);
  }
  if (all) return release_all_jobs(call, query);
  const auto id = find_job(call, trimmed(call.args[0]));
  return id ? release_job(call, *id, query) : id.error();
}

}  // namespace agent::cli
