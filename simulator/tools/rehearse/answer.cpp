#include "simulator/tools/rehearse/answer.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/json.hpp"
#include "agent/cli/output/columns.hpp"
#include "core/describe/json.hpp"
#include "simulator/report/story.hpp"
#include "simulator/tools/commands/commands.hpp"

namespace simulator::rehearse {
namespace {

using agent::cli::Row;

constexpr std::size_t max_rows = 20;

// Formats the rows as a table. The first row holds the column headings.
std::string table_text(std::vector<Row> rows, bool verbose) {
  if (rows.size() == 1) return "";
  const std::size_t left_out = verbose || rows.size() <= max_rows + 1 ? 0 : rows.size() - max_rows - 1;
  rows.resize(rows.size() - left_out);
  return fmt::format("\n{}\n{}", agent::cli::format_table(rows),
                     left_out == 0 ? "" : fmt::format("({} more; -verbose shows all)\n", left_out));
}

std::string odds_text(std::uint32_t some, std::uint32_t runs) {
  return runs == 1 ? "" : fmt::format(" in {} of {} runs", some, runs);
}

std::string groups_text(const Outcome& outcome, bool verbose) {
  std::vector<GroupOutcome> groups = outcome.groups;
  std::ranges::stable_sort(groups, {}, [](const GroupOutcome& group) {
    return std::tuple(group.no_room == 0, !group.ends_below_count, group.lowest > 0, group.name());
  });
  std::vector<Row> rows{{"Group", "Count", "Before", "Lost", "Lowest", "After", "Below count", "No room"}};
  for (const GroupOutcome& group : groups) {
    const std::string below = group.ends_below_count ? "to the end" : span_text(group.below_count_for);
    const std::string waits = group.unplaced == 0 ? " temporarily" : "";
    rows.push_back({group.name(), group.type == "service" ? std::to_string(group.count) : group.type,
                    std::to_string(group.before), std::to_string(group.lost), std::to_string(group.lowest),
                    std::to_string(group.after),
                    group.runs_below_count == 0 ? "-" : below + odds_text(group.runs_below_count, outcome.runs),
                    group.no_room == 0 ? "-"
                                       : fmt::format("{}{}{}: {}", group.no_room, waits,
                                                     odds_text(group.runs_without_room, outcome.runs), group.why)});
  }
  return groups.empty() ? "\nNo group is affected.\n" : table_text(std::move(rows), verbose);
}

std::string moves_text(const Outcome& outcome, bool verbose) {
  std::vector<Row> rows{{"Allocation", "From", "To", "Up at"}};
  for (const Move& move : outcome.moves)
    rows.push_back({(move.namespace_ == "default" ? "" : move.namespace_ + "/") + move.name,
                    move.from.empty() ? "-" : move.from, move.to, move.up_at ? span_text(*move.up_at) : "never"});
  return table_text(std::move(rows), verbose);
}

std::string story_text(const Outcome& outcome, bool verbose) {
  std::string out = outcome.runs == 1 ? "\n" : fmt::format("\nWith seed {}:\n", outcome.seed);
  for (const Line& line : outcome.story) out += fmt::format("{:>7}  {}\n", span_text(line.at), line.text);
  out += groups_text(outcome, verbose) + moves_text(outcome, verbose) + "\n";
  for (const Rollout& rollout : outcome.rollouts)
    out += fmt::format("Job {}: {}\n", rollout.job, rollout.description.empty() ? rollout.status : rollout.description);
  if (outcome.runs_without_leader > 0)
    return out + fmt::format("No leader remains{}. Tasks keep running, but nothing is replaced.\n",
                             odds_text(outcome.runs_without_leader, outcome.runs));
  if (outcome.leaderless_for == Duration{}) return out + "A leader remains.\n";
  return out +
         fmt::format("A leader remains, but the cluster had no leader for {}.\n", span_text(outcome.leaderless_for));
}

std::string consequences_text(const Outcome& outcome) {
  std::vector<std::string> no_room;
  std::vector<std::string> stays_below;
  std::vector<std::string> outages;
  for (const GroupOutcome& group : outcome.groups) {
    if (group.no_room > 0)
      no_room.push_back(
          fmt::format("{} ({}){}", group.name(), group.why, odds_text(group.runs_without_room, outcome.runs)));
    else if (group.ends_below_count)
      stays_below.push_back(group.name());
    else if (group.runs_below_count > 0 && group.lowest == 0)
      outages.push_back(fmt::format("{} (up to {})", group.name(), span_text(group.below_count_for)));
  }
  std::vector<std::string> parts;
  if (outcome.runs_without_leader > 0) parts.emplace_back("no leader remains");
  if (!no_room.empty()) parts.push_back("no room for " + list_text(no_room));
  if (!stays_below.empty()) parts.push_back("no recovery of " + list_text(stays_below));
  if (!outages.empty()) parts.push_back("an outage of " + list_text(outages));
  if (parts.empty() && !outcome.failed.empty()) parts.push_back(outcome.failed.front().why);
  return agent::cli::join(parts, "; ");
}

std::string survey_text(const std::vector<SurveyedLoss>& losses, bool verbose) {
  std::vector<Row> rows{{"Loss of", "Consequence"}};
  Duration longest{};
  for (const SurveyedLoss& loss : losses) {
    if (is_weak_spot(loss.outcome))
      rows.push_back({loss.what, consequences_text(loss.outcome)});
    else
      for (const GroupOutcome& group : loss.outcome.groups) longest = std::max(longest, group.below_count_for);
  }
  const std::size_t weak = rows.size() - 1;
  std::string out =
      table_text(std::move(rows), verbose) + fmt::format("\nWeak spots: {} of {} losses.", weak, losses.size());
  if (weak < losses.size())
    out += fmt::format(" In the other cases, no service is below its count for more than {}.", span_text(longest));
  return out + "\n";
}

}  // namespace

int exit_code_of(const Answer& answer) {
  if (!answer.outcome.failed.empty()) return commands::exit_fell;
  return answer.outcome.doubts.empty() ? commands::exit_held : commands::exit_uncovered;
}

std::string text_of(const Answer& answer, bool verbose) {
  const Outcome& outcome = answer.outcome;
  std::string out = fmt::format("Rehearsal of {} in region {}: {}, {}, {}{}\n", span_text(answer.length), answer.region,
                                counted(answer.servers, "server"), counted(answer.nodes, "node"),
                                counted(answer.allocations, "allocation"),
                                answer.seeds == 1 ? "" : fmt::format("; the worst of {} runs", answer.seeds));
  out += answer.survey.empty() ? story_text(outcome, verbose) : survey_text(answer.survey, verbose);
  for (const std::string& assumption : outcome.assumptions) out += fmt::format("Assumed: {}\n", assumption);
  for (const std::string& doubt : outcome.doubts) out += fmt::format("UNPROVEN: {}\n", doubt);
  for (const std::string& expectation : answer.expectations) {
    const auto failed = std::ranges::find(outcome.failed, expectation, &FailedExpectation::expectation);
    if (failed != outcome.failed.end())
      out += fmt::format("FAILED{}: {}: {}\n", odds_text(failed->runs, outcome.runs), expectation, failed->why);
    else
      out += fmt::format("{}: {}\n", outcome.doubts.empty() ? "HELD" : "UNPROVEN", expectation);
  }
  return out;
}

std::string json_of(const Answer& answer) {
  using core::describe::to_json;
  const int code = exit_code_of(answer);
  const char* const if_none_failed = answer.expectations.empty() ? "no expectations" : "held";
  boost::json::object out{{"Verdict", code == commands::exit_held   ? if_none_failed
                                      : code == commands::exit_fell ? "failed"
                                                                    : "unproven"},
                          {"Region", answer.region},
                          {"Servers", answer.servers},
                          {"Nodes", answer.nodes},
                          {"Allocations", answer.allocations},
                          {"Length", answer.length.count()},
                          {"Expectations", to_json(answer.expectations)},
                          {"Outcome", to_json(answer.outcome)}};
  if (!answer.survey.empty()) out["Survey"] = to_json(answer.survey);
  return agent::cli::pretty(out) + "\n";
}

}  // namespace simulator::rehearse
