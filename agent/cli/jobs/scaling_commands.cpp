// Implements `nomad scaling policy list`, `scaling policy info` and `job scaling-events`.
#include "agent/cli/commands.hpp"
#include "agent/cli/jobs/scaling_format.hpp"
#include "agent/cli/lookup.hpp"

namespace agent::cli {

int scaling_policy_list(Call& call) {
  bool verbose = false;
  std::string job, type;
  call.flags.add("job", job, "List the policies of this job only.");
  call.flags.add("type", type, "List the policies of this type only.");
  call.flags.add("verbose", verbose, "Show full IDs.");
  call.formats();
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  Query query;
  if (!job.empty()) query["job"] = job;
  if (!type.empty()) query["type"] = type;
  auto list = call.api().get("/v1/scaling/policies", query);
  if (!list) return call.fail("Error listing scaling policies: " + list.error().text);
  if (call.wants_format()) return call.print_formatted(*list);
  call.output(format_scaling_policies(*list, call.style(verbose)));
  return 0;
}

int scaling_policy_info(Call& call) {
  bool verbose = false;
  call.flags.add("verbose", verbose, "Show full IDs.");
  call.formats();
  if (!call.parse()) return call.exit();
  if (call.args.empty() && call.wants_format()) {
    auto list = call.api().get("/v1/scaling/policies");
    return list ? call.print_formatted(*list) : call.fail("Error listing scaling policies: " + list.error().text);
  }
  if (call.args.size() != 1) return call.usage("This command takes one argument: <policy id>");
  const auto id = find_scaling_policy(call, call.args[0], verbose);
  if (!id) return id.error();
  auto policy = call.api().get("/v1/scaling/policy/" + url_escaped(*id));
  if (!policy) return call.fail("Error querying scaling policy: " + policy.error().text);
  if (call.wants_format()) return call.print_formatted(*policy);
  call.output(format_scaling_policy(*policy, call.style(verbose)));
  return 0;
}

int job_scaling_events(Call& call) {
  bool verbose = false;
  call.flags.add("verbose", verbose, "Also show errors, messages and evaluation IDs.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <job>");
  const auto job = find_job(call, trimmed(call.args[0]));
  if (!job) return job.error();
  auto scale = call.api().get("/v1/job/" + url_escaped(*job) + "/scale");
  if (!scale) return call.fail("Error listing scaling events: " + scale.error().text);
  call.output(format_scaling_events(*scale, verbose));
  return 0;
}

}  // namespace agent::cli
