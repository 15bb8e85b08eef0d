// Implements the `nomad acl policy` commands.
#include <utility>

#include <fmt/format.h>

#include "agent/cli/acl/acl_format.hpp"
#include "agent/cli/commands.hpp"
#include "agent/cli/files.hpp"

namespace agent::cli {
namespace {

std::string acl_policy_path(const std::string& name) { return "/v1/acl/policy/" + url_escaped(name); }

std::string format_own_policies(const Json& policies) {
  std::vector<Row> rows{{"Name", "Job ID", "Group Name", "Task Name"}};
  for (const Json& policy : items(policies)) {
    const Json& workload = at(policy, "JobACL");
    const auto part = [&](std::string_view key) {
      const std::string name = text(workload, key);
      return !workload.is_object() ? "<unavailable>" : name.empty() ? "<not specified>" : name;
    };
    rows.push_back({text(policy, "Name"), part("JobID"), part("Group"), part("Task")});
  }
  return format_table(rows);
}

}  // namespace

int acl_policy_apply(Call& call) {
  std::string description;
  std::string job;
  std::string group;
  std::string task;
  call.flags.add("description", description, "Description of the policy.", "text");
  call.flags.add("job", job, "Attach the policy to this job, in the namespace given by -namespace.", "id");
  call.flags.add("group", group, "Attach the policy only to this group of the job.", "name");
  call.flags.add("task", task, "Attach the policy only to this task of the group.", "name");
  // Ignore NOMAD_NAMESPACE here: only an explicit -namespace attaches the policy to workloads.
  std::string& name_space = call.api().options().name_space;
  const std::string usual = std::exchange(name_space, "");
  if (!call.parse()) return call.exit();
  const std::string attached = name_space;
  if (name_space.empty()) name_space = usual;
  if (call.args.size() != 2) return call.usage("This command takes two arguments: <name> and <path>");
  auto rules = read_text_input(call.io(), call.args[1]);
  if (!rules) return call.fail("Failed to read file: " + rules.error());
  if (!job.empty() && attached.empty()) return call.fail("-namespace is required if -job is set");
  if (!group.empty() && job.empty()) return call.fail("-job is required if -group is set");
  if (!task.empty() && group.empty()) return call.fail("-group is required if -task is set");

  const std::string& name = call.args[0];
  Json policy = {{"Name", name}, {"Description", description}, {"Rules", *rules}, {"JobACL", nullptr}};
  if (!attached.empty())
    policy.as_object()["JobACL"] = {{"Namespace", attached}, {"JobID", job}, {"Group", group}, {"Task", task}};
  const auto done = call.api().put(acl_policy_path(name), {}, &policy);
  if (!done) return call.fail("Error writing ACL policy: " + done.error().text);
  call.output(fmt::format("Successfully wrote {} ACL policy!", quoted(name)));
  return 0;
}

int acl_policy_delete(Call& call) {
  if (!call.parse_one("<name>")) return call.exit();
  const auto done = call.api().remove(acl_policy_path(call.args[0]));
  if (!done) return call.fail("Error deleting ACL policy: " + done.error().text);
  call.output(fmt::format("Successfully deleted {} policy!", call.args[0]));
  return 0;
}

int acl_policy_info(Call& call) {
  if (!call.parse_one("<name>")) return call.exit();
  const auto policy = call.api().get(acl_policy_path(call.args[0]));
  if (!policy) return call.fail("Error fetching info on ACL policy: " + policy.error().text);
  call.output(format_acl_policy(*policy, call.paint()));
  return 0;
}

int acl_policy_list(Call& call) {
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const auto policies = call.api().get("/v1/acl/policies");
  if (!policies) return call.fail("Error listing ACL policies: " + policies.error().text);
  return call.print(without_hash(*policies), format_acl_policies(*policies));
}

int acl_policy_self(Call& call) {
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const auto token = call.api().get("/v1/acl/token/self");
  const bool is_workload = call.api().options().token.contains('.');
  if (!token && !is_workload) return call.fail("Error fetching token: " + token.error().text);
  if (token && text(*token, "Type") == "management") {
    call.output("This is a management token. No individual policies are assigned.");
    return 0;
  }
  const auto policies = call.api().get("/v1/acl/policy/self");
  if (!policies) return call.fail("Error fetching WI policies: " + policies.error().text);
  if (items(*policies).empty()) {
    call.output("No policies found.");
    return 0;
  }
  return call.print(without_hash(*policies), format_own_policies(*policies));
}

}  // namespace agent::cli
