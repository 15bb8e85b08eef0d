#include "simulator/tools/rehearse/answer.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "agent/cli/json.hpp"
#include "core/describe/json.hpp"
#include "simulator/report/story.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/rehearse/wording.hpp"

namespace simulator::rehearse {
namespace {

using agent::cli::Row;

constexpr std::size_t max_rows = 20;

std::string left_out_text(std::size_t count) {
  return count == 0 ? "" : fmt::format("({} more; -verbose shows all)\n", count);
}

// Formats the rows as a table. The first row holds the column headings.
std::string table_text(std::vector<Row> rows, bool verbose) {
  if (rows.size() == 1) return "";
  const std::size_t left_out = verbose || rows.size() <= max_rows + 1 ? 0 : rows.size() - max_rows - 1;
  rows.resize(rows.size() - left_out);
  return fmt::format("\n{}\n{}", agent::cli::format_table(rows), left_out_text(left_out));
}

std::string labelled_lines(std::string_view label, const std::vector<std::string>& lines, bool verbose) {
  const std::size_t shown = verbose ? lines.size() : std::min(lines.size(), max_rows);
  std::string out;
  for (std::size_t i = 0; i < shown; ++i) out += fmt::format("{}{}\n", label, lines[i]);
  return out + left_out_text(lines.size() - shown);
}

// What the table of groups does not show.
struct SideEffects {
  std::vector<std::string> chains;
  std::vector<std::string> data;
  std::vector<std::string> preemptions;

  void add(const Outcome& outcome, const std::string& suffix) {
    for (const Chain& chain : outcome.chains) add_new(chains, {chain.text()});
    for (const DataLoss& loss : outcome.data) add_new(data, {loss.text()});
    for (const std::string& text : preemption_texts(outcome)) preemptions.push_back(text + suffix);
  }
  std::string text(bool verbose) const {
    return labelled_lines("Chain: ", chains, verbose) + labelled_lines("Data: ", data, verbose) +
           labelled_lines("Preempted: ", preemptions, verbose);
  }
};

std::string story_text(const Outcome& outcome, bool verbose) {
  std::string out = outcome.runs == 1 ? "\n" : fmt::format("\nWith seed {}:\n", outcome.seed);
  for (const Line& line : outcome.story) out += fmt::format("{:>7}  {}\n", span_text(line.at), line.text);
  out += outcome.groups.empty() ? "\nNo group is affected.\n" : table_text(group_rows(outcome), verbose);
  SideEffects effects;
  effects.add(outcome, "");
  return out + table_text(move_rows(outcome), verbose) + "\n" + effects.text(verbose) +
         labelled_lines("Visitor: ", visitor_texts(outcome), verbose) +
         labelled_lines("", rollout_texts(outcome), true) + leader_text(outcome) + "\n";
}

// Weak spots with the same remedy share an entry.
std::string remedies_text(const std::vector<SurveyedLoss>& losses, bool verbose) {
  using Entry = std::pair<std::string, std::vector<std::string>>;  // the remedy, and the losses that it is for
  std::vector<Entry> entries;
  for (const SurveyedLoss& loss : losses) {
    if (!loss.remedy) continue;
    std::string text = labelled_lines("  - ", loss.remedy->changes, verbose);
    if (const std::string limits = limits_text(*loss.remedy); !limits.empty()) text += "  " + limits + "\n";
    auto entry = std::ranges::find(entries, text, &Entry::first);
    if (entry == entries.end()) entry = entries.insert(entry, {text, {}});
    entry->second.push_back(loss.what);
  }
  const std::size_t shown = verbose ? entries.size() : std::min(entries.size(), max_rows);
  std::string out;
  for (std::size_t i = 0; i < shown; ++i)
    out += fmt::format("\n{} for the loss of {}:\n{}",
                       entries[i].first.starts_with("  - ") ? "Rehearsed remedy" : "No remedy",
                       list_text(entries[i].second), entries[i].first);
  return out + left_out_text(entries.size() - shown);
}

std::string survey_text(const std::vector<SurveyedLoss>& losses, bool verbose) {
  std::vector<Row> rows{{"Loss of", "Consequence"}};
  std::vector<Row> skipped{{"Not simulated", "Like"}};
  SideEffects effects;
  for (const SurveyedLoss& loss : losses) {
    effects.add(loss.outcome, " after the loss of " + loss.what);
    if (verbose && !loss.same_as.empty()) skipped.push_back({loss.what, loss.same_as});
    if (is_weak_spot(loss.outcome))
      rows.push_back(
          {loss.what, consequences_text(loss.outcome) + (loss.same_as.empty() ? "" : " (like " + loss.same_as + ")")});
  }
  return table_text(std::move(rows), verbose) + remedies_text(losses, verbose) + table_text(std::move(skipped), true) +
         "\n" + effects.text(verbose) + weak_spots_text(losses) + "\n" +
         labelled_lines("", survey_remarks(losses), true);
}

}  // namespace

int exit_code_of(const Answer& answer) {
  if (!answer.outcome.failed.empty()) return commands::exit_fell;
  const auto decides = [&](const std::string& doubt) { return is_decisive(answer, doubt); };
  return std::ranges::any_of(answer.outcome.doubts, decides) ? commands::exit_uncovered : commands::exit_held;
}

std::string text_of(const Answer& answer, bool verbose) {
  const Outcome& outcome = answer.outcome;
  std::string out = heading_text(answer) + "\n";
  out += answer.survey.empty() ? story_text(outcome, verbose) : survey_text(answer.survey, verbose);
  out += labelled_lines("Risk: ", outcome.risks, true) + labelled_lines("Assumed: ", outcome.assumptions, true);
  for (const std::string& doubt : outcome.doubts)
    out += fmt::format("{}: {}\n", is_decisive(answer, doubt) ? "UNPROVEN" : "Doubt", doubt);
  out += labelled_lines("Weaker: ", answer.weaker, verbose);
  for (const Judgement& one : judgements_of(answer))
    out += fmt::format("{}{}: {}{}{}\n", one.verdict, one.odds, one.expectation, one.why.empty() ? "" : ": ", one.why);
  return out;
}

std::string json_of(const Answer& answer) {
  using core::describe::to_json;
  std::vector<std::string> unproven;
  for (const Judgement& one : judgements_of(answer))
    if (one.verdict == "UNPROVEN") unproven.push_back(one.expectation);
  boost::json::object out{{"Verdict", verdict_of(answer)},
                          {"Region", answer.region},
                          {"Servers", answer.servers},
                          {"Nodes", answer.nodes},
                          {"Allocations", answer.allocations},
                          {"Length", answer.length.count()},
                          {"Expectations", to_json(answer.expectations)},
                          {"Unproven", to_json(unproven)},
                          {"Outcome", to_json(answer.outcome)}};
  if (answer.survey.empty()) return agent::cli::pretty(out) + "\n";
  boost::json::array losses;
  for (const SurveyedLoss& loss : answer.survey)
    losses.emplace_back(to_json(loss)).as_object()["WeakSpot"] = is_weak_spot(loss.outcome);
  out["Survey"] = std::move(losses);
  out["Weaker"] = to_json(answer.weaker);
  return agent::cli::pretty(out) + "\n";
}

}  // namespace simulator::rehearse
