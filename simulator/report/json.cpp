#include "simulator/report/json.hpp"

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

namespace simulator::report {
namespace {

namespace json = boost::json;

constexpr int report_format = 1;

json::object visitors_of(const VisitsByName& all) {
  const auto seconds = [](std::optional<core::Duration> span) -> json::value {
    if (!span) return nullptr;
    return static_cast<double>(std::chrono::round<std::chrono::milliseconds>(*span).count()) / 1000;
  };
  json::object out;
  for (const auto& [name, visits] : all) {
    json::object excuses;
    for (const auto& [excuse, span] : visits.excuses) excuses[excuse] = seconds(span);
    out[name] = json::object{{"visited_seconds", seconds(visits.visited)},
                             {"failed_seconds", seconds(visits.failed)},
                             {"first_failure_seconds", seconds(visits.first_failure)},
                             {"last_failure_seconds", seconds(visits.last_failure)},
                             {"excuses", std::move(excuses)}};
  }
  return out;
}

json::array proof_lines_of(const std::vector<ProofLine>& lines) {
  json::array out;
  for (const ProofLine& line : lines) {
    json::object one{{"at_ns", line.at.count()}, {"what", line.what}};
    if (!line.operation.empty()) one["operation"] = line.operation;
    if (!line.place.empty()) one["place"] = line.place;
    out.push_back(std::move(one));
  }
  return out;
}

json::object proof_of(const Proof& proof) {
  json::array causes;
  for (const ProvedCause& cause : proof.causes)
    causes.push_back(json::object{{"invariant", cause.invariant},
                                  {"steps", proof_lines_of(cause.steps)},
                                  {"failed_timings", cause.timings.size()},
                                  {"minimal", cause.is_minimal}});
  return {{"result", name(proof.result)},        {"remark", proof.remark},      {"trials", proof.trials},
          {"timings", Proof::timings},           {"causes", std::move(causes)}, {"kept", proof_lines_of(proof.kept)},
          {"chain", proof_lines_of(proof.chain)}};
}

json::object seed_of(const SeedOutcome& seed) {
  static constexpr const char* how[] = {"held", "fell", "not-deterministic", "unproven"};
  json::object out;
  out["seed"] = seed.seed;
  out["verdict"] = how[static_cast<std::size_t>(seed.how)];
  out["runs"] = seed.runs;
  json::array failures;
  for (const Failure& failure : seed.failures)
    failures.push_back(
        json::object{{"invariant", failure.invariant}, {"at_ns", failure.at.count()}, {"what", failure.what}});
  out["failures"] = std::move(failures);
  if (!seed.unplaced.empty()) out["unplaced"] = json::array(seed.unplaced.begin(), seed.unplaced.end());
  if (!seed.difference.empty()) out["difference"] = seed.difference;
  if (!seed.cause.empty()) out["cause"] = seed.cause;
  if (seed.proof) out["proof"] = proof_of(*seed.proof);
  out["replay"] = seed.replay;
  if (!seed.serve.empty()) out["serve"] = seed.serve;
  out["trace"] = fmt::format("{:016x}", seed.trace_hash);
  out["events"] = seed.events;
  out["servers"] = seed.servers;
  out["clients"] = seed.clients;
  out["virtual_ns"] = seed.virtual_time.count();
  out["seconds"] = seed.wall_seconds;
  if (!seed.visits.empty()) out["visitors"] = visitors_of(seed.visits);
  return out;
}

}  // namespace

std::string json_text(const Report& report) {
  json::array scenarios;
  bool passed = true;
  bool complete = true;
  for (const ScenarioOutcome& scenario : report.scenarios) {
    passed = passed && scenario.passed();
    complete = complete && !scenario.cut_short;
    json::object out;
    out["name"] = scenario.name;
    out["file"] = scenario.file;
    out["passed"] = scenario.passed();
    out["complete"] = !scenario.cut_short;
    if (!scenario.wrong.empty()) out["error"] = scenario.wrong;
    out["held"] = scenario.held;
    out["unproven"] = scenario.unproven;
    out["fell"] = scenario.fell;
    out["not_deterministic"] = scenario.not_deterministic;
    out["seconds"] = scenario.wall_seconds;
    out["node_seconds"] = scenario.node_seconds;
    if (!scenario.visits.empty()) out["visitors"] = visitors_of(scenario.visits);
    json::object coverage;
    for (const auto& [point, count] : scenario.coverage) coverage[point] = count;
    out["coverage"] = std::move(coverage);
    json::array missing;
    for (const NeverReached& one : scenario.coverage_missing) missing.emplace_back(one.point);
    out["coverage_missing"] = std::move(missing);
    json::array never_placed;
    for (const NeverPlaced& job : scenario.never_placed)
      never_placed.push_back(json::object{{"what", job.what}, {"replay", job.replay}});
    out["never_placed"] = std::move(never_placed);
    json::array seeds;
    for (const SeedOutcome& seed : scenario.kept) seeds.push_back(seed_of(seed));
    out["seeds"] = std::move(seeds);
    scenarios.push_back(std::move(out));
  }
  return json::serialize(json::object{{"format", report_format},
                                      {"version", report.version},
                                      {"passed", passed},
                                      {"complete", complete},
                                      {"scenarios", std::move(scenarios)}}) +
         "\n";
}

}  // namespace simulator::report
