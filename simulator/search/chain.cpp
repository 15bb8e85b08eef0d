#include "simulator/search/chain.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

namespace simulator::search {
namespace {

constexpr std::size_t max_chain_lines = 24;

// The story tells of jobs when the servers commit them, and not of a fault that found no node.
std::string untold_text(const Action& action) {
  if (const auto* run = core::base::get_if<RunJob>(&action)) return "an operator runs " + run->file;
  if (const auto* stop = core::base::get_if<StopJob>(&action)) return "an operator stops job " + stop->id;
  return "an entry of the scenario is carried out";
}

report::ProofLine described(const Scenario& scenario, const RunLog& log, const RunLog::Step& step) {
  report::ProofLine out{step.at - TrueTime{}, "a step of the workload", text_of(step.operation)};
  const auto describe = [&](const auto& entry) {
    out.what = untold_text(entry.action);
    out.place = scenario.line_of(entry.place);
  };
  const std::size_t entry = step.operation.entry;
  if (entry < scenario.timeline.size())
    describe(scenario.timeline[entry]);
  else if (entry < scenario.timeline.size() + scenario.nemeses.size())
    describe(scenario.nemeses[entry - scenario.timeline.size()]);
  if (step.line) out.what = log.story[*step.line].text;
  return out;
}

// Keeps the operations and the latest of the other lines.
void shorten_chain(std::vector<report::ProofLine>& chain) {
  std::size_t excess = chain.size() > max_chain_lines + 1 ? chain.size() - max_chain_lines : 0;
  std::vector<report::ProofLine> out;
  std::size_t omitted = 0;
  for (report::ProofLine& line : chain) {
    if (excess == 0 || !line.operation.empty() || &line == &chain.back()) {
      omitted = 0;
      out.push_back(std::move(line));
      continue;
    }
    --excess;
    if (omitted++ == 0) out.push_back({line.at, ""});
    out.back().what = fmt::format("({} omitted)", counted(omitted, "line"));
  }
  chain = std::move(out);
}

}  // namespace

std::vector<report::ProofLine> described_operations(const Scenario& scenario, const RunLog& log,
                                                    const Operations& wanted) {
  std::vector<report::ProofLine> out;
  for (const RunLog::Step& step : log.steps)
    if (wanted.contains(step.operation)) out.push_back(described(scenario, log, step));
  return out;
}

std::vector<report::ProofLine> chain_to_failure(const Scenario& scenario, const RunLog& log, const RunLog& without,
                                                const Operations& cause, const checkers::Violation& failure) {
  std::vector<report::ProofLine> out = described_operations(scenario, log, cause);
  const TrueTime from = out.empty() ? TrueTime{} : TrueTime{} + out.front().at;
  for (report::ProofLine& line : out) line.place.clear();
  std::multiset<std::string_view> usual;
  for (const StoryLine& line : without.story)
    if (line.at >= from && line.at <= failure.at) usual.insert(line.text);
  std::set<std::size_t> of_cause;
  for (const RunLog::Step& step : log.steps)
    if (step.line && cause.contains(step.operation)) of_cause.insert(*step.line);
  for (std::size_t number = 0; number < log.story.size(); ++number) {
    const StoryLine& line = log.story[number];
    if (line.at >= from && !of_cause.contains(number) && usual.extract(line.text).empty())
      out.push_back({line.at - TrueTime{}, line.text});
  }
  // Some rules judge after the run has ended.
  std::erase_if(out, [&](const report::ProofLine& line) { return line.at > failure.at - TrueTime{}; });
  out.push_back({failure.at - TrueTime{}, fmt::format("{} fails: {}", failure.invariant, failure.what)});
  std::ranges::stable_sort(out, {}, &report::ProofLine::at);
  shorten_chain(out);
  return out;
}

void note_changed_steps(std::vector<report::ProofLine>& steps, const std::vector<report::ProofLine>& chain) {
  for (report::ProofLine& step : steps) {
    const auto tried = std::ranges::find(chain, step.operation, &report::ProofLine::operation);
    if (step.place.empty() && tried != chain.end() && tried->what != step.what)
      step.what += "; without the other steps: " + tried->what;
  }
}

}  // namespace simulator::search
