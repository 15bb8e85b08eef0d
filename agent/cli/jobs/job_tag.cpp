// The `job tag apply` and `job tag unset` commands.
#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/lookup.hpp"

namespace agent::cli {
namespace {

/// Validates the arguments of a tag command and returns the job ID, or the exit code on error.
std::expected<std::string, int> job_to_tag(Call& call, const std::string& name) {
  if (call.args.size() != 1) return std::unexpected(call.usage("This command takes one argument: <job>"));
  if (name.empty()) return std::unexpected(call.usage("A version tag name is required"));
  return find_job(call, trimmed(call.args[0]));
}

std::string path_of(const std::string& job, const std::string& name) {
  return fmt::format("/v1/job/{}/versions/{}/tag", url_escaped(job), url_escaped(name));
}

}  // namespace

int job_tag_apply(Call& call) {
  std::string name, description, version;
  call.flags.add("name", name, "Name of the tag. Must be unique within the job.");
  call.flags.add("description", description, "Description of the tag, shown in the job history.");
  call.flags.add("version", version, "Version to tag. Defaults to the latest.");
  if (!call.parse()) return call.exit();
  const auto job = job_to_tag(call, name);
  if (!job) return job.error();
  if (version.empty()) {
    const auto newest = call.api().get("/v1/job/" + url_escaped(*job));
    if (!newest) return call.fail("Error retrieving job versions: " + newest.error().text);
    version = std::to_string(number(*newest, "Version"));
  }
  const auto parsed = parse_json(version);
  if (!parsed || !std::ranges::all_of(version, [](char c) { return c >= '0' && c <= '9'; }))
    return call.fail(fmt::format("Error parsing version: {} is not a whole number", quoted(version)));
  const Json body = boost::json::object{{"Version", *parsed}, {"Description", description}};
  const auto answer = call.api().put(path_of(*job, name), {}, &body);
  if (!answer) return call.fail("Error tagging job version: " + answer.error().text);
  call.output(fmt::format("Job version {} tagged with name \"{}\"", version, name));
  return 0;
}

int job_tag_unset(Call& call) {
  std::string name;
  call.flags.add("name", name, "Name of the tag to remove.");
  if (!call.parse()) return call.exit();
  const auto job = job_to_tag(call, name);
  if (!job) return job.error();
  const auto answer = call.api().remove(path_of(*job, name));
  if (!answer) return call.fail("Error tagging job version: " + answer.error().text);
  call.output(fmt::format("Tag \"{}\" removed from job \"{}\"", name, *job));
  return 0;
}

}  // namespace agent::cli
