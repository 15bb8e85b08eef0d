// nomad-sim gossip: drawn histories of small pools of the real gossip, nothing else around them.
#include <chrono>
#include <cstdio>

#include <fmt/format.h>

#include "agent/cli/files.hpp"
#include "core/hcl/utf8.hpp"
#include "simulator/options.hpp"
#include "simulator/property/gossip_hunt.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/commands/mutant_option.hpp"
#include "simulator/tools/commands/replay_input.hpp"

namespace simulator::commands {
namespace {

constexpr std::size_t most_told = 40;
constexpr std::size_t most_file_bytes = 1 << 20;

struct HuntSettings {
  std::uint64_t first = 1;
  std::uint64_t seeds = 200;
  std::uint64_t operations = 12;
  core::Duration shrink_time{20'000'000'000};
  std::string history;
  std::string mutant;
};

void declare(Options& options, HuntSettings& settings) {
  options.number("--seed", settings.first, "N", "the first seed (default: 1)");
  options.number("--seeds", settings.seeds, "N", "number of histories (default: 200)", 1);
  options.number("--operations", settings.operations, "N", "maximum operations per history (default: 12)", 1, 1000);
  options.duration("--shrink-time", settings.shrink_time, "T",
                   "time limit for minimising a failure; 0 disables it (default: 20s)");
  options.text("--history", settings.history, "FILE",
               "run only the history in this file, as printed by an earlier run");
  add_mutant_option(options, settings.mutant);
}

property::GossipHistory cut_down(const property::GossipHistory& history, core::Duration time) {
  const auto end = std::chrono::steady_clock::now() + time;
  const std::string law = property::law_of(property::run(history));
  return property::cut_down(history, [&](const property::GossipHistory& smaller) {
    return std::chrono::steady_clock::now() < end && property::law_of(property::run(smaller)) == law;
  });
}

int run_again(const std::string& path) {
  auto bytes = agent::cli::read_file({}, path, most_file_bytes);
  if (!bytes) return refuse_file(fmt::format("{}: cannot be read: {}", path, bytes.error()));
  const auto text = core::hcl::decode_file(std::move(*bytes));
  if (!text) return refuse_file(fmt::format("{}: {}", path, text.error().text()));
  const auto history = property::GossipHistory::parse(*text);
  if (!history) return refuse_file(fmt::format("{}: {}", path, history.error()));
  const std::string fallen = property::run(*history);
  fmt::print("gossip: {}\n\nwhat happened:\n{}", fallen.empty() ? "HELD in this history" : fallen,
             property::story(*history, most_told));
  return fallen.empty() ? exit_held : exit_fell;
}

int hunt(const HuntSettings& settings) {
  for (std::uint64_t seed = settings.first; seed - settings.first < settings.seeds; ++seed) {
    const auto history = property::GossipHistory::drawn(seed, settings.operations);
    if (property::run(history).empty()) continue;
    const auto small = cut_down(history, settings.shrink_time);
    fmt::print("gossip: {}\n\nwhat happened:\n{}\n", property::run(small), property::story(small, most_told));
    fmt::print("the history, minimised from {} operations to {}; rerun it with gossip --history FILE:\n\n{}",
               history.operations.size(), small.operations.size(), property::text(small));
    return exit_fell;
  }
  fmt::print("gossip: HELD in {} histories\n", settings.seeds);
  return exit_held;
}

}  // namespace

int gossip(const Invocation& invocation) {
  HuntSettings settings;
  Options options("gossip [options]",
                  "Run random histories on gossip pools of 3 to 8 members: starts, kills, leaves, forced "
                  "leaves,\npartitions, packet loss and pauses. LEFT and NOFALSE are checked throughout. VIEW, RATE "
                  "and LEFT\nare checked after the faults end. A failing history is minimised.");
  declare(options, settings);
  const auto others = options.parse(invocation.arguments);
  if (!others) return refuse("gossip", others.error());
  if (options.help_asked()) {
    fmt::print("{}", options.help());
    return exit_held;
  }
  if (!others->empty()) return refuse("gossip", fmt::format("unexpected argument \"{}\"", others->front()));
  return settings.history.empty() ? hunt(settings) : run_again(settings.history);
}

}  // namespace simulator::commands
