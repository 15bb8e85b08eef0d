// nomad-sim debug: time travel in one run, by hand or by script.
#include <cstdio>
#include <iostream>

#include <fmt/format.h>
#include <unistd.h>

#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/commands/debugged_run.hpp"

namespace simulator::commands {
namespace {

// Whether there is to be another command.
bool carry_out(debug::Session& session, const std::string& line, int& exit) {
  const debug::Session::Outcome outcome = session.carry_out(line);
  if (outcome.wrong) {
    fmt::print("{}\n", outcome.text);
    exit = exit_scenario;
  } else {
    fmt::print("{}", outcome.text);
  }
  std::fflush(stdout);
  return !outcome.quit;
}

int converse(debug::Session& session) {
  const bool terminal = ::isatty(STDIN_FILENO) != 0;
  int exit = exit_held;
  if (terminal) fmt::print("{}\n", debug::Session::help());
  for (std::string line;;) {
    if (terminal) fmt::print("{}> ", session.where());
    std::fflush(stdout);
    if (!std::getline(std::cin, line)) break;
    if (!terminal) fmt::print("> {}\n", line);
    // By hand a slip is put right at once; only a script fails of it.
    int wrong = exit_held;
    const bool goes_on = carry_out(session, line, wrong);
    if (!terminal) exit = std::max(exit, wrong);
    if (!goes_on) break;
  }
  return exit;
}

}  // namespace

int debug(const Invocation& invocation) {
  DebuggedRun run;
  std::vector<std::string> commands;
  Options options("debug FILE [options]",
                  "Debug the run of a replay file, or of a scenario (.yaml) and a seed. Step forward or backward to "
                  "any\nevent, inspect each node's state, trace an event's causes and fork the run. Commands are read "
                  "from the\nterminal, standard input or --command; `help` lists them.");
  run.add_options(options);
  options.custom("--command", "TEXT", "run this command instead of reading input; can be repeated",
                 [&](const std::string& text) {
                   commands.push_back(text);
                   return std::string();
                 });
  const auto files = options.parse(invocation.arguments);
  if (!files) return refuse("debug", files.error());
  if (options.help_asked()) {
    fmt::print("{}\nCommands\n{}", options.help(), debug::Session::help());
    return exit_held;
  }
  if (const auto refused = run.load("debug", options, *files)) return *refused;
  debug::Session session = run.start(false);
  if (commands.empty()) return converse(session);
  int exit = exit_held;
  for (const std::string& command : commands) {
    fmt::print("> {}\n", command);
    if (!carry_out(session, command, exit)) break;
  }
  return exit;
}

}  // namespace simulator::commands
