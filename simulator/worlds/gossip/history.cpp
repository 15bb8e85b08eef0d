#include "simulator/worlds/gossip/history.hpp"

#include <limits>

#include "simulator/property/gossip_mix.hpp"
#include "simulator/property/gossip_pool.hpp"

namespace simulator::worlds {
namespace {

Outcome play_gossip(io_sim::Choices& choices, std::size_t max_steps, Detail detail) {
  const property::GossipHistory history = draw_gossip_history(choices, max_steps);
  auto pool = property::GossipPool::of(history.members, property::Draws(history.seed));
  pool.apply(history.operations);
  pool.settle();
  Outcome out{.hash = io_sim::mixed(pool.datagrams, pool.bytes), .steps = history.operations.size() / 2};
  if (const auto& broken = pool.broken()) out.violation = {broken->invariant, {pool.now.ns}, broken->how};
  if (detail != Detail::nothing) out.story = property::story(history, std::numeric_limits<std::size_t>::max());
  return out;
}

}  // namespace

property::GossipHistory draw_gossip_history(io_sim::Choices& choices, std::size_t max_steps) {
  io_sim::Stream setup = choices.stream("cluster");
  property::GossipHistory history;
  history.seed = setup.below(std::uint64_t{1} << 32);
  history.members = 3 + setup.below(6);
  const property::GossipMix mix(setup, history.members);
  for (io_sim::Stream& step : draw_steps(choices, max_steps)) mix.add_step(step, history.operations);
  return history;
}

const SmallWorld gossip_world{
    .name = "gossip",
    .about =
        "Run random histories on gossip pools of 3 to 8 members: starts, kills, leaves, forced leaves,\n"
        "restarts, partitions, cut links, packet loss and pauses. LEFT, NOFALSE and the time to detect a\nfailure are "
        "checked throughout. VIEW, RATE and LEFT "
        "are checked after the faults end.\nA failing history is minimised.",
    .product = "",
    .default_seeds = 200,
    .default_steps = 12,
    .play = play_gossip};

}  // namespace simulator::worlds
