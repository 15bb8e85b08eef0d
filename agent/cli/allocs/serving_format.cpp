#include "agent/cli/allocs/serving_format.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/cli/output/columns.hpp"
#include "core/model/serving.hpp"

namespace agent::cli {
namespace {

bool declares_services(const Json& job) {
  const auto has_some = [](const Json& owner) { return !items(owner, "Services").empty(); };
  return std::ranges::any_of(items(job, "TaskGroups"), [&](const Json& group) {
    return has_some(group) || std::ranges::any_of(items(group, "Tasks"), has_some);
  });
}

bool should_serve(const Json& alloc) { return has(alloc, "Serving") && text(alloc, "Serving") != "stopped"; }

// No reason contains the word "running", because scripts count the lines that do.
std::set<std::string> reasons_not_to_serve(const Json& alloc) {
  const std::string status = text(alloc, "Serving");
  if (status == "node-unreachable") return {"node is unreachable"};
  if (status == "tasks-not-running") return {"main tasks are not up"};
  std::set<std::string> out;
  for (const Json& check : items(alloc, "UnhealthyChecks"))
    if (status != "serving" && !truth(check, "Ignored"))
      out.insert(fmt::format("{} {}", core::model::check_words(text(check, "Check"), text(check, "Service")),
                             truth(check, "Pending")    ? "has not passed yet"
                             : truth(check, "Flapping") ? "is flapping"
                                                        : "fails"));
  return out;
}

}  // namespace

std::string format_alloc_serving(const Json& alloc) {
  if (!should_serve(alloc) || !declares_services(at(alloc, "Job"))) return {};
  if (text(alloc, "Serving") == "serving") return "yes";
  return fmt::format("no: {}", fmt::join(reasons_not_to_serve(alloc), "; "));
}

std::string format_job_serving(const Json& job, const Json& allocs, const Style& style) {
  constexpr std::size_t max_reasons = 3;
  struct Group {
    int serving = 0;
    int others = 0;
    std::set<std::string> reasons;
  };
  std::map<std::string, Group> groups;
  for (const Json& alloc : items(allocs)) {
    if (!should_serve(alloc)) continue;
    Group& group = groups[text(alloc, "TaskGroup")];
    ++(text(alloc, "Serving") == "serving" ? group.serving : group.others);
    if (group.reasons.size() < max_reasons) group.reasons.merge(reasons_not_to_serve(alloc));
  }
  if (groups.empty() || !declares_services(job)) return {};
  std::vector<Row> rows{{"Task Group", "Serving", "Not Serving", "Reasons"}};
  for (const auto& [name, group] : groups)
    rows.push_back({name, std::to_string(group.serving), std::to_string(group.others),
                    fmt::format("{}", fmt::join(group.reasons, "; "))});
  return "\n" + style.paint.bold("Serving") + "\n" + format_table(rows) + "\n";
}

}  // namespace agent::cli
