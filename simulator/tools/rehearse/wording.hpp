// The sentences and tables that the text and the page of an answer share.
#pragma once

#include <string>
#include <vector>

#include "agent/cli/output/columns.hpp"
#include "simulator/tools/rehearse/answer.hpp"

namespace simulator::rehearse {

/// "Rehearsal of 10m00s in region global: 3 servers, ...".
std::string heading_text(const Answer& answer);
/// "held", "failed", "unproven" or "no expectations". It follows from the exit code.
std::string verdict_of(const Answer& answer);

struct Judgement {
  std::string expectation;
  std::string verdict;  // "HELD", "FAILED" or "UNPROVEN"
  std::string odds;     // see odds_text()
  std::string why;      // for a failed expectation
};
std::vector<Judgement> judgements_of(const Answer& answer);
/// Returns true if the doubt touches an expectation, or if there are no expectations.
bool is_decisive(const Answer& answer, const std::string& doubt);

/// Returns the groups, with the worst first.
std::vector<GroupOutcome> groups_by_harm(const Outcome& outcome);
// The first row of each table holds the column headings.
std::vector<agent::cli::Row> group_rows(const Outcome& outcome);
std::vector<agent::cli::Row> move_rows(const Outcome& outcome);

/// Returns one sentence for each group that was preempted.
std::vector<std::string> preemption_texts(const Outcome& outcome);
std::vector<std::string> visitor_texts(const Outcome& outcome);
std::vector<std::string> rollout_texts(const Outcome& outcome);
std::string leader_text(const Outcome& outcome);

/// "Weak spots: 2 of 9 losses. In the other cases, ...".
std::string weak_spots_text(const std::vector<SurveyedLoss>& losses);
/// Says how many losses were skipped and how many weak spots have no remedy yet. Empty if there are none.
std::vector<std::string> survey_remarks(const std::vector<SurveyedLoss>& losses);
/// Says what a remedy does not achieve. Empty if it removes the weak spot beyond doubt.
std::string limits_text(const Remedy& remedy);

}  // namespace simulator::rehearse
