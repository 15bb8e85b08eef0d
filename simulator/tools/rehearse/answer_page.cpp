// Writes the data of an answer's page. simulator/report/page/answer.js lays it out.
#include <algorithm>

#include <boost/json/serialize.hpp>

#include "simulator/report/page/source.hpp"
#include "simulator/tools/rehearse/answer.hpp"
#include "simulator/tools/rehearse/wording.hpp"

namespace simulator::rehearse {
namespace {

using JsonList = boost::json::array;
using JsonObject = boost::json::object;

constexpr std::size_t max_detailed_losses = 200;

JsonList list_of_texts(const std::vector<std::string>& texts) { return JsonList(texts.begin(), texts.end()); }

JsonList list_of_rows(const std::vector<agent::cli::Row>& rows) {
  JsonList out;
  for (const agent::cli::Row& row : rows) out.push_back(list_of_texts(row));
  return out;
}

double in_seconds(Duration span) { return std::chrono::duration<double>(span).count(); }

JsonList bars_of(const Outcome& outcome) {
  JsonList out;
  for (const GroupOutcome& group : groups_by_harm(outcome)) {
    if (!group.stays_up()) continue;
    JsonList steps;
    for (const ServingStep& step : group.serving) steps.push_back(JsonList{in_seconds(step.at), step.instances});
    out.push_back(JsonObject{{"name", group.name()},
                             {"count", is_gone(group) ? std::max(group.count, 1) : group.count},
                             {"restarted", group.restarted},
                             {"steps", std::move(steps)}});
  }
  return out;
}

JsonObject details_of(const Outcome& outcome) {
  JsonList chains;
  for (const Chain& chain : outcome.chains) chains.push_back(list_of_texts(chain.links));
  JsonList data;
  for (const DataLoss& loss : outcome.data) data.push_back(JsonObject{{"text", loss.text()}, {"lost", loss.is_lost}});
  return {{"bars", bars_of(outcome)},
          {"chains", std::move(chains)},
          {"data", std::move(data)},
          {"preempted", list_of_texts(preemption_texts(outcome))},
          {"visitors", list_of_texts(visitor_texts(outcome))},
          {"groups", list_of_rows(group_rows(outcome))}};
}

JsonObject story_data(const Outcome& outcome) {
  JsonObject out = details_of(outcome);
  Outcome harm = outcome;
  harm.failed.clear();
  out["consequences"] = list_of_texts(consequences_of(harm));
  out["leader"] = leader_text(outcome);
  out["rollouts"] = list_of_texts(rollout_texts(outcome));
  out["moves"] = list_of_rows(move_rows(outcome));
  out["seed"] = std::to_string(outcome.seed);
  std::vector<agent::cli::Row> events{{"Time", "Event"}};
  for (const Line& line : outcome.story) events.push_back({span_text(line.at), line.text});
  out["events"] = list_of_rows(events);
  return out;
}

JsonObject survey_data(const std::vector<SurveyedLoss>& losses) {
  JsonList list;
  for (const SurveyedLoss& loss : losses) {
    JsonObject one{{"what", loss.what},
                   {"kill", loss.kill},
                   {"like", loss.same_as},
                   {"consequences", list_of_texts(consequences_of(loss.outcome))}};
    if (list.size() < max_detailed_losses) one["details"] = details_of(loss.outcome);
    if (loss.remedy)
      one["remedy"] =
          JsonObject{{"changes", list_of_texts(loss.remedy->changes)}, {"limits", limits_text(*loss.remedy)}};
    list.push_back(std::move(one));
  }
  return {{"summary", weak_spots_text(losses)},
          {"remarks", list_of_texts(survey_remarks(losses))},
          {"losses", std::move(list)}};
}

}  // namespace

std::string page_of(const Answer& answer, const std::string& timeline) {
  std::string verdict = verdict_of(answer);
  std::ranges::replace(verdict, ' ', '-');
  JsonList expectations;
  for (const Judgement& one : judgements_of(answer))
    expectations.push_back(
        JsonObject{{"text", one.expectation}, {"result", one.verdict}, {"odds", one.odds}, {"why", one.why}});
  JsonList doubts;
  for (const std::string& doubt : answer.outcome.doubts)
    doubts.push_back(JsonObject{{"text", doubt}, {"decisive", is_decisive(answer, doubt)}});
  JsonObject data{{"verdict", verdict},
                  {"exit", exit_code_of(answer)},
                  {"heading", heading_text(answer)},
                  {"length", in_seconds(answer.length)},
                  {"expectations", std::move(expectations)},
                  {"doubts", std::move(doubts)},
                  {"weaker", list_of_texts(answer.weaker)},
                  {"risks", list_of_texts(answer.outcome.risks)},
                  {"assumptions", list_of_texts(answer.outcome.assumptions)}};
  if (answer.survey.empty())
    data["story"] = story_data(answer.outcome);
  else
    data["survey"] = survey_data(answer.survey);
  data["timeline"] = timeline;
  return report::filled_page(report::answer_html(), report::answer_css(), report::answer_js(),
                             boost::json::serialize(data));
}

}  // namespace simulator::rehearse
