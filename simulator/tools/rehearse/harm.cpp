#include "simulator/tools/rehearse/harm.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "simulator/report/story.hpp"

namespace simulator::rehearse {
namespace {

// A system group's count falls with the number of nodes, so the count alone does not show that the group is gone.
bool does_not_recover(const GroupOutcome& group) {
  return group.ends_below_count || (group.type == "system" && group.before > 0 && group.after == 0) ||
         (group.stays_up() && group.preempted > 0 && group.after < std::min(group.before, group.count));
}

std::string with_details(const GroupOutcome& group, std::vector<std::string> details) {
  if (group.restarted > 0) details.push_back(counted(static_cast<std::uint64_t>(group.restarted), "restart"));
  if (group.preempted > 0) details.push_back("preempted by " + group.preempted_by);
  return details.empty() ? group.name() : fmt::format("{} ({})", group.name(), fmt::join(details, ", "));
}

}  // namespace

bool is_gone(const GroupOutcome& group) { return does_not_recover(group) && group.after == 0; }

bool loses_all_instances(const GroupOutcome& group) {
  return is_gone(group) || (group.stays_up() && group.lowest == 0 &&
                            (group.runs_below_count > 0 || (group.restarted > 0 && group.before > 0)));
}

std::int32_t missing_instances(const GroupOutcome& group) {
  return std::max(group.no_room, does_not_recover(group) ? std::max(group.count - group.after, 1) : 0);
}

std::array<std::int64_t, 7> harm_of(const Outcome& outcome) {
  std::array<std::int64_t, 7> out{outcome.runs_without_leader, std::ranges::count_if(outcome.data, &DataLoss::is_lost)};
  for (const GroupOutcome& group : outcome.groups) {
    out[2] += is_gone(group) ? 1 : 0;
    out[3] += missing_instances(group);
    out[4] += loses_all_instances(group) ? 1 : 0;
    out[6] += group.stays_up() ? group.lost : 0;
  }
  out[5] = std::ssize(outcome.failed);
  return out;
}

bool is_weak_spot(const Outcome& outcome) {
  const auto harm = harm_of(outcome);
  return std::any_of(harm.begin(), harm.end() - 1, [](std::int64_t amount) { return amount > 0; });
}

std::vector<std::string> consequences_of(const Outcome& outcome) {
  std::vector<std::string> no_room;
  std::vector<std::string> stays_below;
  std::vector<std::string> outages;
  for (const GroupOutcome& group : outcome.groups) {
    if (group.no_room > 0)
      no_room.push_back(with_details(group, {group.why}) + odds_text(group.runs_without_room, outcome.runs));
    else if (does_not_recover(group))
      stays_below.push_back(with_details(group, {}));
    else if (loses_all_instances(group))
      outages.push_back(with_details(group, {"up to " + span_text(group.below_count_for)}));
  }
  std::vector<std::string> lost_data;
  for (const DataLoss& data : outcome.data)
    if (data.is_lost) lost_data.push_back(data.text());
  std::vector<std::string> parts;
  if (outcome.runs_without_leader > 0) parts.emplace_back("no leader remains");
  if (!lost_data.empty()) parts.push_back(list_text(lost_data));
  if (!no_room.empty()) parts.push_back("no room for " + list_text(no_room));
  if (!stays_below.empty()) parts.push_back("no recovery of " + list_text(stays_below));
  if (!outages.empty()) parts.push_back("an outage of " + list_text(outages));
  if (parts.empty() && !outcome.failed.empty()) parts.push_back(outcome.failed.front().why);
  return parts;
}

std::string consequences_text(const Outcome& outcome) {
  return fmt::format("{}", fmt::join(consequences_of(outcome), "; "));
}

std::string odds_text(std::uint32_t some, std::uint32_t runs) {
  return runs == 1 ? "" : fmt::format(" in {} of {} runs", some, runs);
}

}  // namespace simulator::rehearse
