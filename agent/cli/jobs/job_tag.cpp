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
  call.flags.add("version", version, "Version to tag. Defaults to the latest, which may be waiting.");
  if (!call.parse()) return call.exit();
  const auto job = job_to_tag(call, name);
  if (!job) return job.error();
  bool waits = false;
  if (version.empty()) {
    // The gate is read first: if it opens in between, the update is still the one that is tagged.
    const Json gate = call.api().get("/v1/job/" + url_escaped(*job) + "/gate").value_or(Json());
    const auto current = call.api().get("/v1/job/" + url_escaped(*job));
    if (!current) return call.fail("Error retrieving job versions: " + current.error().text);
    waits = text(gate, "Stage") == "dependency" && at(gate, "Version").is_number();
    version = std::to_string(number(waits ? gate : *current, "Version"));
    if (!waits && truth(gate, "IsUpdate"))
      call.warn(fmt::format("{}. The tag names the current version instead.", text(gate, "Description")));
  }
  const auto parsed = parse_json(version);
  if (!parsed || !std::ranges::all_of(version, [](char c) { return c >= '0' && c <= '9'; }))
    return call.fail(fmt::format("Error parsing version: {} is not a whole number", quoted(version)));
  const Json body = boost::json::object{{"Version", *parsed}, {"Description", description}};
  const auto answer = call.api().put(path_of(*job, name), {}, &body);
  if (!answer) return call.fail("Error tagging job version: " + answer.error().text);
  call.output(fmt::format("Job version {} tagged with name \"{}\"", version, name));
  if (waits) call.output(fmt::format("Version {} waits for its dependencies, and has not started.", version));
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
