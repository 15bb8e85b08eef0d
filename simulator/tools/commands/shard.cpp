// Implements `nomad-sim shard`, which runs on the workers of `nomad-sim run --on`.
#include <fmt/format.h>

#include "simulator/options.hpp"
#include "simulator/search/shards/worker.hpp"
#include "simulator/tools/commands/commands.hpp"

namespace simulator::commands {

int shard(const Invocation& invocation) {
  Options options("shard FILE",
                  "Run one part of a campaign and print its result for `nomad-sim run --on`, which writes FILE "
                  "and\nstarts this command in a batch job. The exit code is 0 even if runs fail.");
  const auto named = options.parse(invocation.arguments);
  if (!named) return refuse("shard", named.error());
  if (options.help_asked()) {
    fmt::print("{}", options.help());
    return exit_held;
  }
  if (named->size() != 1) return refuse("shard", "expects one file");
  const auto done = shards::work(named->front(), stdout);
  if (done) return exit_held;
  fmt::print(stderr, "nomad-sim shard: {}\n", done.error());
  return exit_scenario;
}

}  // namespace simulator::commands
