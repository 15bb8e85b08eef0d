// nomad-sim explore: small exhaustive search on the real Raft.
#include <cstdio>

#include <fmt/format.h>

#include "simulator/options.hpp"
#include "simulator/search/explore/explorer.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/commands/mutant_option.hpp"

namespace simulator::commands {
namespace {

struct Asked {
  std::uint64_t servers = 3;
  std::uint64_t depth = 5;
  std::uint64_t kills = 1;
  std::uint64_t power_losses = 1;
  std::uint64_t proposals = 1;
  std::uint64_t losses = 1;
  std::uint64_t duplicates = 0;
  std::uint64_t delays = 1;
  std::uint64_t changes = 0;
  std::uint64_t snapshots = 0;
  std::uint64_t transfers = 0;
  std::uint64_t reads = 0;
  std::uint64_t histories = 0;
  std::uint64_t seed = 1;
  std::uint64_t batch = 1;
  std::uint64_t states = 50'000'000;
  core::Duration time{};  // none: as long as it takes
  std::string mutant;
};

void declare(Options& options, Asked& asked) {
  options.number("--servers", asked.servers, "N", "number of servers (default: 3)", 1, explore::max_servers);
  options.number("--depth", asked.depth, "N", "maximum choices per path (default: 5)", 0, 100);
  options.number("--kills", asked.kills, "N", "maximum process kills per path; a kill closes connections (default: 1)",
                 0, 100);
  options.number("--power-losses", asked.power_losses, "N",
                 "maximum power losses per path; peers are not notified (default: 1)", 0, 100);
  options.number("--proposals", asked.proposals, "N", "maximum commands proposed per path (default: 1)", 0, 100);
  options.number("--losses", asked.losses, "N", "maximum lost messages per path (default: 1)", 0, 100);
  options.number("--duplicates", asked.duplicates, "N", "maximum duplicated messages per path (default: 0)", 0, 100);
  options.number("--delays", asked.delays, "N",
                 "maximum delayed messages, slow disks and early timers per path (default: 1)", 0, 100);
  options.number("--changes", asked.changes, "N", "maximum membership changes per path (default: 0)", 0, 100);
  options.number("--snapshots", asked.snapshots, "N", "maximum snapshots per path (default: 0)", 0, 100);
  options.number("--transfers", asked.transfers, "N", "maximum leadership transfers per path (default: 0)", 0, 100);
  options.number("--reads", asked.reads, "N", "maximum linearizable reads per path (default: 0)", 0, 100);
  options.number("--histories", asked.histories, "N",
                 "start from the ends of N random histories instead of a new cluster");
  options.number("--seed", asked.seed, "N", "the seed of the first history (default: 1)", 1);
  options.number("--batch", asked.batch, "N", "log entries per message (default: 1)", 1, 64);
  options.number("--states", asked.states, "N", "stop after this many distinct states (default: 50000000)", 1);
  options.duration("--time", asked.time, "T", "time limit");
  add_mutant_option(options, asked.mutant);
}

explore::ExploreOptions options_of(const Asked& asked) {
  const auto small = [](std::uint64_t number) { return static_cast<std::uint8_t>(number); };
  explore::ExploreOptions out;
  out.model.servers = asked.servers;
  out.model.budget = {small(asked.kills),   small(asked.power_losses), small(asked.proposals),
                      small(asked.losses),  small(asked.duplicates),   small(asked.delays),
                      small(asked.changes), small(asked.snapshots),    small(asked.transfers),
                      small(asked.reads)};
  out.model.max_append_entries = asked.batch;
  out.depth = static_cast<unsigned>(asked.depth);
  out.max_states = asked.states;
  if (asked.time > core::Duration{}) out.deadline = std::chrono::steady_clock::now() + asked.time;
  return out;
}

void print_sum(const explore::Explored& explored) {
  fmt::print(
      "  {} states, {} transitions in {:.2f} s: {:.0f} transitions a second\n  pruned: {} paths at duplicate states, "
      "{} commuting choices; longest path: {} steps\n",
      explored.states, explored.transitions, explored.seconds,
      static_cast<double>(explored.transitions) / explored.seconds, explored.equal_states, explored.commuting,
      explored.longest);
}

}  // namespace

int explore(const Invocation& invocation) {
  Asked asked;
  Options options(
      "explore [options]",
      "Check every event order of a few real Raft servers. By default, disk events run first, then messages,\noldest "
      "first. Anything else counts as a choice: a timer, a command, a crash, a start, a slow disk, or a\nlost, "
      "duplicated or delayed message. All paths within the limits below are tried, fewest choices\nfirst. "
      "Raft's safety rules are checked after each event.");
  declare(options, asked);
  const auto others = options.parse(invocation.arguments);
  if (!others) return refuse("explore", others.error());
  if (options.help_asked()) {
    fmt::print("{}", options.help());
    return exit_held;
  }
  if (!others->empty()) return refuse("explore", fmt::format("unexpected argument \"{}\"", others->front()));
  explore::ExploreOptions search = options_of(asked);
  explore::Explored explored;
  for (std::uint64_t done = 0;
       done < std::max<std::uint64_t>(1, asked.histories) && explored.end == explore::Explored::End::complete; ++done) {
    if (asked.histories > 0) search.model.history = asked.seed + done;
    const explore::Explored before =
        std::exchange(explored, explore::explore(search, [&](const explore::Explored& round) {
                        if (asked.histories == 0) fmt::print("  {} choices: {} states\n", round.depth, round.states);
                        std::fflush(stdout);
                      }));
    for (const auto count : {&explore::Explored::states, &explore::Explored::transitions,
                             &explore::Explored::equal_states, &explore::Explored::commuting})
      explored.*count += before.*count;
    explored.seconds += before.seconds;
    explored.longest = std::max(explored.longest, before.longest);
  }
  switch (explored.end) {
    case explore::Explored::End::complete:
      fmt::print("explore: HELD on every path of at most {} choices\n", explored.depth);
      print_sum(explored);
      return exit_held;
    case explore::Explored::End::fell:
      fmt::print("explore: {} fell after {} choices: {}\n\n{}\n", explored.broken->invariant, explored.depth,
                 explored.broken->how, explore::story(search.model, explored.path));
      print_sum(explored);
      return exit_fell;
    case explore::Explored::End::time_over:
    case explore::Explored::End::too_many_states:
      fmt::print("explore: held on every path of at most {} choices; stopped at the {}\n", explored.depth,
                 explored.end == explore::Explored::End::time_over ? "time limit" : "state limit");
      print_sum(explored);
      return exit_time_over;
  }
  return exit_held;
}

}  // namespace simulator::commands
