// The table of all rules. Runs, rehearsals and the debugger read it, and a test compares docs/reference/rules.md with
// it.
//
// Its rows are in watch/table.cpp. Those of the job rules are in jobs/list.cpp, which links without the agent.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "simulator/rules/rule.hpp"

namespace simulator::promises {
class Past;
class Promise;
struct Terms;
using MakePromise = std::unique_ptr<Promise>(const Terms& terms, const Past& past);
}  // namespace simulator::promises

namespace simulator::checkers {

struct RuleSetup;

enum class Scope {
  region,   // each region has an object, which sees the events of that region's nodes
  cluster,  // one object sees the events of all nodes
  jobs,     // each region has an object, which sees rows and processes
  none,     // another row's object reports this rule, or a workload or the run does
};

/// Rows may share a name, if separate classes check the parts of one rule.
struct RuleRow {
  std::string_view name;
  std::string_view sentence;
  Scope scope = Scope::none;
  /// For Scope::region and Scope::cluster. Returns null if the rule does not apply to the scenario.
  std::unique_ptr<Rule> (*make)(RuleSetup&) = nullptr;
  promises::MakePromise* make_promise = nullptr;  // for Scope::jobs
};

/// All rows, in the order in which they are checked.
std::span<const RuleRow> all_rules();
/// The rows with Scope::jobs.
std::span<const RuleRow> job_rules();
/// The sorted names of all rules.
std::vector<std::string_view> rule_names();
/// Whether `written`, a name from a replay file or a user, is the name of `rule` or of a retired rule that it replaces.
bool names_rule(std::string_view written, std::string_view rule);

}  // namespace simulator::checkers
