#include "simulator/report/junit.hpp"

#include <fmt/format.h>

#include "simulator/report/words.hpp"

namespace simulator::report {
namespace {

// XML 1.0 has no place for control characters, not even escaped.
std::string xml_escaped(std::string_view text, bool attribute = true) {
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '&')
      out += "&amp;";
    else if (c == '<')
      out += "&lt;";
    else if (c == '>')
      out += "&gt;";
    else if (c == '"')
      out += "&quot;";
    else if (attribute && c == '\n')
      out += "&#10;";  // a reader takes a bare one for a space
    else if (byte < 0x20 && c != '\t' && c != '\n')
      out += "?";
    else
      out += c;
  }
  return out;
}

std::string testcase(const ScenarioOutcome& scenario, const std::string& name, double seconds,
                     const std::string& inside) {
  return fmt::format(R"(    <testcase classname="{}" name="{}" file="{}" time="{:.3f}")", xml_escaped(scenario.name),
                     xml_escaped(name), xml_escaped(scenario.file), seconds) +
         (inside.empty() ? "/>\n" : ">\n" + inside + "    </testcase>\n");
}

std::string problem(const char* element, const std::string& type, const std::string& message, const std::string& text) {
  return fmt::format(R"(      <{0} type="{1}" message="{2}">{3}</{0}>)", element, xml_escaped(type),
                     xml_escaped(message), xml_escaped(text, false)) +
         "\n";
}

std::string testcase(const ScenarioOutcome& scenario, const SeedOutcome& seed) {
  std::string inside;
  if (seed.how == SeedOutcome::How::not_deterministic)
    inside = problem("error", "NOT DETERMINISTIC", seed.difference, "replay: " + seed.replay);
  else if (seed.how == SeedOutcome::How::fell)
    inside = problem("failure", first_invariant(seed), first_line(seed), details(seed));
  const std::string others = seed.runs == 1 ? "" : fmt::format(" and {} more runs with the same result", seed.runs - 1);
  return testcase(scenario, fmt::format("seed {}{}", seed.seed, others), seed.wall_seconds, inside);
}

// `what` is "SUBJECT was never placed: CAUSE", or another finding before the colon.
std::string name_of_unproven(const std::string& what) {
  const std::size_t unplaced = what.find(" was never placed");
  return unplaced == std::string::npos ? what.substr(0, what.find(": ")) : what.substr(0, unplaced) + " is placed";
}

}  // namespace

std::string junit_xml(const Report& report) {
  std::string suites;
  std::uint64_t all = 0, all_failures = 0, all_errors = 0;
  double all_seconds = 0;
  for (const ScenarioOutcome& scenario : report.scenarios) {
    std::string cases;
    std::uint64_t tests = 0;
    std::uint64_t held_kept = 0, failures = scenario.coverage_missing.size(), errors = scenario.wrong.empty() ? 0 : 1;
    const auto add = [&](const std::string& one) {
      cases += one;
      ++tests;
    };
    if (!scenario.wrong.empty())
      add(testcase(scenario, "scenario", 0, problem("error", "SCENARIO", scenario.wrong, scenario.wrong)));
    for (const SeedOutcome& seed : scenario.kept) {
      if (seed.how == SeedOutcome::How::unproven) continue;  // its jobs follow
      add(testcase(scenario, seed));
      held_kept += seed.how == SeedOutcome::How::held ? 1 : 0;
      failures += seed.how == SeedOutcome::How::fell ? 1 : 0;
      errors += seed.how == SeedOutcome::How::not_deterministic ? 1 : 0;
    }
    if (scenario.held > held_kept)
      add(testcase(scenario, fmt::format("{} runs that held", scenario.held - held_kept), scenario.wall_seconds, ""));
    for (const NeverReached& missing : scenario.coverage_missing)
      add(testcase(
          scenario, "coverage: " + missing.point, 0,
          problem("failure", "COVERAGE", "never reached: " + missing.text(),
                  fmt::format("None of the {} seeds reached this required coverage point.", scenario.seeds()))));
    for (const NeverPlaced& job : scenario.never_placed)
      add(testcase(scenario, name_of_unproven(job.what), 0,
                   problem("failure", "UNPROVEN", job.what, "replay: " + job.replay)));
    failures += scenario.never_placed.size();
    const bool some_unproven = scenario.unproven > 0 && scenario.never_placed.empty();
    if (some_unproven)
      add(testcase(scenario, fmt::format("{} unproven runs", scenario.unproven), 0,
                   "      <skipped message=\"a job was never placed in these runs\"/>\n"));
    const int skipped = (scenario.cut_short ? 1 : 0) + (some_unproven ? 1 : 0);
    if (scenario.cut_short)
      add(testcase(scenario, "remaining runs", 0,
                   "      <skipped message=\"the campaign ended before all runs were done\"/>\n"));
    std::string properties;
    for (const auto& [point, count] : scenario.coverage)
      properties += fmt::format(R"(      <property name="{}" value="{}"/>)", xml_escaped(point), count) + "\n";
    suites += fmt::format(
        R"(  <testsuite name="{}" file="{}" tests="{}" failures="{}" errors="{}" skipped="{}" time="{:.3f}">)",
        xml_escaped(scenario.name), xml_escaped(scenario.file), tests, failures, errors, skipped,
        scenario.wall_seconds);
    suites += "\n";
    if (!properties.empty()) suites += "    <properties>\n" + properties + "    </properties>\n";
    suites += cases + "  </testsuite>\n";
    all += tests;
    all_failures += failures;
    all_errors += errors;
    all_seconds += scenario.wall_seconds;
  }
  return fmt::format(
             "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
             R"(<testsuites name="nomad-sim" tests="{}" failures="{}" errors="{}" time="{:.3f}">)",
             all, all_failures, all_errors, all_seconds) +
         "\n" + suites + "</testsuites>\n";
}

}  // namespace simulator::report
