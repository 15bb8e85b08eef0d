#include "agent/cli/jobs/scaling_format.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "agent/cli/output/columns.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {
namespace {

std::string true_or_false(bool said) { return said ? "true" : "false"; }

std::string target_of(const Json& policy) {
  const Json& target = at(policy, "Target");
  std::vector<std::string> parts;
  for (const char* key : {"Namespace", "Job", "Group"})
    if (const std::string value = text(target, key); !value.empty()) parts.push_back(fmt::format("{}:{}", key, value));
  return join(parts, ",");
}

std::string number_or_nothing(const Json& value) { return value.is_null() ? "" : std::to_string(number(value)); }

}  // namespace

std::string format_scaling_policies(const Json& policies, const Style& style) {
  if (items(policies).empty()) return "No policies found";
  std::vector<Row> rows;
  for (const Json& policy : items(policies))
    rows.push_back({style.id(text(policy, "ID")), true_or_false(truth(policy, "Enabled")), text(policy, "Type"),
                    target_of(policy)});
  std::ranges::stable_sort(rows, {}, [](const Row& row) { return row.back(); });
  rows.insert(rows.begin(), {"ID", "Enabled", "Type", "Target"});
  return format_table(rows);
}

std::string format_scaling_policy(const Json& policy, const Style& style) {
  const Json& document = at(policy, "Policy");
  const bool is_empty = document.is_null() || (document.is_object() && document.get_object().empty());
  return format_pairs({{"ID", style.id(text(policy, "ID"))},
                       {"Enabled", true_or_false(truth(policy, "Enabled"))},
                       {"Target", target_of(policy)},
                       {"Min", std::to_string(number(policy, "Min"))},
                       {"Max", std::to_string(number(policy, "Max"))}}) +
         "\n\nPolicy:\n" + (is_empty ? "<empty>" : pretty(document));
}

std::string format_scaling_events(const Json& scale, bool verbose) {
  std::vector<std::pair<std::int64_t, Row>> found;
  for (const auto& [group, status] : members(at(scale, "TaskGroups")))
    for (const Json& event : items(at(*status, "Events"))) {
      const std::int64_t time = number(event, "Time");
      Row row{group, number_or_nothing(at(event, "Count")), std::to_string(number(event, "PreviousCount"))};
      if (verbose)
        row.insert(row.end(), {true_or_false(truth(event, "Error")), text(event, "Message"), text(event, "EvalID")});
      row.push_back(format_time(time));
      found.emplace_back(time, std::move(row));
    }
  if (found.empty()) return "No events found";
  std::ranges::stable_sort(found, std::greater{}, &std::pair<std::int64_t, Row>::first);
  Row heading{"Task Group", "Count", "PrevCount"};
  if (verbose) heading.insert(heading.end(), {"Error", "Message", "Eval ID"});
  heading.emplace_back("Date");
  std::vector<Row> rows{std::move(heading)};
  for (auto& [time, row] : found) rows.push_back(std::move(row));
  return format_table(rows);
}

}  // namespace agent::cli
