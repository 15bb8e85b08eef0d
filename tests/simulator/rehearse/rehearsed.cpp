#include "tests/simulator/rehearse/rehearsed.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "core/jobspec/connect.hpp"
#include "core/jobspec/jobspec.hpp"
#include "simulator/tools/rehearse/answer.hpp"
#include "simulator/tools/rehearse/rehearsal.hpp"

namespace tests::rehearse {
namespace {

using namespace simulator::rehearse;

JobRef submitted_job(const std::string& file) {
  model::Job job = core::jobspec::parse_job(file, "update.nomad").value();
  core::jobspec::canonicalize(job);
  core::jobspec::add_proxies(job);
  core::jobspec::add_implied_constraints(job);
  return std::make_shared<const model::Job>(std::move(job));
}

Plot plot_of(const Trial& trial, Replica& replica, Capture& capture) {
  Notes& notes = capture.notes;
  Plot out;
  out.scenario.until = trial.length;
  for (const auto& [job, time] : trial.stated_starts) out.scenario.tasks[job].starts_in = {time, time};
  for (const std::string& text : trial.expectations) out.expectations.push_back(parse_expected(text).value());
  const auto selected = [&](const Agents& agents) {
    return selectors_of(replica.members, select(replica.members, agents.in_flags, notes).value());
  };
  if (!trial.cut_off.in_flags.empty()) {
    simulator::Partition partition;
    const auto sides = select_sides(replica.members, trial.cut_off.in_flags + " | rest", notes);
    for (const Selection& side : sides.value()) partition.sides.sides.push_back(selectors_of(replica.members, side));
    out.scenario.timeline.push_back(at_once(std::move(partition)));
  }
  if (!trial.drained.in_flags.empty())
    out.scenario.timeline.push_back(
        at_once(simulator::Drain{selected(trial.drained), {trial.drain_deadline, trial.drain_deadline}}));
  if (!trial.killed.in_flags.empty())
    out.scenario.timeline.push_back(at_once(simulator::PowerLoss{selected(trial.killed)}));
  if (!trial.updated.empty()) {
    const JobRef job = as_submitted_to_nomad(submitted_job(trial.update), capture);
    out.registrations.push_back({{}, replica.stand_ins.of(job, trial.update_fails)});
  }
  return out;
}

}  // namespace

Outcome rehearsed(const Trial& trial, Capture capture) {
  Replica replica(capture, "rack", false);
  const Plot plot = plot_of(trial, replica, capture);
  Rehearsal rehearsal(replica, plot, trial.seed + 1'000'000);
  if (std::string error = rehearsal.warm_up(); !error.empty()) return {.error = std::move(error)};
  Outcome out = rehearsal.play();
  add_new(out.assumptions, capture.notes.assumptions);
  add_new(out.doubts, capture.notes.doubts);
  return out;
}

std::string verdict_of(const Outcome& outcome, const std::string& expectation) {
  if (std::ranges::count(outcome.failed, expectation, &FailedExpectation::expectation) > 0) return "FAILED";
  return outcome.is_unproven(expectation) ? "UNPROVEN" : "HELD";
}

std::string printed(const Outcome& outcome) { return text_of(Answer{.outcome = outcome}, true); }

}  // namespace tests::rehearse
