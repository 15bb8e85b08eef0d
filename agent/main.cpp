// nomad: the agent and the operator's commands in one program.
#include <cstring>
#include <string>
#include <vector>

#include "agent/adopt/adopt.hpp"
#include "agent/cli/cli.hpp"
#include "agent/daemon/daemon.hpp"
#include "core/world/work.hpp"
#include "io-real/dns/standby.hpp"
#include "io-real/engine/collect.hpp"
#include "io-real/fetch/fetch.hpp"
#include "io-real/host/supervisor/supervise.hpp"
#include "io-real/volumes/volumes.hpp"

int main(int argc, char** argv) {
  // A task's supervisor is this program under another name: it must stay small, so it goes first.
  if (argc > 1 && std::strcmp(argv[1], io_real::host::supervise_argument) == 0)
    return io_real::host::supervise_main(argc, argv);
  if (argc > 1 && std::strcmp(argv[1], io_real::fetch::fetch_argument) == 0)
    return io_real::fetch::fetch_main(argc, argv);
  if (argc > 1 && std::strcmp(argv[1], io_real::engine::collect_argument) == 0)
    return io_real::engine::collect_main(argc, argv);
  if (argc > 1 && std::strcmp(argv[1], core::world::volume_argument) == 0)
    return io_real::volumes::volumes_main(argc, argv);
  if (argc > 1 && std::strcmp(argv[1], io_real::dns::standby_argument) == 0) return io_real::dns::standby_main();
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (!arguments.empty() && arguments[0] == "agent") return agent::daemon::run(std::span(arguments).subspan(1));
  agent::cli::Streams streams = agent::cli::real_streams();
  if (agent::adopt::is_command(arguments)) return agent::adopt::run(arguments, streams);
  return agent::cli::run(arguments, streams);
}
