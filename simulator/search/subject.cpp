#include "simulator/search/subject.hpp"

#include <array>
#include <cstdio>

#include "simulator/worlds/api/history.hpp"
#include "simulator/worlds/gossip/history.hpp"
#include "simulator/worlds/leader/history.hpp"
#include "simulator/worlds/raft/history.hpp"

namespace simulator::search {

const worlds::SmallWorld* find_small_world(std::string_view name) {
  static constexpr std::array table{&worlds::api_world, &worlds::gossip_world, &worlds::jobs_world,
                                    &worlds::raft_world};
  for (const worlds::SmallWorld* world : table)
    if (world->name == name) return world;
  return nullptr;
}

const worlds::SmallWorld* small_world_of(const Scenario& scenario) {
  return scenario.files.empty() && scenario.name == scenario.file ? find_small_world(scenario.file) : nullptr;
}

RunResult Subject::run(const RunOptions& options) const {
  if (world == nullptr) return run_once(scenario, options);
  auto choices = options.script != nullptr ? io_sim::Choices(*options.script) : io_sim::Choices(options.seed);
  if (options.record) choices.record();
  choices.set_filter(options.keeps_choice);
  Judging::take();
  const auto began = std::chrono::steady_clock::now();
  const worlds::Outcome outcome =
      world->play(choices, max_steps, options.story != nullptr ? worlds::Detail::everything : worlds::Detail::nothing);
  if (options.story != nullptr) std::fputs(outcome.story.c_str(), options.story);
  RunResult result;
  result.verdict = outcome.violation ? Verdict::fell : Verdict::held;
  if (outcome.violation) result.violations = {*outcome.violation};
  result.judgements = Judging::take();
  result.situations = outcome.situations;
  result.wall_seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
  result.seed = options.seed;
  result.lineage = {options.seed};
  result.trace_hash = outcome.hash;
  result.events = outcome.steps;
  result.choices = choices.recorded();
  result.choices_too_long = choices.too_long();
  result.unasked = choices.unasked();
  return result;
}

}  // namespace simulator::search
