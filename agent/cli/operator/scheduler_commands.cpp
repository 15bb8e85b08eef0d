// Implements the `nomad operator scheduler get-config` and `set-config` commands.
#include <optional>
#include <string>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/output/columns.hpp"

namespace agent::cli {
namespace {

constexpr const char* scheduler_path = "/v1/operator/scheduler/configuration";

std::string format_scheduler_config(const Json& config) {
  const auto flag = [](const Json& object, const char* name) { return truth(object, name) ? "true" : "false"; };
  const Json& preemption = at(config, "PreemptionConfig");
  return format_pairs(
      {{"Scheduler Algorithm", text(config, "SchedulerAlgorithm")},
       {"Memory Oversubscription", flag(config, "MemoryOversubscriptionEnabled")},
       {"Reject Job Registration", flag(config, "RejectJobRegistration")},
       {"Pause Eval Broker", flag(config, "PauseEvalBroker")},
       {"Preemption System Scheduler", flag(preemption, "SystemSchedulerEnabled")},
       {"Preemption Service Scheduler", flag(preemption, "ServiceSchedulerEnabled")},
       {"Preemption Batch Scheduler", flag(preemption, "BatchSchedulerEnabled")},
       {"Preemption SysBatch Scheduler", flag(preemption, "SysBatchSchedulerEnabled")},
       {"Node Limit For Feasibility Checks", fmt::to_string(number(config, "NodeLimitForFeasibilityChecks"))},
       {"Modify Index", fmt::to_string(number(config, "ModifyIndex"))}});
}

}  // namespace

int scheduler_get_config(Call& call) {
  call.formats();
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  const auto answer = call.api().get(scheduler_path);
  if (!answer) return call.fail("Error querying scheduler configuration: " + answer.error().text);
  if (call.wants_format()) return call.print_formatted(*answer);
  call.output(format_scheduler_config(at(*answer, "SchedulerConfig")));
  return 0;
}

int scheduler_set_config(Call& call) {
  struct Switch {
    const char* flag;
    const char* member;
    const char* help;
    std::optional<bool> said{};
  };
  Switch switches[] = {
      {"memory-oversubscription", "MemoryOversubscriptionEnabled", "Allow tasks to use memory up to their memory_max."},
      {"reject-job-registration", "RejectJobRegistration",
       "Let only management tokens register, dispatch or scale jobs."},
      {"pause-eval-broker", "PauseEvalBroker", "Pause the eval broker, which stops all scheduling."}};
  Switch preemption[] = {
      {"preempt-batch-scheduler", "BatchSchedulerEnabled", "Allow batch jobs to preempt lower-priority allocations."},
      {"preempt-service-scheduler", "ServiceSchedulerEnabled",
       "Allow service jobs to preempt lower-priority allocations."},
      {"preempt-sysbatch-scheduler", "SysBatchSchedulerEnabled",
       "Allow sysbatch jobs to preempt lower-priority allocations."},
      {"preempt-system-scheduler", "SystemSchedulerEnabled",
       "Allow system jobs to preempt lower-priority allocations."}};
  std::optional<std::int64_t> check_index, node_limit;
  std::optional<std::string> algorithm;
  call.flags.add("check-index", check_index, "Update only if the modify index matches this value. 0 skips the check.");
  call.flags.add("scheduler-algorithm", algorithm,
                 "Scheduler algorithm: binpack fills nodes, spread distributes allocations evenly.", "algorithm");
  for (Switch& one : switches) call.flags.add(one.flag, one.said, one.help);
  for (Switch& one : preemption) call.flags.add(one.flag, one.said, one.help);
  call.flags.add(
      "node-limit-for-feasibility-checks", node_limit,
      "Number of nodes to score for a group with affinities or spreads, unless its count is higher. 0 means 100.");
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  auto answer = call.api().get(scheduler_path);
  if (!answer) return call.fail("Error querying for scheduler configuration: " + answer.error().text);
  Json config = at(*answer, "SchedulerConfig");
  if (!config.is_object())
    return call.fail("Error querying for scheduler configuration: the response is not a JSON object");
  const std::int64_t index = number(config, "ModifyIndex");
  if (check_index && *check_index > 0 && *check_index != index)
    return call.fail(fmt::format(
        "Error performing check index set: check-index {} does not match current state value {}", *check_index, index));
  boost::json::object& body = config.get_object();
  if (algorithm) body["SchedulerAlgorithm"] = *algorithm;
  if (node_limit) body["NodeLimitForFeasibilityChecks"] = *node_limit;
  for (const Switch& one : switches)
    if (one.said) body[one.member] = *one.said;
  if (!body["PreemptionConfig"].is_object()) body["PreemptionConfig"] = boost::json::object{};
  for (const Switch& one : preemption)
    if (one.said) body["PreemptionConfig"].get_object()[one.member] = *one.said;
  const auto done = call.api().put(scheduler_path, {{"cas", fmt::to_string(index)}}, &config);
  if (!done) return call.fail("Error setting scheduler configuration: " + done.error().text);
  const bool updated = truth(*done, "Updated");
  call.output(updated ? "Scheduler configuration updated!"
                      : "Scheduler configuration could not be atomically updated, please try again");
  return updated ? 0 : 1;
}

}  // namespace agent::cli
