#include "simulator/tools/rehearse/expected.hpp"

#include <charconv>

#include <fmt/format.h>

#include "agent/cli/output/columns.hpp"
#include "simulator/report/story.hpp"
#include "simulator/scenario/values.hpp"

namespace simulator::rehearse {
namespace {

bool is_named(const GroupOutcome& group, const std::string& name) {
  return group.name() == name || group.name() == name + "." + group.group;
}

// Returns why the group fails the expectation, or an empty string if the group meets it.
std::string fault_of(const Expected& expected, const GroupOutcome& group) {
  using enum Expected::Kind;
  if (expected.kind == room && group.no_room > 0) return "cannot be placed";
  if (expected.kind == counts && group.runs_below_count > 0)
    return fmt::format("drops to {} of {} instances", group.lowest, group.count);
  if (expected.kind == at_least && is_named(group, expected.name) && group.lowest < expected.least)
    return fmt::format("drops to an instance count of {}", group.lowest);
  if (expected.kind != recovered || group.type != "service") return "";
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
  for (const GroupOutcome& group : outcome.groups)
    if (const std::string fault = fault_of(expected, group); !fault.empty()) out.push_back(group.name() + " " + fault);
  return out;
}

}  // namespace

std::expected<Expected, std::string> parse_expected(const std::string& text) {
  using enum Expected::Kind;
  for (const auto& [word, kind] : {std::pair{"leader", leader},
                                   {"room", room},
                                   {"counts", counts},
                                   {"recovered", recovered},
                                   {"deployed", deployed}})
    if (text == word) return Expected{kind, text};
  if (constexpr std::string_view phrase = "recovered within "; text.starts_with(phrase))
    if (const auto within = parse_duration(text.substr(phrase.size()))) return Expected{recovered, text, within};
  if (const auto sign = text.find(">="); sign != std::string::npos) {
    Expected out{at_least, text, std::nullopt, agent::cli::trimmed(text.substr(0, sign))};
    const std::string number = agent::cli::trimmed(text.substr(sign + 2));
    const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), out.least);
    if (error == std::errc{} && end == number.data() + number.size() && out.least >= 0) return out;
  }
  return std::unexpected(
      fmt::format("unknown expectation \"{}\"; use leader, room, counts, recovered, \"recovered within 2m\", deployed "
                  "or \"JOB >= N\"",
                  text));
}

void judge(const std::vector<Expected>& expectations, Outcome& outcome) {
  for (const Expected& expected : expectations) {
    const auto is_meant = [&](const GroupOutcome& group) { return is_named(group, expected.name); };
    if (expected.kind == Expected::Kind::at_least && std::ranges::none_of(outcome.groups, is_meant))
      outcome.error = fmt::format("-expect: no running job or group is named \"{}\"", expected.name);
    if (expected.kind == Expected::Kind::deployed && outcome.rollouts.empty())
      outcome.error = "-expect deployed: the rehearsal submits no job; add one with -run";
    if (const auto faults = faults_of(expected, outcome); !faults.empty())
      outcome.failed.push_back({expected.text, list_text(faults)});
  }
}

}  // namespace simulator::rehearse
