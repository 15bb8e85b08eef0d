#include "simulator/worlds/leader/history.hpp"

namespace simulator::worlds {
namespace {

Outcome play_jobs(io_sim::Choices& choices, std::size_t max_steps, Detail detail) {
  generated::Mix mix;
  if (choices.stream("focus", "dense").below(4) == 3) mix.with.emplace_back("dense");
  // Lines seldom form within the steps of a default history.
  const std::uint64_t one_in = max_steps > jobs_world.default_steps ? 3 : 12;
  if (choices.stream("focus", "gates").below(one_in) == one_in - 1)
    mix.with.emplace_back("gates");
  else if (choices.stream("focus", "waiting").below(one_in) == one_in - 1)
    mix.with.emplace_back("waiting");
  if (choices.stream("focus", "stalls").below(10) == 9) mix.with.emplace_back("stalls");
  quick::Played played = quick::play(choices, max_steps, mix, detail);
  Outcome out{.story = std::move(played.story),
              .hash = played.hash,
              .steps = played.steps,
              .requests = played.requests,
              .refused = played.refused,
              .produced = played.placed};
  if (played.broken) out.violation = {played.broken->invariant, {played.ended.ns}, played.broken->what};
  return out;
}

}  // namespace

const SmallWorld jobs_world{
    .name = "jobs",
    .about =
        "Generate random jobs, operator commands and node events, run them against the server logic with\n"
        "model clients, and check the job guarantees. A failing history is minimised to a few\n"
        "steps. The scenario key `workload` runs the same workloads on full agents, with faults.",
    .product = "allocations",
    .default_seeds = 1000,
    .default_steps = 16,
    .play = play_jobs};

}  // namespace simulator::worlds
