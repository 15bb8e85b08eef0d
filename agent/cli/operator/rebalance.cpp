// Implements the `nomad operator rebalance` command.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {
namespace {

constexpr std::string_view rebalance_path = "/v1/operator/rebalance";
constexpr std::int64_t rebalance_poll_ns = 1'000'000'000;
constexpr int max_failed_rebalance_polls = 30;  // long enough for an election

std::string status_with_description(const Json& value) {
  const std::string description = text(value, "StatusDescription");
  return text(value, "Status") + (description.empty() ? "" : ": " + description);
}

std::string format_moves(const Json& value, bool with_status) {
  std::vector<Row> rows{{"Alloc ID", "Namespace", "Name", "From", "To", with_status ? "Status" : "Improves"}};
  for (const Json& move : items(value, "Moves"))
    rows.push_back({limit(text(move, "AllocID"), short_id_length), text(move, "Namespace"), text(move, "AllocName"),
                    text(move, "FromNodeName"), text(move, "ToNodeName"),
                    with_status ? status_with_description(move) : text(move, "Improves")});
  return format_table(rows);
}

std::string format_rebalance_plan(const Json& plan, Paint paint) {
  std::string out =
      items(plan, "Moves").empty() ? "No allocations to move" : paint.bold("Moves") + "\n" + format_moves(plan, false);
  std::vector<Row> stays{{"Namespace", "Job ID", "Task Group", "Reason"}};
  for (const Json& stay : items(plan, "Stays"))
    stays.push_back({text(stay, "Namespace"), text(stay, "JobID"), text(stay, "TaskGroup"), text(stay, "Reason")});
  if (stays.size() > 1) out += fmt::format("\n\n{}\n{}", paint.bold("Not Moved"), format_table(stays));
  if (truth(plan, "Partial"))
    out += "\n\nPlanning reached its limit. Rebalance again after these moves, or name fewer jobs.";
  return out;
}

std::string rebalance_summary(const Json& rebalance) {
  return fmt::format("Rebalance {} is {}", quoted(limit(text(rebalance, "ID"), short_id_length)),
                     status_with_description(rebalance));
}

/// `shown` has the last status that was printed for each move.
void print_changed_moves(Call& call, std::span<const Json> moves, std::vector<std::string>& shown) {
  shown.resize(moves.size(), "pending");
  for (std::size_t i = 0; i < moves.size(); ++i)
    if (const std::string status = status_with_description(moves[i]); std::exchange(shown[i], status) != status)
      call.output(fmt::format("{}: {} from {} to {}: {}", format_time(call.io().now()), text(moves[i], "AllocName"),
                              text(moves[i], "FromNodeName"), text(moves[i], "ToNodeName"), status));
}

int monitor_rebalance(Call& call, const std::string& id) {
  std::vector<std::string> shown;
  for (int failures = 0;; call.io().sleep(rebalance_poll_ns)) {
    const auto latest = call.api().get(rebalance_path);
    if (!latest) {
      const bool may_pass = latest.error().status == 0 || latest.error().status >= 500;
      if (may_pass && ++failures < max_failed_rebalance_polls) continue;
      return call.fail("Error monitoring the rebalance: " + latest.error().text);
    }
    failures = 0;
    if (text(*latest, "ID") != id) return call.fail("The rebalance has ended, and another one has been started");
    const auto moves = items(*latest, "Moves");
    if (!call.wants_format()) print_changed_moves(call, moves, shown);
    if (text(*latest, "Status") == "running") continue;
    if (const int code = call.print(*latest, rebalance_summary(*latest)); code != 0) return code;
    return std::ranges::all_of(moves, [](const Json& move) { return text(move, "Status") == "complete"; }) ? 0 : 2;
  }
}

int show_rebalance(Call& call) {
  const auto latest = call.api().get(rebalance_path);
  if (!latest) return call.fail("Error querying the rebalance: " + latest.error().text);
  return call.print(*latest, fmt::format("{}\n\n{}", rebalance_summary(*latest), format_moves(*latest, true)));
}

int cancel_rebalance(Call& call) {
  const auto answer = call.api().remove(rebalance_path);
  return answer ? show_rebalance(call) : call.fail("Error cancelling the rebalance: " + answer.error().text);
}

int show_rebalance_plan(Call& call, const Json& request) {
  const auto plan = call.api().put(fmt::format("{}/plan", rebalance_path), {}, &request);
  if (!plan) return call.fail("Error planning the rebalance: " + plan.error().text);
  std::string shown = format_rebalance_plan(*plan, call.paint());
  if (!items(*plan, "Moves").empty())
    shown += fmt::format("\n\nTo make exactly these moves, run the command again with -apply -check-plan={}",
                         text(*plan, "PlanID"));
  return call.print(*plan, shown);
}

int start_rebalance(Call& call, const Json& request, bool detach) {
  const auto plan = call.api().put(rebalance_path, {}, &request);
  if (!plan) return call.fail("Error starting the rebalance: " + plan.error().text);
  const std::string id = text(*plan, "RebalanceID");
  std::string shown = format_rebalance_plan(*plan, call.paint());
  if (!id.empty()) shown += fmt::format("\n\nRebalance {} has started", quoted(limit(id, short_id_length)));
  if (id.empty() || detach) return call.print(*plan, shown);
  if (!call.wants_format()) call.output(shown);
  return monitor_rebalance(call, id);
}

}  // namespace

int operator_rebalance(Call& call) {
  bool apply = false, detach = false, status = false, cancel = false;
  std::string plan_id;
  call.flags.add("apply", apply, "Make the moves, and monitor them.");
  call.flags.add("check-plan", plan_id, "With -apply, move nothing unless the moves are those of this plan.", "id");
  call.flags.add("detach", detach, "With -apply, return once the rebalance has started.");
  call.flags.add("status", status, "Show the progress of the latest rebalance.");
  call.flags.add("cancel", cancel, "Cancel the running rebalance. Allocations that have not been stopped yet stay.");
  call.formats();
  if (!call.parse()) return call.exit();
  if ((apply && (status || cancel)) || (status && cancel))
    return call.usage("-apply, -status and -cancel are mutually exclusive");
  if (!apply && (detach || !plan_id.empty())) return call.usage("-check-plan and -detach require -apply");
  if ((status || cancel) && !call.args.empty()) return call.usage("-status and -cancel take no arguments");
  if (status) return show_rebalance(call);
  if (cancel) return cancel_rebalance(call);
  boost::json::object request{{"PlanID", plan_id}};
  if (!call.args.empty()) request["Jobs"] = boost::json::array(call.args.begin(), call.args.end());
  return apply ? start_rebalance(call, request, detach) : show_rebalance_plan(call, request);
}

}  // namespace agent::cli
