#include "simulator/tools/commands/commands.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>

#include "core/base/release.hpp"
#include "simulator/scenario/problem.hpp"
#include "simulator/search/build_id.hpp"
#include "simulator/tools/commands/histories.hpp"

namespace simulator::commands {
namespace {

void print_help() {
  fmt::print(
      "nomad-sim: simulate clusters of real agents in one process, reproducibly from a seed\n\nUsage: nomad-sim [run] "
      "SCENARIO... [options]\n       nomad-sim COMMAND [options]\n\nCommands\n");
  for (const Command& command : all()) fmt::print("  {:<10}{}\n", command.name, command.help);
  fmt::print(
      "\nRun nomad-sim COMMAND --help for a command's options, or nomad-sim --version for the build.\n\nExit codes\n  "
      "0  every invariant held\n  1  an invariant failed\n  2  invalid scenario, file or command line\n  3  not "
      "deterministic: two runs with the same choices differed\n  4  unproven: a job never ran, or a `require` "
      "was not met\n  5  stopped early by the time limit or a signal\n");
}

const Command* find(std::string_view name) {
  const auto found = std::find_if(all().begin(), all().end(), [&](const Command& c) { return c.name == name; });
  return found == all().end() ? nullptr : &*found;
}

// A word that is no file was most likely to be a command.
bool is_misspelt_command(const std::string& word, std::string& near) {
  std::error_code ignored;
  if (word.starts_with('-') || word.find_first_of("./") != std::string::npos) return false;
  if (std::filesystem::exists(word, ignored)) return false;
  std::vector<std::string_view> names;
  for (const Command& command : all()) names.push_back(command.name);
  near = nearest(word, names);
  return true;
}

// The command that an option stands before, unless a file is called so.
const Command* named_late(const std::vector<std::string>& arguments) {
  if (!arguments[1].starts_with('-')) return nullptr;
  for (std::size_t i = 2; i < arguments.size(); ++i) {
    std::error_code ignored;
    const Command* const command = find(arguments[i]);
    if (command != nullptr && !std::filesystem::exists(arguments[i], ignored)) return command;
  }
  return nullptr;
}

}  // namespace

const std::vector<Command>& all() {
  static const std::vector<Command> table{
      {"run", "run scenarios from seeds and check every invariant", run},
      {"hunt", "search all worlds and scenarios for failures, with fresh seeds", hunt},
      {"try", "play a deployment, an update, a drain and a lost node with one job file", try_job},
      {"replay", "replay a failed run or a recording from `nomad agent -record`", replay},
      {"rehearse", "simulate changes or failures on a copy of a real cluster and report the impact", rehearse_story},
      {"schema", "print the JSON Schema of scenario files, for editors", schema},
      {"shard", "run one part of a campaign on a worker (started by `run --on`)", shard},
      {"shrink", "minimise a replay file further", shrink},
      {"debug", "step forward and backward through a run, inspect its state and fork it", debug},
      {"serve", "serve the HTTP API and the web UI of a simulated cluster at one moment of a run", serve_run},
      {"explore", "check every event order of a few Raft servers, up to a given depth", explore},
      {"gossip", "run property tests on small gossip pools", gossip},
      {"jobs", "run property tests on the servers with random jobs and operator commands", jobs},
      {"api", "run property tests on the HTTP API with random users",
       [](const Invocation& call) { return run_histories(call, "api"); }},
      {"raft", "run property tests on small Raft clusters",
       [](const Invocation& call) { return run_histories(call, "raft"); }},
      {"load", "run simulated clients against real servers and measure heartbeat latency", generate_load},
      {"mutants", "check that injected bugs are detected (needs the mutants build preset)", mutants},
  };
  return table;
}

int refuse(std::string_view command, std::string_view error) {
  std::fflush(stdout);
  fmt::print(stderr, "nomad-sim {}: {}\nTry nomad-sim {} --help.\n", command, error, command);
  return exit_scenario;
}

int carry_out(const std::vector<std::string>& arguments) { return carry_out(arguments, nullptr); }

int carry_out(const std::vector<std::string>& arguments, const WebUi* web_ui) {
  Invocation invocation{arguments.empty() ? "nomad-sim" : arguments[0], {}, web_ui};
  if (arguments.size() < 2) {
    fmt::print(stderr, "nomad-sim: no scenario given\nTry nomad-sim --help.\n");
    return exit_scenario;
  }
  const std::string& first = arguments[1];
  if (first == "--help" || first == "-help" || first == "-h" || first == "help") {
    print_help();
    return exit_held;
  }
  if (first == "--version" || first == "-version") {
    fmt::print("nomad-sim v{} (build {})\n", NOMAD_VERSION, search::build_id());
    return exit_held;
  }
  if (const Command* const late = named_late(arguments)) {
    fmt::print(stderr, "nomad-sim: the command {0} must come before any option: nomad-sim {0} ...\n", late->name);
    return exit_scenario;
  }
  const Command* const command = find(first);
  invocation.arguments.assign(arguments.begin() + (command == nullptr ? 1 : 2), arguments.end());
  if (command != nullptr) return command->carry_out(invocation);
  if (std::string near; is_misspelt_command(first, near)) {
    fmt::print(stderr, "nomad-sim: unknown command or scenario \"{}\"{}\nTry nomad-sim --help.\n", first,
               near.empty() ? "" : fmt::format(" (did you mean {}?)", near));
    return exit_scenario;
  }
  return run(invocation);
}

}  // namespace simulator::commands
