// Runs operator commands and checks COMMAND: every command succeeds on a healthy cluster. A failure is excused if:
// - the target server, a leader and a majority were not connected from five seconds before the command until its end,
// - it ran on a client, and a fault was in effect anywhere in that time,
// - the leader's disk or the link to the leader was faulty, or
// - allocations could not be placed while a fault was in effect anywhere.
#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/algorithm/string/replace.hpp>

#include "core/base/text.hpp"
#include "simulator/drive/faults/director.hpp"
#include "simulator/rules/judging.hpp"
#include "simulator/rules/sound.hpp"
#include "simulator/scenario/cli_words.hpp"
#include "simulator/scenario/known_jobs.hpp"
#include "simulator/scenario/lacks.hpp"

namespace simulator {
namespace {

constexpr int exit_not_placed = 2;  // exit code of `job run` and similar commands when allocations could not be placed

// What kept the servers of the node's region from placing the job.
Symptoms failed_placement(const Cluster& cluster, NodeId node, const core::model::Job& job) {
  Symptoms out;
  const auto leader = cluster.established_leader(cluster.region_of(node));
  if (!leader) return out;
  cluster.server(*leader)->state().evals_of_job(job.namespace_.empty() ? "default" : job.namespace_, job.id,
                                                [&](const auto& eval) {
                                                  for (const auto& [group, metric] : eval->failed_tg_allocs)
                                                    out.placements.push_back(metric);
                                                  return true;
                                                });
  return out;
}

// The first `${NAME}` of the texts that stands for a kept value, but has none. Nomad's own variables have a dot or
// capitals. Standard input may be HCL or a script, so only the scenario's names count there.
std::string missing_value(const Scenario& scenario, const std::string& text, const std::string& input,
                          const std::map<std::string, std::string>& kept) {
  std::set<std::string> names;
  each_action(scenario, [&](Place, const Action& action) {
    const auto* const other = core::base::get_if<OperatorCommand>(&action);
    if (other != nullptr && !other->keep.empty()) names.insert("${" + other->keep + "}");
  });
  if (names.empty()) return "";
  static const re2::RE2 plain_name(R"((\$\{[a-z][a-z0-9_-]*\}))");
  re2::StringPiece rest(text);
  for (std::string name; re2::RE2::FindAndConsume(&rest, plain_name, &name);) names.insert(name);
  for (const std::string& name : names)
    if (!kept.contains(name) && (text.contains(name) || input.contains(name))) return name;
  return "";
}

std::string expected_output(const OperatorCommand& command) {
  std::string text = command.says + "\n";
  for (const TextList* const list : {&command.also_says, &command.omits, &command.matches})
    for (const std::string& one : list->all) text += one + "\n";
  return text;
}

std::string no_value_error(const std::string& line, const std::string& name) {
  return fmt::format("{}: {} has no value; an earlier command must succeed and name it with `keep`", line, name);
}

}  // namespace

void Director::act(const Doing& doing, const OperatorCommand& command) {
  if (const std::string name = missing_value(scenario_, command.words, command.input, kept_); !name.empty()) {
    // A trial may have left out the step that keeps the value.
    if (only_ != nullptr) return tell(fmt::format("{} has no value, so nomad {} is left out", name, command.words));
    scenario_error_ = no_value_error(scenario_.line_of(command.place), name);
    return;
  }
  Selector some;
  some.kind = Selector::Kind::random_servers;
  some.in = cluster_.regions().front();
  const std::vector<NodeId> who = those_up(command.on.empty() ? Selectors{some} : command.on);
  if (who.empty()) return tell(fmt::format("no agent is available for the command: nomad {}", command.words));
  tell(fmt::format("the operator runs a command on {}: nomad {}", cluster_.name(who.front()), command.words));
  Typed typed{who.front(), cluster_.world().now(), {}};
  for (std::size_t region = 0; region < cluster_.regions().size(); ++region) {
    typed.leaders.push_back(cluster_.established_leader(region));
    typed.hindered = typed.hindered || !typed.leaders.back() || hindered(typed.at, *typed.leaders.back());
  }
  typed_.push_back(typed.when);
  CommandLine::Command line{with_kept_values(command.words), command.folder, with_kept_values(command.input)};
  if (doing.lasts) line.streams_end = typed.when + draw(rng_, *doing.lasts);
  command_line_.run(line, who.front(), [this, &command, typed](const CommandLine::Ended& ended) {
    typed_.erase(std::find(typed_.begin(), typed_.end(), typed.when));
    judge(command, typed, ended);
  });
}

void Director::judge(const OperatorCommand& command, const Typed& typed, const CommandLine::Ended& ended) {
  std::string text = fmt::format("nomad {}: exit code {}", command.words, ended.exit);
  if (ended.exit != 0 && !ended.errors.empty()) text += fmt::format(" ({})", what_it_told(ended.errors));
  tell(text);
  const auto wrong = ended.exit == 0 || command.exit ? read_output(command, ended) : std::nullopt;
  if (command.show || wrong)
    for (std::string_view rest = ended.output; !rest.empty();) {
      const std::string_view line = rest.substr(0, rest.find('\n'));
      tell(fmt::format("  | {}", line));
      rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    }
  if (wrong) expectations_.fall(fmt::format("{}: {}; the command {}", scenario_.line_of(command.place), text, *wrong));
  const auto exit = static_cast<std::uint64_t>(ended.exit);
  if (command.exit) {
    // If the scenario expects the command to fail but all faults have already ended, accept any exit code.
    if (over_ && command.exit->low > 0) return;
    if (exit < command.exit->low || exit > command.exit->high)
      expectations_.fall(fmt::format("{}: {}; expected {}", scenario_.line_of(command.place), text, command.exit->low));
  } else if (const Judging judging("COMMAND"); !command.may_fail && judged(exit != 0) && !failed_command_ &&
                                               !excused("a fault", faults_excuse(typed, ended.exit))) {
    failed_command_ = fmt::format("{}: {}, run on {}; no fault explains the failure", scenario_.line_of(command.place),
                                  text, cluster_.name(typed.at));
    if (command.job)
      *failed_command_ += advice(scenario_, *command.job, failed_placement(cluster_, typed.at, *command.job));
  }
}

std::string Director::with_kept_values(std::string text) const {
  for (const auto& [name, value] : kept_) boost::replace_all(text, name, value);
  return text;
}

std::optional<std::string> Director::read_output(const OperatorCommand& command, const CommandLine::Ended& ended) {
  // A value may have been kept while the command ran.
  if (const std::string name = missing_value(scenario_, expected_output(command), "", kept_); !name.empty()) {
    if (only_ == nullptr) scenario_error_ = no_value_error(scenario_.line_of(command.place), name);
    return std::nullopt;
  }
  const std::string printed = ended.output + ended.errors;
  const auto wrong = [&](std::string_view what, const std::string& text) {
    return fmt::format("{} \"{}\"", what, with_kept_values(text));
  };
  if (!printed.contains(with_kept_values(command.says))) return wrong("did not print", command.says);
  for (const std::string& text : command.also_says.all)
    if (!printed.contains(with_kept_values(text))) return wrong("did not print", text);
  for (const std::string& text : command.omits.all)
    if (printed.contains(with_kept_values(text))) return wrong("printed", text);
  std::optional<std::string> group;
  for (const std::string& text : command.matches.all) {
    const re2::RE2 pattern(with_kept_values(text), re2::RE2::Quiet);
    if (!re2::RE2::PartialMatch(printed, pattern)) return wrong("printed nothing that matches", text);
    if (std::string found; !group && re2::RE2::PartialMatch(printed, pattern, &found)) group = std::move(found);
  }
  if (!command.keep.empty())
    kept_["${" + command.keep + "}"] = group.value_or(std::string(core::base::trimmed(ended.output)));
  return std::nullopt;
}

bool Director::hindered(NodeId asked, NodeId leader) const {
  const io_sim::World& world = cluster_.world();
  return !checkers::is_sound(world.disk(leader).faults()) ||
         (asked != leader && (!checkers::is_sound(world.network().link(asked, leader), CommandLine::patience) ||
                              !checkers::is_sound(world.network().link(leader, asked), CommandLine::patience)));
}

// Returns whether a fault can explain the command's failure. It checks every region, because commands can be forwarded
// and some commands query all regions.
bool Director::faults_excuse(const Typed& typed, int exit) const {
  if (typed.hindered || (exit == exit_not_placed && faults_.felt(typed.when))) return true;
  const TrueTime since = std::max(typed.when, TrueTime{} + command_calm) - command_calm;
  const io_sim::World& world = cluster_.world();
  for (std::size_t region = 0; region < typed.leaders.size(); ++region) {
    const NodeId leader = typed.leaders[region].value();
    checkers::ServerSet members = 0;
    int there = 0;  // number of servers connected to the leader now; the last sample in `health_` may be stale
    for (NodeId node = 0; node < cluster_.servers(); ++node) {
      if (cluster_.region_of(node) != region || cluster_.has_left(node)) continue;
      members |= checkers::ServerSet{1} << node;
      there += meet_now(node, leader) ? 1 : 0;
    }
    const bool restarted = world.runs_since(leader) > typed.when || world.runs_since(typed.at) > typed.when;
    if (restarted || 2 * there <= __builtin_popcount(members) || !meet_now(typed.at, leader) ||
        hindered(typed.at, leader) || health_.majority_since(members, leader, since) == 0)
      return true;
    // `health_` follows only servers.
    if (typed.at < cluster_.servers() ? !health_.meet_since(typed.at, leader, since)
                                      : world.runs_since(typed.at) > since || faults_.felt(since))
      return true;
  }
  return false;
}

bool Director::meet_now(NodeId a, NodeId b) const {
  const io_sim::World& world = cluster_.world();
  const auto runs = [&](NodeId node) { return world.is_up(node) && !world.is_paused(node); };
  return runs(a) && runs(b) && world.network().reaches(a, b) && world.network().reaches(b, a);
}

// Returns whether the run should keep waiting for an operator command or request. The wait for a command is limited,
// because some commands never exit.
bool Director::awaits_command() const {
  if (answers_due_ > 0) return true;
  return std::any_of(typed_.begin(), typed_.end(),
                     [&](TrueTime when) { return cluster_.world().now() < when + CommandLine::patience; });
}

}  // namespace simulator
