// nomad-sim gossip: drawn histories of small pools of the real gossip, nothing else around them.
#include <fmt/format.h>

#include "agent/cli/files.hpp"
#include "core/hcl/utf8.hpp"
#include "simulator/tools/commands/histories.hpp"
#include "simulator/tools/commands/replay_input.hpp"
#include "simulator/worlds/gossip/history.hpp"

namespace simulator::commands {
namespace {

constexpr std::size_t most_told = 40;
constexpr std::size_t most_file_bytes = 1 << 20;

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

void print_gossip_failure(io_sim::Choices whole, io_sim::Choices smallest, std::size_t max_steps) {
  const property::GossipHistory small = worlds::draw_gossip_history(smallest, max_steps);
  fmt::print("gossip: {}\n\nwhat happened:\n{}\n", property::run(small), property::story(small, most_told));
  fmt::print("the history, minimised from {} operations to {}; rerun it with gossip --history FILE:\n\n{}",
             worlds::draw_gossip_history(whole, max_steps).operations.size(), small.operations.size(),
             property::text(small));
}

}  // namespace

int gossip(const Invocation& invocation) {
  std::string file;
  HistoryExtras extras{.steps = "operations", .print_failure = print_gossip_failure};
  extras.declare = [&](Options& options) {
    options.text("--history", file, "FILE", "run only the history in this file, as printed by an earlier run");
  };
  extras.instead = [&] { return file.empty() ? std::nullopt : std::optional(run_again(file)); };
  return run_histories(invocation, "gossip", extras);
}

}  // namespace simulator::commands
