#include "simulator/tools/commands/debugged_run.hpp"

#include <fmt/format.h>

#include "simulator/search/keep.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/commands/mutant_option.hpp"
#include "simulator/tools/debug/inspector.hpp"

namespace simulator::commands {

void DebuggedRun::add_options(Options& options) {
  options.custom("--seed", "N", "seed for a scenario (default: 1)", [this](const std::string& text) -> std::string {
    const auto parsed = Seed::parse(text);
    if (!parsed) return fmt::format("expects a number, found \"{}\"", text);
    seed_ = *parsed;
    return "";
  });
  add_mutant_option(options, mutant_);
}

std::optional<int> DebuggedRun::load(std::string_view command, const Options& options,
                                     const std::vector<std::string>& files) {
  if (files.size() != 1) return refuse(command, "expects one replay file or scenario");
  const std::string& path = files[0];
  if (path.ends_with(".yaml") || path.ends_with(".yml")) {
    auto loaded = load_scenario(path);
    if (!loaded) return refuse_file(loaded.error());
    scenario_ = std::move(*loaded);
    return std::nullopt;
  }
  auto input = read_replay_input(path);
  if (!input) return refuse_file(input.error());
  if (!input->file.world.empty())
    return refuse_file(path + ": the debugger needs a run of a scenario; use `nomad-sim replay` for this file");
  if (options.given("--seed")) return refuse(command, "--seed applies only to scenarios, not to replay files");
  replayed_.emplace(std::move(*input));
  return std::nullopt;
}

debug::Session DebuggedRun::start(bool is_served) const {
  return debug::Session([&](debug::Channel channel) {
    debug::Inspector inspector(std::move(channel), [&](const RunResult& result) {
      return search::replay_text(scenario(), result, replayed_ ? replayed_->file.mutant : mutant_);
    });
    if (is_served) inspector.serve_api();
    RunOptions options = replayed_ ? search::options_for(replayed_->file.played) : seed_.applied_to({});
    options.visitor = &inspector;
    options.record = true;
    run_once(scenario(), options);
  });
}

}  // namespace simulator::commands
