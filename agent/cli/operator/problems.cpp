// Implements the `nomad operator problems` command.
#include <algorithm>

#include "agent/cli/call.hpp"
#include "agent/cli/jobs/live_problems.hpp"
#include "agent/cli/jobs/problem_format.hpp"
#include "agent/cli/operator/hidden.hpp"

namespace agent::cli {

int operator_problems(Call& call) {
  bool verbose = false;
  call.flags.add("verbose", verbose, "Show full IDs, exact times, and all affected jobs and nodes.");
  call.formats();
  call.takes_ui_flag();
  if (!call.parse_flags_only()) return call.exit();
  Query query{{"all", "true"}};
  if (call.asked_namespace().empty()) query["namespace"] = "*";
  const auto overview = call.api().get("/v1/overview", query);
  if (!overview && overview.error().status != 404)
    return call.fail("Error querying problems: " + overview.error().text);
  if (!overview || !at(*overview, "RootCauses").is_array())
    return call.fail("Error querying problems: the servers do not have this feature");
  if (const std::string closed = closed_namespace(call, *overview); !closed.empty())
    return call.fail("Error querying problems: " + closed);
  warn_of_hidden(call, *overview);
  call.set_ui_page({"View the problems with log lines", "/"});
  const Json& causes = at(*overview, "RootCauses");
  std::string shown = nothing_found("No problems", *overview);
  if (!call.wants_format() && !items(causes).empty())
    shown = format_root_causes(with_evidence(call, causes), call.style(verbose));
  if (const int code = call.print(causes, shown); code != 0) return code;
  const auto is_critical = [](const Json& cause) { return text(cause, "Severity") == "critical"; };
  return std::ranges::any_of(items(causes), is_critical) ? 2 : 0;
}

}  // namespace agent::cli
