#include "simulator/tools/rehearse/doubt_list.hpp"

#include <algorithm>

#include "simulator/report/story.hpp"

namespace simulator::rehearse {
namespace {

bool may_not_recover(const GroupOutcome& group, const Uncertainty& uncertainty, Duration length) {
  const bool may_be_late =
      uncertainty.delay > Duration{} && !group.serving.empty() && group.serving.back().at + uncertainty.delay > length;
  return uncertainty.recovery || (group.stays_up() && may_be_late);
}

bool touches(const Expected& expected, const GroupOutcome& group, const Uncertainty& uncertainty,
             const Outcome& outcome, Duration length) {
  using enum Expected::Kind;
  switch (expected.kind) {
    case leader:
      return false;
    case room:
    case data:
    case no_preemption:
      return uncertainty.placement;
    case counts:
      return uncertainty.lowest && group.stays_up();
    case at_least:
    case total_at_least:
      return uncertainty.lowest && expected.least > 0 && is_about(expected, group);
    case deployed:
      return uncertainty.recovery && std::ranges::count(outcome.rollouts, group.job, &Rollout::job) > 0;
    case recovered:
      break;
  }
  // A group that is new has never been below its count.
  const bool may_be_slow = expected.within && group.stays_up() && (group.before > 0 || group.runs_below_count > 0) &&
                           (uncertainty.outages || group.below_count_for + uncertainty.delay > *expected.within);
  return may_be_slow || may_not_recover(group, uncertainty, length);
}

// The expectations of a scenario file may be about anything, so only their time is considered.
bool touches(const Scenario& scenario, const GroupOutcome& group, const Uncertainty& uncertainty) {
  const auto is_about_the_end = [](const Expectation& one) {
    return std::holds_alternative<AtTheEnd>(one.what) || std::holds_alternative<JobAtTheEnd>(one.what);
  };
  if (scenario.expect.empty()) return false;
  return !std::ranges::all_of(scenario.expect, is_about_the_end) || uncertainty.placement ||
         may_not_recover(group, uncertainty, scenario.until);
}

}  // namespace

std::vector<std::string> DoubtList::touched_by(const GroupOutcome& group, const Uncertainty& uncertainty) const {
  std::vector<std::string> out;
  for (const Expected& expected : plot_.expectations)
    if (touches(expected, group, uncertainty, outcome_, plot_.scenario.until)) out.push_back(expected.text);
  if (touches(plot_.scenario, group, uncertainty)) out.push_back(plot_.scenario.file);
  std::erase_if(out, [&](const std::string& expectation) {
    return std::ranges::count(outcome_.failed, expectation, &FailedExpectation::expectation) > 0;
  });
  return out;
}

void DoubtList::add(const GroupOutcome& group, const Sentence& sentence, const Uncertainty& uncertainty) {
  const std::vector<std::string> touched = touched_by(group, uncertainty);
  Doubt& doubt = doubts_[{touched.empty(), sentence.before, sentence.after}];
  doubt.topic = sentence.topic;
  add_new(doubt.groups, {group.name()});
  add_new(doubt.expectations, touched);
}

void DoubtList::add_if_touching(const GroupOutcome& group, const Sentence& sentence, const Uncertainty& uncertainty) {
  if (!touched_by(group, uncertainty).empty()) add(group, sentence, uncertainty);
}

void DoubtList::finish() && {
  for (auto& [key, doubt] : doubts_) {
    outcome_.doubts.push_back(std::get<1>(key) + list_text(doubt.groups) + std::get<2>(key));
    outcome_.doubt_scopes.push_back({outcome_.doubts.back(), std::move(doubt.expectations), doubt.topic});
  }
}

}  // namespace simulator::rehearse
