// Implements the `nomad operator history` command.
#include "agent/cli/call.hpp"
#include "agent/cli/jobs/runs.hpp"
#include "agent/cli/operator/hidden.hpp"

namespace agent::cli {
namespace {

std::string changed_object(const Json& entry, const Style& style) {
  if (has(entry, "JobID")) return "job " + text(entry, "Namespace") + "/" + text(entry, "JobID");
  if (has(entry, "Path")) return "variable " + text(entry, "Namespace") + "/" + text(entry, "Path");
  if (!has(entry, "Object")) return "node " + text(entry, "NodeName");
  const std::string id = text(entry, "ID");
  const std::string name = text(entry, "Name");
  return text(entry, "Object") + " " +
         (name == id     ? name
          : name.empty() ? style.id(id)
                         : name + " (" + style.id(id) + ")");
}

std::string format_changes(const Json& entries, const Style& style) {
  std::vector<Row> rows{{"Time", "Object", "Author", "Change"}};
  for (const Json& entry : items(entries))
    rows.push_back({format_time(number(entry, "Time")), changed_object(entry, style),
                    format_author(at(entry, "Author"), style), text(entry, "Text")});
  return format_table(rows);
}

/// Returns a warning if the cluster does not record changes of this type, or "".
std::string unrecorded(const Json& history, const std::string& type) {
  if (!truth(history, "Enabled"))
    return "This cluster records no history yet, so that it can still be downgraded. See the -start option.";
  if (truth(history, "EnabledForAllTypes") || type == "job" || type == "node") return "";
  return "This cluster records no dispatches, variables, logins or ACL changes yet. See the -start option, which needs "
         "all servers to be upgraded.";
}

}  // namespace

int operator_history(Call& call) {
  bool verbose = false, start = false;
  std::string job, node, type = "all";
  std::int64_t limit = 50;
  call.flags.add("job", job, "Show only the job with exactly this ID. It may have been purged.", "id");
  call.flags.add("node", node, "Show only the nodes with this name or ID prefix.", "node");
  call.flags.add("type", type, "Show only changes of this type: job, node, dispatch, variable, login or acl.", "type");
  call.flags.add("limit", limit, "Maximum number of changes to show. Default 50.");
  call.flags.add("start", start, "Start the history in an upgraded cluster. Servers cannot be downgraded afterwards.");
  call.flags.add("verbose", verbose, "Show full accessor IDs.");
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  if (start) {
    if (const auto done = call.api().put("/v1/history/start"); !done)
      return call.fail("Error starting the history: " + done.error().text);
    call.output("Changes and the results of runs are being recorded");
    // A token for this request may have no right to read the history.
    if (const auto now = call.api().get("/v1/history", {{"limit", "1"}}); now && !truth(*now, "EnabledForAllTypes"))
      call.warn("To record dispatches, variables, logins and ACL changes, repeat this when all servers are upgraded.");
    return 0;
  }
  Query query{{"job", job}, {"node", node}, {"type", type}, {"limit", std::to_string(limit)}};
  if (call.asked_namespace().empty()) query["namespace"] = "*";
  const auto history = call.api().get("/v1/history", query);
  if (!history)
    return call.fail("Error querying the history: " +
                     (history.error().status == 404 ? "the servers do not have this feature" : history.error().text));
  if (type != "all" && !has(*history, "EnabledForAllTypes"))
    return call.fail("Error querying the history: the servers do not support -type");
  if (const std::string closed = closed_namespace(call, *history); !closed.empty())
    return call.fail("Error querying the history: " + closed);
  if (const std::string warning = unrecorded(*history, node.empty() ? type : "node"); !warning.empty())
    call.warn(warning);
  warn_of_hidden(call, *history);
  const Json& entries = at(*history, "Entries");
  return call.print(entries, items(entries).empty() ? nothing_found("No changes", *history)
                                                    : format_changes(entries, call.style(verbose)));
}

}  // namespace agent::cli
