// Implements the `nomad operator history` command.
#include "agent/cli/call.hpp"
#include "agent/cli/jobs/runs.hpp"

namespace agent::cli {
namespace {

std::string format_changes(const Json& entries, const Style& style) {
  std::vector<Row> rows{{"Time", "Object", "Author", "Change"}};
  for (const Json& entry : items(entries)) {
    const std::string object = has(entry, "JobID") ? "job " + text(entry, "Namespace") + "/" + text(entry, "JobID")
                                                   : "node " + text(entry, "NodeName");
    rows.push_back(
        {format_time(number(entry, "Time")), object, format_author(at(entry, "Author"), style), text(entry, "Text")});
  }
  return rows.size() > 1 ? format_table(rows) : "No changes";
}

}  // namespace

int operator_history(Call& call) {
  bool verbose = false, start = false;
  std::string job, node;
  std::int64_t limit = 50;
  call.flags.add("job", job, "Show only the job with exactly this ID. It may have been purged.", "id");
  call.flags.add("node", node, "Show only the nodes with this name or ID prefix.", "node");
  call.flags.add("limit", limit, "Maximum number of changes to show. Default 50.");
  call.flags.add("start", start, "Start the history in an upgraded cluster. Servers cannot be downgraded afterwards.");
  call.flags.add("verbose", verbose, "Show full accessor IDs.");
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  if (start) {
    if (const auto done = call.api().put("/v1/history/start"); !done)
      return call.fail("Error starting the history: " + done.error().text);
    call.output("Changes and the results of runs are being recorded");
    return 0;
  }
  Query query{{"job", job}, {"node", node}, {"limit", std::to_string(limit)}};
  if (call.asked_namespace().empty()) query["namespace"] = "*";
  const auto history = call.api().get("/v1/history", query);
  if (!history)
    return call.fail("Error querying the history: " +
                     (history.error().status == 404 ? "the servers do not have this feature" : history.error().text));
  if (!truth(*history, "Enabled"))
    call.warn("This cluster records no history yet, so that it can still be downgraded. See the -start option.");
  return call.print(at(*history, "Entries"), format_changes(at(*history, "Entries"), call.style(verbose)));
}

}  // namespace agent::cli
