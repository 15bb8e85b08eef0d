// Implements `nomad alloc checks` and the checks section of `nomad alloc status`.
#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "agent/cli/allocs/alloc_format.hpp"
#include "agent/cli/commands.hpp"
#include "agent/cli/lookup.hpp"
#include "agent/cli/output/columns.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {
namespace {

constexpr std::int64_t ns_a_second = 1'000'000'000;

/// Sorts the checks so that they are grouped by service.
std::vector<const Json*> sorted_checks(const Json& checks) {
  std::vector<const Json*> out;
  if (const auto* by_id = checks.if_object())
    for (const auto& [id, check] : *by_id) out.push_back(&check);
  std::ranges::sort(out, {}, [](const Json* check) {
    return std::tuple(text(*check, "Service"), text(*check, "Task"), text(*check, "Check"), text(*check, "ID"));
  });
  return out;
}

std::string owner_of(const Json& check) {
  const std::string task = text(check, "Task");
  return task.empty() ? "(group)" : task;
}

std::string format_check(const Json& check) {
  std::vector<Row> rows;
  const auto say = [&](std::string key, std::string value) { rows.push_back({std::move(key), "=", std::move(value)}); };
  say("ID", text(check, "ID"));
  say("Name", text(check, "Check"));
  say("Group", text(check, "Group"));
  say("Task", owner_of(check));
  say("Service", text(check, "Service"));
  say("Status", text(check, "Status"));
  if (const std::int64_t code = number(check, "StatusCode"); code > 0) say("StatusCode", std::to_string(code));
  say("Mode", text(check, "Mode"));
  say("Timestamp", format_time(number(check, "Timestamp") * ns_a_second));
  std::string output = text(check, "Output");
  while (output.ends_with('\n')) output.pop_back();
  const auto lines = lines_of(output);
  say("Output", lines.front());
  for (Row& row : rows)
    if (row.back().empty()) row.back() = "<none>";
  for (std::size_t i = 1; i < lines.size(); ++i) rows.push_back({"", "", lines[i]});
  return format_table(rows, Blank::kept);
}

}  // namespace

std::string format_service_checks(const Json& checks, const Style& style) {
  const auto sorted = sorted_checks(checks);
  if (sorted.empty()) return {};
  std::vector<Row> rows{{"Service", "Task", "Name", "Mode", "Status"}};
  for (const Json* check : sorted)
    rows.push_back({text(*check, "Service"), owner_of(*check), text(*check, "Check"), text(*check, "Mode"),
                    text(*check, "Status")});
  return "\n\n" + style.paint.bold("Nomad Service Checks") + "\n" + format_table(rows);
}

int alloc_checks(Call& call) {
  bool verbose = false;
  call.flags.add("verbose", verbose, "Has no effect.");
  call.formats();
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <allocation>");
  const auto id = find_alloc(call, call.args[0]);
  if (!id) return id.error();
  const auto checks = call.api().get("/v1/client/allocation/" + url_escaped(*id) + "/checks");
  if (!checks) return call.fail("Error querying allocation checks: " + checks.error().text);
  if (call.wants_format()) return call.print_formatted(checks->is_null() ? Json(boost::json::object_kind) : *checks);
  const auto sorted = sorted_checks(*checks);
  std::string out = fmt::format("Status of {} Nomad Service Checks\n", sorted.size());
  for (const Json* check : sorted) out += "\n" + format_check(*check) + "\n";
  call.output(out);
  return 0;
}

}  // namespace agent::cli
