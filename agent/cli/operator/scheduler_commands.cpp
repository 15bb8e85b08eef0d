// operator scheduler get-config, set-config.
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
      {"memory-oversubscription", "MemoryOversubscriptionEnabled", "Tasks may use their memory_max."},
      {"reject-job-registration", "RejectJobRegistration", "No job is registered, dispatched or scaled."},
      {"pause-eval-broker", "PauseEvalBroker", "Nothing is scheduled: evaluations wait."}};
  Switch preemption[] = {{"preempt-batch-scheduler", "BatchSchedulerEnabled", "Whether batch jobs do."},
                         {"preempt-service-scheduler", "ServiceSchedulerEnabled", "Whether services do."},
                         {"preempt-sysbatch-scheduler", "SysBatchSchedulerEnabled", "Whether sysbatch jobs do."},
                         {"preempt-system-scheduler", "SystemSchedulerEnabled",
                          "Whether system jobs end allocations of less important jobs where there is no room."}};
  std::optional<std::int64_t> check_index, node_limit;
  std::optional<std::string> algorithm;
  call.flags.add("check-index", check_index, "Change it only if its modify index is this.");
  call.flags.add("scheduler-algorithm", algorithm, "binpack: fill clients up; spread: use them alike.", "algorithm");
  for (Switch& one : switches) call.flags.add(one.flag, one.said, one.help);
  for (Switch& one : preemption) call.flags.add(one.flag, one.said, one.help);
  call.flags.add("node-limit-for-feasibility-checks", node_limit,
                 "How many clients are compared for a job with affinities or spreads; 0: 100.");
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  auto answer = call.api().get(scheduler_path);
  if (!answer) return call.fail("Error querying for scheduler configuration: " + answer.error().text);
  Json config = at(*answer, "SchedulerConfig");
  if (!config.is_object()) return call.fail("Error querying for scheduler configuration: no object came");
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
