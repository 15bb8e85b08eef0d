#include "simulator/tools/rehearse/expected.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "agent/cli/output/columns.hpp"
#include "simulator/report/story.hpp"
#include "simulator/scenario/values.hpp"

namespace simulator::rehearse {
namespace {

// Returns the lowest number of instances that the expectation's groups had together.
std::int32_t lowest_total(const Expected& expected, const Outcome& outcome) {
  std::map<core::Duration, std::int32_t> changes;
  for (const GroupOutcome& group : outcome.groups) {
    if (!is_about(expected, group)) continue;
    std::int32_t before = 0;
    for (const ServingStep& step : group.serving)
      changes[step.at] += step.instances - std::exchange(before, step.instances);
  }
  std::int32_t total = 0;
  std::optional<std::int32_t> lowest;
  for (const auto& [at, change] : changes) {
    total += change;
    lowest = std::min(lowest.value_or(total), total);
  }
  return lowest.value_or(0);
}

// Returns why the group fails the expectation, or an empty string if the group meets it.
std::string fault_of(const Expected& expected, const GroupOutcome& group) {
  using enum Expected::Kind;
  if (expected.kind == room && group.no_room > 0) return "cannot be placed";
  if (expected.kind == counts && group.runs_below_count > 0)
    return fmt::format("drops to {} of {} instances", group.lowest, group.count);
  if (expected.kind == at_least && is_about(expected, group) && group.lowest < expected.least)
    return fmt::format("drops to an instance count of {}", group.lowest);
  if (expected.kind == no_preemption && group.preempted > 0) return "is preempted by " + group.preempted_by;
  if (expected.kind == recovered && group.type == "batch" && group.ends_below_count)
    return "loses work that does not run again";
  if (expected.kind != recovered || !group.stays_up()) return "";
  if (group.after < group.count) return fmt::format("ends with {} of {} instances", group.after, group.count);
  if (expected.within && group.below_count_for > *expected.within)
    return fmt::format("is below its count for {}", span_text(group.below_count_for));
  return "";
}

std::vector<std::string> faults_of(const Expected& expected, const Outcome& outcome) {
  std::vector<std::string> out;
  if (expected.kind == Expected::Kind::leader && outcome.runs_without_leader > 0) out.emplace_back("no leader remains");
  if (expected.kind == Expected::Kind::room && outcome.runs_without_leader > 0)
    out.emplace_back("nothing is placed without a leader");
  if (expected.kind == Expected::Kind::deployed)
    for (const Rollout& rollout : outcome.rollouts)
      if (rollout.status != "successful" && rollout.status != "registered")
        out.push_back(fmt::format("the status of {} is \"{}\"", rollout.job, rollout.status));
  if (expected.kind == Expected::Kind::data)
    for (const DataLoss& loss : outcome.data) out.push_back(loss.text());
  if (expected.kind == Expected::Kind::total_at_least && lowest_total(expected, outcome) < expected.least)
    out.push_back(fmt::format("{} drops to an instance count of {}", expected.name, lowest_total(expected, outcome)));
  for (const GroupOutcome& group : outcome.groups)
    if (const std::string fault = fault_of(expected, group); !fault.empty()) out.push_back(group.name() + " " + fault);
  return out;
}

}  // namespace

bool is_about(const Expected& expected, const GroupOutcome& group) {
  return group.name() == expected.name + "." + group.group ||
         (expected.kind == Expected::Kind::at_least && group.name() == expected.name);
}

std::expected<Expected, std::string> parse_expected(const std::string& text) {
  using enum Expected::Kind;
  for (const auto& [word, kind] : {std::pair{"leader", leader},
                                   {"room", room},
                                   {"counts", counts},
                                   {"recovered", recovered},
                                   {"deployed", deployed},
                                   {"data", data},
                                   {"no-preemption", no_preemption}})
    if (text == word) return Expected{kind, text};
  if (constexpr std::string_view phrase = "recovered within "; text.starts_with(phrase))
    if (const auto within = parse_duration(text.substr(phrase.size()))) return Expected{recovered, text, within};
  if (const auto sign = text.find(">="); sign != std::string::npos) {
    Expected out{at_least, text, std::nullopt, agent::cli::trimmed(text.substr(0, sign))};
    if (out.name.ends_with(".*")) out = {total_at_least, text, std::nullopt, out.name.substr(0, out.name.size() - 2)};
    const std::string number = agent::cli::trimmed(text.substr(sign + 2));
    const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), out.least);
    if (error == std::errc{} && end == number.data() + number.size() && out.least >= 0) return out;
  }
  return std::unexpected(
      fmt::format("unknown expectation \"{}\"; use leader, room, counts, recovered, \"recovered within 2m\", deployed, "
                  "data, no-preemption, \"JOB >= N\" or \"JOB.* >= N\"",
                  text));
}

void judge(const std::vector<Expected>& expectations, Outcome& outcome) {
  for (const Expected& expected : expectations) {
    const auto is_meant = [&](const GroupOutcome& group) { return is_about(expected, group); };
    const bool has_name = expected.kind == Expected::Kind::at_least || expected.kind == Expected::Kind::total_at_least;
    if (has_name && std::ranges::none_of(outcome.groups, is_meant))
      outcome.error = fmt::format("-expect: no running job or group is named \"{}\"", expected.name);
    if (expected.kind == Expected::Kind::deployed && outcome.rollouts.empty())
      outcome.error = "-expect deployed: the rehearsal submits no job; add one with -run";
    if (const auto faults = faults_of(expected, outcome); !faults.empty())
      outcome.failed.push_back({expected.text, list_text(faults)});
  }
}

}  // namespace simulator::rehearse
