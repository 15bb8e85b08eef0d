#include "simulator/tools/rehearse/wording.hpp"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "simulator/report/story.hpp"
#include "simulator/tools/commands/commands.hpp"

namespace simulator::rehearse {

std::string heading_text(const Answer& answer) {
  return fmt::format("Rehearsal of {} in region {}: {}, {}, {}{}", span_text(answer.length), answer.region,
                     counted(answer.servers, "server"), counted(answer.nodes, "node"),
                     counted(answer.allocations, "allocation"),
                     answer.seeds == 1 ? "" : fmt::format("; the worst of {} runs", answer.seeds));
}

std::string verdict_of(const Answer& answer) {
  const int code = exit_code_of(answer);
  if (code != commands::exit_held) return code == commands::exit_fell ? "failed" : "unproven";
  return answer.expectations.empty() ? "no expectations" : "held";
}

std::vector<Judgement> judgements_of(const Answer& answer) {
  const Outcome& outcome = answer.outcome;
  std::vector<Judgement> out;
  for (const std::string& expectation : answer.expectations) {
    const auto failed = std::ranges::find(outcome.failed, expectation, &FailedExpectation::expectation);
    if (failed == outcome.failed.end())
      out.push_back({expectation, outcome.is_unproven(expectation) ? "UNPROVEN" : "HELD"});
    else  // the comparison with a baseline belongs to no single run
      out.push_back(
          {expectation, "FAILED", failed->runs == 0 ? "" : odds_text(failed->runs, outcome.runs), failed->why});
  }
  return out;
}

bool is_decisive(const Answer& answer, const std::string& doubt) {
  const Outcome alone{.doubts = {doubt}, .doubt_scopes = answer.outcome.doubt_scopes};
  return answer.expectations.empty() ||
         std::ranges::any_of(answer.expectations, [&](const std::string& one) { return alone.is_unproven(one); });
}

std::vector<GroupOutcome> groups_by_harm(const Outcome& outcome) {
  std::vector<GroupOutcome> groups = outcome.groups;
  std::ranges::stable_sort(groups, {}, [](const GroupOutcome& group) {
    return std::tuple(group.no_room == 0, !group.ends_below_count, group.lowest > 0, group.name());
  });
  return groups;
}

std::vector<agent::cli::Row> group_rows(const Outcome& outcome) {
  std::vector<agent::cli::Row> rows{{"Group", "Count", "Before", "Lost", "Lowest", "After", "Below count", "No room"}};
  for (const GroupOutcome& group : groups_by_harm(outcome)) {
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
  return rows;
}

std::vector<agent::cli::Row> move_rows(const Outcome& outcome) {
  std::vector<agent::cli::Row> rows{{"Allocation", "From", "To", "Up at"}};
  for (const Move& move : outcome.moves)
    rows.push_back({(move.namespace_ == "default" ? "" : move.namespace_ + "/") + move.name,
                    move.from.empty() ? "-" : move.from, move.to, move.up_at ? span_text(*move.up_at) : "never"});
  return rows;
}

std::vector<std::string> preemption_texts(const Outcome& outcome) {
  std::vector<std::string> out;
  for (const GroupOutcome& group : outcome.groups)
    if (group.preempted > 0)
      out.push_back(fmt::format("{} loses {} to {}", group.name(),
                                counted(static_cast<std::uint64_t>(group.preempted), "instance"), group.preempted_by));
  return out;
}

std::vector<std::string> visitor_texts(const Outcome& outcome) {
  std::vector<std::string> out;
  for (const GroupOutcome& group : outcome.groups)
    if (group.last_failed_request)
      out.push_back(fmt::format("{} has {} of failed requests, the last at {}", group.name(),
                                span_text(group.failed_requests_for), span_text(*group.last_failed_request)));
  return out;
}

std::vector<std::string> rollout_texts(const Outcome& outcome) {
  std::vector<std::string> out;
  for (const Rollout& rollout : outcome.rollouts)
    out.push_back(
        fmt::format("Job {}: {}", rollout.job, rollout.description.empty() ? rollout.status : rollout.description));
  return out;
}

std::string leader_text(const Outcome& outcome) {
  if (outcome.runs_without_leader > 0)
    return fmt::format("No leader remains{}. Tasks keep running, but nothing is replaced.",
                       odds_text(outcome.runs_without_leader, outcome.runs));
  if (outcome.leaderless_for == Duration{}) return "A leader remains.";
  return fmt::format("A leader remains, but the cluster had no leader for {}.", span_text(outcome.leaderless_for));
}

std::string weak_spots_text(const std::vector<SurveyedLoss>& losses) {
  Duration longest{};
  std::size_t weak = 0;
  for (const SurveyedLoss& loss : losses) {
    if (is_weak_spot(loss.outcome))
      ++weak;
    else
      for (const GroupOutcome& group : loss.outcome.groups) longest = std::max(longest, group.below_count_for);
  }
  std::string out = fmt::format("Weak spots: {} of {} losses.", weak, losses.size());
  if (weak < losses.size())
    out += fmt::format(" In the other cases, no service is below its count for more than {}.", span_text(longest));
  return out;
}

std::vector<std::string> survey_remarks(const std::vector<SurveyedLoss>& losses) {
  std::vector<std::string> out;
  const auto played = std::ranges::count(losses, "", &SurveyedLoss::same_as);
  if (played < std::ssize(losses))
    out.push_back(
        fmt::format("Simulated: {} of {} losses. Each of the others is like one of these.", played, losses.size()));
  const auto open = std::ranges::count_if(
      losses, [](const SurveyedLoss& loss) { return !loss.remedy && is_weak_spot(loss.outcome); });
  if (open > 0)
    out.push_back(fmt::format("No remedy was searched for {}. Raise -remedies to search for more.",
                              counted(static_cast<std::uint64_t>(open), "weak spot")));
  return out;
}

std::string limits_text(const Remedy& remedy) {
  std::vector<std::string> parts;
  if (!remedy.tried.empty())
    parts.push_back(fmt::format("None of the tried changes helps ({}). What remains: {}.", list_text(remedy.tried),
                                remedy.remains));
  else if (!remedy.remains.empty())
    parts.push_back(
        fmt::format("{}: {}.", remedy.changes.empty() ? "No known change helps" : "What remains", remedy.remains));
  if (remedy.adds_instances) parts.emplace_back("Raise a count only if the program keeps no state of its own.");
  if (!remedy.doubts.empty()) parts.push_back("Unproven: " + remedy.doubts.front());
  return agent::cli::join(parts, " ");
}

}  // namespace simulator::rehearse
