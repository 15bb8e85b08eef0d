#include "core/client/task/steps/change_script.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/client/task/task_event.hpp"
#include "core/describe/compare.hpp"
#include "core/model/event_reason.hpp"

namespace core::client {
namespace {

constexpr Duration default_timeout = 5s;
constexpr Duration script_retry = 5s;
constexpr std::uint64_t output_limit = 4096;  // small, because the script's output is discarded

void change_script_ran(StepTurn& turn, const model::ChangeScript& script, const world::ProgramRan& answer) {
  const std::string what = fmt::format("{} with arguments [{}]", script.command, fmt::join(script.args, " "));
  if (answer.error.empty() && answer.exit_code == 0) {
    turn.news.emplace_back(
        StepNoted{task_event::hook_message(fmt::format("Template successfully ran script {}. Exit code: 0", what))});
    return;
  }
  turn.news.emplace_back(StepNoted{task_event::hook_failed(
      answer.error.empty()
          ? fmt::format("Template ran script {} on change but it exited with code: {}", what, answer.exit_code)
          : fmt::format("Template failed to run script {} on change: {}. Exit code: {}", what, answer.error,
                        answer.exit_code))});
  // If the task has exited, the script died with it, and the restart policy applies instead.
  if (script.fail_on_error && turn.is_running)
    turn.news.emplace_back(
        FailWanted{task_event::killing_failed(model::event_text(model::EventReason::template_script_failed))});
}

}  // namespace

void ChangeScripts::run(StepTurn& turn, const model::ChangeScript& script) {
  world::RunProgram program;
  // Interpolate with a copy of the environment, so that repeated script runs do not use up the task's expansion limit.
  const TaskEnv env = turn.prepared.env;
  program.argv.push_back(env.interpolate(script.command));
  for (const std::string& argument : script.args) program.argv.push_back(env.interpolate(argument));
  program.env = turn.prepared.env.variables();
  program.inside = turn.key();
  program.timeout = script.timeout > Duration{} ? script.timeout : default_timeout;
  program.output_limit = output_limit;
  calls_.open<world::ProgramRan>(
      turn, program, "the change script " + script.command,
      [this, script](StepTurn& next, const world::ProgramRan& answer) {
        if (answer.code != world::ErrorCode::no_resources) return change_script_ran(next, script, answer);
        if (not_started_.empty()) retry_at_ = next.now.instant + script_retry;
        if (std::ranges::none_of(not_started_, [&](const auto& other) { return describe::equal(other, script); }))
          not_started_.push_back(script);
      });
  turn.news.emplace_back(RunWanted{std::move(program)});
}

void ChangeScripts::wake(StepTurn& turn) {
  if (deadline() > turn.now.instant) return;
  for (const model::ChangeScript& script : std::exchange(not_started_, {}))
    if (turn.is_running) run(turn, script);
}

}  // namespace core::client
