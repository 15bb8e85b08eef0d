// `nomad eval delete` clears a backlog of evaluations.
#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "agent/cli/confirm.hpp"
#include "agent/cli/lookup.hpp"

namespace agent::cli {
namespace {

constexpr const char* evaluations_path = "/v1/evaluations";

int tell_deleted(Call& call, std::int64_t count) {
  if (count == 0)
    call.output("No evaluations were deleted");
  else
    call.output(fmt::format("Successfully deleted {} evaluation{}", count, count == 1 ? "" : "s"));
  return 0;
}

int deletion_failed(Call& call, const ApiError& error) {
  return call.fail("Error deleting evaluations: " + error.text);
}

int delete_by_filter(Call& call, const std::string& filter, bool yes) {
  const auto found = call.api().get("/v1/evaluations/count", {{"filter", filter}, {"namespace", "*"}});
  if (!found) return deletion_failed(call, found.error());
  const std::int64_t wanted = number(*found, "Count");
  if (!yes && wanted > 0) {
    const auto code = refused(call, fmt::format("Are you sure you want to delete {} evals? [y/N]", wanted),
                              "Cancelling eval deletion");
    if (code) return *code;
  }
  const Json body = boost::json::object{{"Filter", filter}};
  std::int64_t deleted = 0;
  // Each request deletes only as many evaluations as fit in one Raft log entry.
  while (deleted < wanted) {
    const auto done = call.api().remove(evaluations_path, {}, &body);
    if (!done) return deletion_failed(call, done.error());
    const std::int64_t count = number(*done, "Count");
    if (count == 0) break;
    deleted += count;
  }
  return tell_deleted(call, deleted);
}

}  // namespace

int eval_delete(Call& call) {
  std::string filter;
  bool yes = false;
  call.flags.add("filter", filter, "Delete the evaluations that match, in all namespaces.")
      .add("yes", yes, "Skip the confirmation prompt for -filter.");
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1)
    return call.fail(
        fmt::format("Error validating command args and flags: expected 1 argument, got {}", call.args.size()));
  if (filter.empty() == call.args.empty())
    return call.fail("Error validating command args and flags: evaluation ID or filter flag required");
  const auto config = call.api().get("/v1/operator/scheduler/configuration");
  if (!config) return call.fail("Error querying scheduler configuration: " + config.error().text);
  if (!truth(at(*config, {"SchedulerConfig", "PauseEvalBroker"}))) {
    call.error("Eval broker is not paused");
    call.output(
        "To delete evaluations you must first pause the eval broker by running \"nomad operator scheduler set-config "
        "-pause-eval-broker=true\"\nAfter the deletion is complete, unpause the eval broker by running \"nomad "
        "operator "
        "scheduler set-config -pause-eval-broker=false\"");
    return 1;
  }
  if (call.args.empty()) return delete_by_filter(call, filter, yes);
  const auto id = find_eval(call, call.args[0], false);
  if (!id) return id.error();
  const Json body = boost::json::object{{"EvalIDs", boost::json::array{Json(*id)}}};
  const auto done = call.api().remove(evaluations_path, {}, &body);
  if (!done) return deletion_failed(call, done.error());
  return tell_deleted(call, 1);
}

}  // namespace agent::cli
