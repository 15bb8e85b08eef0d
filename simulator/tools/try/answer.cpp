#include "simulator/tools/try/answer.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <set>

#include "agent/cli/json.hpp"
#include "simulator/report/story.hpp"
#include "simulator/tools/commands/commands.hpp"

namespace simulator::trial {
namespace {

namespace json = boost::json;

constexpr std::array step_names{"deployment", "update", "drain", "lost node"};
constexpr std::array level_names{"ok", "warning", "unproven", "failed"};

const char* name_of(Step::Kind kind) { return step_names.at(static_cast<std::size_t>(kind)); }
const char* name_of(Finding::Level level) { return level_names.at(static_cast<std::size_t>(level)); }

const char* verdict_of(int exit_code) {
  return exit_code == commands::exit_held ? "HELD" : exit_code == commands::exit_fell ? "FELL" : "UNPROVEN";
}

double in_seconds(core::Duration duration) {
  return static_cast<double>(std::chrono::round<std::chrono::milliseconds>(duration).count()) / 1000;
}

// Names and task events come from the job file, and must not act on a terminal or break a line.
std::string printed_line(std::string text) {
  std::ranges::replace_if(text, [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; }, ' ');
  return text + '\n';
}

std::string sentence_of(const core::model::Job& job, const Finding& finding) {
  std::string out = fmt::format("{}.{} {}", job.id, finding.group, finding.what);
  if (!finding.blame.cause.empty()) out += ": " + finding.blame.cause;
  if (!finding.blame.remedy.empty()) out += "; " + finding.blame.remedy;
  return out;
}

json::object finding_json(const core::model::Job& job, const Finding& finding) {
  return {{"step", name_of(finding.step)},
          {"node", finding.node},
          {"group", finding.group},
          {"level", name_of(finding.level)},
          {"text", sentence_of(job, finding)},
          {"blame", finding.blame.code},
          {"cause", finding.blame.cause},
          {"remedy", finding.blame.remedy},
          {"serving_before", finding.serving_before},
          {"fewest_serving", finding.fewest_serving},
          {"serving_after", finding.serving_after},
          {"outage_seconds", in_seconds(finding.outage)},
          {"failed_request_seconds", in_seconds(finding.failed_requests)},
          {"last_failed_request_seconds",
           finding.last_failed_request ? json::value(in_seconds(*finding.last_failed_request)) : json::value()}};
}

// One line for each group in each step, although it may have several findings.
std::string visitor_lines(const core::model::Job& job, const std::vector<Finding>& findings) {
  std::string out;
  for (const Finding& finding : findings) {
    if (!finding.last_failed_request) continue;
    const std::string line = printed_line(fmt::format(
        "visitor  {}: {}.{} had {:.1f} s of failed requests, the last after {:.1f} s", name_of(finding.step), job.id,
        finding.group, in_seconds(finding.failed_requests), in_seconds(*finding.last_failed_request)));
    if (!out.contains(line)) out += line;
  }
  return out;
}

}  // namespace

int Answer::exit_code() const {
  const auto has = [&](Finding::Level level) { return std::ranges::count(findings, level, &Finding::level) > 0; };
  if (has(Finding::Level::failed)) return commands::exit_fell;
  const bool is_unproven = has(Finding::Level::unproven) || trial.result.unproven() || !request.doubts.empty() ||
                           !trial.result.violations.empty();
  return is_unproven ? commands::exit_uncovered : commands::exit_held;
}

std::string Answer::text(bool with_assumptions) const {
  std::string out;
  std::vector<Finding> ordered = findings;
  std::ranges::stable_sort(ordered, {}, &Finding::is_of_single_instance);
  std::set<std::string> warned;
  for (const Finding& finding : ordered)
    if (finding.level != Finding::Level::warning || finding.is_of_single_instance ||
        warned.insert(sentence_of(request.job, finding)).second)
      out += printed_line(
          fmt::format("{:<9}{}: {}", name_of(finding.level), name_of(finding.step), sentence_of(request.job, finding)));
  out += visitor_lines(request.job, findings);
  if (!ordered.empty() && ordered.back().is_of_single_instance)
    out += fmt::format(
        "note     a single instance is down while it is replaced, and loses what it keeps outside volumes{}\n",
        ordered.back().level == Finding::Level::failed ? "; --accept-single-instance accepts that" : "");
  for (const checkers::Violation& violation : trial.result.violations)
    out += printed_line(fmt::format("{:<9}the simulator's rule {} at {}: {}", name_of(Finding::Level::unproven),
                                    violation.invariant, time_text(violation.at), violation.what));
  for (const std::string& doubt : request.doubts)
    out += printed_line(fmt::format("{:<9}{}", name_of(Finding::Level::unproven), doubt));
  if (with_assumptions)
    for (const std::string& assumption : trial.assumptions) out += printed_line("assumed  " + assumption + '.');
  return out +
         printed_line(fmt::format("{}: {}  {}  seed {}  trace {:016x}", request.job.id, verdict_of(exit_code()),
                                  counted(trial.result.clients, "client"), request.seed, trial.result.trace_hash));
}

std::string Answer::json_text() const {
  json::array all_findings;
  for (const Finding& finding : findings) all_findings.push_back(finding_json(request.job, finding));
  json::array violations;
  for (const checkers::Violation& violation : trial.result.violations)
    violations.push_back(json::object{{"rule", violation.invariant}, {"text", violation.what}});
  return agent::cli::pretty(
             json::object{{"job", request.job.id},
                          {"namespace", request.job.namespace_},
                          {"verdict", verdict_of(exit_code())},
                          {"clients", trial.result.clients},
                          {"seed", request.seed},
                          {"trace", fmt::format("{:016x}", trial.result.trace_hash)},
                          {"findings", std::move(all_findings)},
                          {"violations", std::move(violations)},
                          {"doubts", json::array(request.doubts.begin(), request.doubts.end())},
                          {"assumptions", json::array(trial.assumptions.begin(), trial.assumptions.end())}}) +
         '\n';
}

int exit_code_of(const Refusal& refusal) {
  return refusal.kind == Refusal::Kind::invalid ? commands::exit_scenario : commands::exit_uncovered;
}

std::string json_text_of(const Refusal& refusal) {
  const char* const verdict = refusal.kind == Refusal::Kind::invalid ? "INVALID" : "UNPROVEN";
  return agent::cli::pretty(json::object{{"verdict", verdict}, {"error", refusal.reason}}) + '\n';
}

}  // namespace simulator::trial
