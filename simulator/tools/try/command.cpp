// nomad-sim try: plays a deployment, an update, a drain and a lost node with one job file.
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "simulator/report/print.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/try/answer.hpp"

namespace simulator::trial {
namespace {

namespace cli = agent::cli;

constexpr const char* try_help = R"(Usage: nomad-sim try [options] JOB_FILE

Derive a cluster that fits a job, and play a deployment, an update, a drain and a lost node. Report what stayed up and
which setting of the job is to blame. No agent is contacted, and no task is executed.
JOB_FILE is HCL or JSON; "-" reads standard input. Most options and variables of `nomad job run` apply, such as -var,
-var-file, -namespace, -region and NOMAD_VAR_name.

Exit codes: 0 everything stayed up, 1 something did not, 2 invalid job or command line, 4 the result is unproven.

Options
{})";

// Other commands of nomad-sim take options after their file, but nomad's flags end at the first argument.
std::vector<std::string> options_first(const std::vector<std::string>& words, const agent::config::Flags& flags) {
  std::vector<std::string> options;
  std::vector<std::string> arguments{"--"};
  for (auto word = words.begin(); word != words.end(); ++word) {
    if (*word == "--") {
      arguments.insert(arguments.end(), word + 1, words.end());
      break;
    }
    const bool is_option = word->size() > 1 && word->starts_with('-');
    (is_option ? options : arguments).push_back(*word);
    if (!is_option || !flags.wants_value(*word)) continue;
    if (++word == words.end()) return options;  // the parser reports the missing value
    options.push_back(*word);
  }
  options.insert(options.end(), arguments.begin(), arguments.end());
  return options;
}

int report_refusal(const Refusal& refusal, const TryFlags& flags) {
  if (flags.json) fmt::print("{}", json_text_of(refusal));
  std::fflush(stdout);
  print_safely(stderr, "nomad-sim try: {}{}\n",
               refusal.kind == Refusal::Kind::invalid ? "" : "cannot play the job: ", refusal.reason);
  return exit_code_of(refusal);
}

int try_job(cli::Call& call, const TryFlags& flags) {
  const bool prints_scenario = flags.scenario_file == "-";
  if (std::error_code ignored; std::filesystem::equivalent(flags.scenario_file, call.args[0], ignored))
    return commands::refuse("try", "--scenario names the job file itself");
  const auto request = read_request(call, flags);
  if (!request) return report_refusal(request.error(), flags);
  std::FILE* const report = prints_scenario ? stderr : stdout;
  const auto trial = play_trial(*request, flags.verbose && !flags.json ? report : nullptr);
  if (!trial) return report_refusal(trial.error(), flags);
  if (prints_scenario) fmt::print("{}", trial->scenario);
  Answer answer{*request, *trial};
  for (Finding& finding : answer.findings)
    if (flags.accepts_single_instance && finding.is_of_single_instance) finding.level = Finding::Level::warning;
  print_safely(report, "{}", flags.json ? answer.json_text() : answer.text(flags.verbose));
  if (prints_scenario || flags.scenario_file.empty()) return answer.exit_code();
  if (std::ofstream file(flags.scenario_file); !(file << trial->scenario << std::flush))
    return commands::refuse("try", "cannot write " + flags.scenario_file);
  return answer.exit_code();
}

}  // namespace
}  // namespace simulator::trial

int simulator::commands::try_job(const Invocation& invocation) {
  namespace cli = agent::cli;
  cli::Streams io = cli::real_streams();
  const cli::Command command{.name = "job run"};
  cli::Call call(command, {}, io);
  trial::TryFlags flags;
  flags.add_own(call.flags);
  const std::string usage = call.flags.usage();
  flags.add_those_of_job_run(call.flags);
  // This adds the flags that every command of nomad has, such as -namespace. They are parsed here, so that errors point
  // to the help of this command.
  agent::config::Flags all;
  call.only_declare(all);
  call.parse();
  const auto files = all.parse(trial::options_first(invocation.arguments, all));
  if (!files && !files.error().help) return refuse("try", files.error().message);
  if (!files) {
    fmt::print(trial::try_help, usage);
    return exit_held;
  }
  if (files->size() != 1) return refuse("try", "expected one job file");
  call.args = *files;
  return trial::try_job(call, flags);
}
