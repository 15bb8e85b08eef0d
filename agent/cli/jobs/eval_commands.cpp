// eval status, eval list, status.
#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/jobs/eval_format.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/list_flags.hpp"
#include "agent/cli/lookup.hpp"
#include "agent/cli/output/go_data.hpp"
#include "agent/cli/volumes/commands.hpp"

namespace agent::cli {
namespace {

int show(Call& call, const std::string& id, bool verbose) {
  auto eval = call.api().get("/v1/evaluation/" + url_escaped(id));
  if (!eval) return call.fail("Error querying evaluation: " + eval.error().text);
  if (call.wants_format()) return call.print_formatted(with_all_eval_fields(std::move(*eval)));
  const auto placed = call.api().get("/v1/evaluation/" + url_escaped(id) + "/allocations");
  if (!placed) return call.fail("Error querying related allocations: " + placed.error().text);
  call.output(format_eval(*eval, *placed, call.style(verbose)));
  return 0;
}

/// Kind and id of all that begins so.
std::vector<std::pair<std::string, std::string>> matches_of(const Json& answer) {
  std::vector<std::pair<std::string, std::string>> out;
  for (const auto& [kind, ids] : members(answer, "Matches")) {
    for (const auto& id : items(*ids)) out.emplace_back(kind, text(id));
  }
  return out;
}

}  // namespace

int show_eval(Call& call, const std::string& id, bool verbose) {
  const auto found = find_eval(call, id, verbose);
  return found ? show(call, *found, verbose) : found.error();
}

int eval_status(Call& call) {
  bool monitor = false, verbose = false;
  call.flags.add("monitor", monitor, "Monitor the evaluation until it finishes.");
  call.flags.add("verbose", verbose, "Show full IDs and more detail.");
  call.formats();
  call.takes_ui_flag();
  if (!call.parse()) return call.exit();
  if (call.args.empty() && call.wants_format()) {
    auto evals = call.api().get("/v1/evaluations");
    if (!evals) return call.fail("Error querying evaluations: " + evals.error().text);
    return call.print_formatted(with_all_eval_fields(std::move(*evals)));
  }
  if (call.args.size() != 1) return call.usage("This command takes one argument: <evaluation>");
  const auto found = find_eval(call, call.args[0], verbose);
  if (!found) return found.error();
  call.set_ui_page({"View evaluation details", "/evaluations?currentEval=" + *found});
  return monitor ? monitor_evaluation(call, *found, verbose) : show(call, *found, verbose);
}

int eval_list(Call& call) {
  bool verbose = false;
  std::string job, state;
  ListFlags flags;
  call.flags.add("verbose", verbose, "Show full IDs.");
  call.flags.add("job", job, "List only evaluations of this job.");
  call.flags.add("status", state, "List only evaluations with this status.");
  flags.add_to(call);
  call.takes_ui_flag();
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  Query query;
  if (!job.empty()) query["job"] = job;
  if (!state.empty()) query["status"] = state;
  auto evals = call.api().get("/v1/evaluations", flags.query(std::move(query)));
  if (!evals) return call.fail("Error querying evaluations: " + evals.error().text);
  call.set_ui_page({"View evaluations", "/evaluations"});
  *evals = sorted_newest_first(*evals);
  if (call.wants_format()) return call.print_formatted(with_all_eval_fields(std::move(*evals)));
  call.output(items(*evals).empty() ? "No evals found" : format_eval_list(*evals, call.style(verbose)));
  call.print_next_page();
  return 0;
}

int status(Call& call) {
  bool verbose = false;
  call.flags.add("verbose", verbose, "Show full IDs and more detail.");
  call.formats();
  call.takes_ui_flag();
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes either no arguments or one: <id>");
  if (call.args.empty()) return list_jobs(call);
  const auto wanted = trimmed(call.args[0]);
  boost::json::object question;
  question["Prefix"] = wanted;
  question["Context"] = "all";
  const Json body = question;
  auto answer = call.api().put("/v1/search", {}, &body);
  if (!answer)
    return call.fail(fmt::format("Error querying search with id: {}: {}", quoted(wanted), answer.error().text));
  auto matches = matches_of(*answer);
  // There are always some node pools, and who asks rarely means them.
  const auto is_pool = [](const auto& match) { return match.first == "node_pools"; };
  if (!std::ranges::all_of(matches, is_pool)) std::erase_if(matches, is_pool);
  // A whole id wins over others that only begin so.
  for (const auto& match : matches) {
    if (match.second != wanted) continue;
    matches = {std::pair(match)};
    break;
  }
  if (matches.empty()) return call.fail(fmt::format("Unable to resolve ID: {}", quoted(wanted)));
  if (matches.size() > 1) {
    auto words = fmt::format("Multiple matches found for id {}", quoted(wanted));
    std::string kind;
    for (const auto& match : matches) {
      if (match.first != kind) words += fmt::format("\n\n{}:", kind = match.first);
      words += "\n  " + match.second;
    }
    return call.fail(words);
  }
  const auto& [kind, id] = matches[0];
  if (kind == "jobs") return show_job(call, id, verbose);
  if (kind == "evals" || kind == "deployment")
    call.set_ui_page({"View the details", (kind == "evals" ? "/evaluations/" : "/deployments/") + id});
  if (kind == "allocs") call.set_ui_page({"View allocation details", "/allocations/" + id});
  if (kind == "nodes") return show_node(call, id, verbose);
  if (kind == "allocs") return show_alloc(call, id, verbose);
  if (kind == "evals") return show_eval(call, id, verbose);
  if (kind == "deployment") return show_deployment(call, id, verbose);
  if (kind == "node_pools") return show_node_pool(call, id);
  if (kind == "volumes" || kind == "host_volumes" || kind == "plugins")
    return volumes::show_found(call, kind, id, verbose);
  return call.fail(fmt::format("Unable to resolve ID {}: it belongs to {}", quoted(wanted), kind));
}

}  // namespace agent::cli
