// Tears down an allocation network: the CNI plugins in reverse order, then the namespace.
#include <utility>

#include <fmt/format.h>

#include "core/client/network/alloc_network.hpp"
#include "core/client/network/cni_host.hpp"
#include "core/client/network/packet_rules.hpp"

namespace core::client {
namespace {

// The maximum number of teardown attempts. The delay between them doubles each time and totals about 100 seconds.
constexpr int max_removals = 10;
constexpr Duration first_pause = 100ms;
constexpr Duration purge_timeout = 30s;
constexpr std::uint64_t purge_output = 4096;

}  // namespace

void AllocNetwork::remove(Turn& turn) {
  wanted_ = false;
  if (!cni_.judged()) return;  // wait until the plugins are detected
  if (phase_ == Phase::left || phase_ == Phase::holding) begin_removal(turn);
  if (phase_ == Phase::up) {
    phase_ = Phase::closing;
    changed_ = true;
  }
  if (phase_ == Phase::resting) {
    phase_ = Phase::none;
    retry_at_ = Instant::never();
  }
}

void AllocNetwork::begin_removal(Turn& turn) {
  ++removals_;
  removal_error_.clear();
  plugin_ = network_.plugins.size();
  if (is_clean_ || network_.plugins.empty()) return delete_next(turn);
  run(turn, list_rules(network_.name, alloc_id_), Phase::listing);
}

void AllocNetwork::listed(Turn& turn, const world::ProgramRan& ran) {
  std::string removal = removal_of_rules(ran.output);
  if (removal.empty()) return delete_next(turn);
  run(turn,
      {.token = {},
       .argv = {"iptables-restore", "--noflush", "-w"},
       .env = {},
       .input = std::move(removal),
       .inside = {},
       .timeout = purge_timeout,
       .output_limit = purge_output},
      Phase::purging);
}

// If one plugin fails, the remaining plugins still run.
void AllocNetwork::delete_next(Turn& turn) {
  while (plugin_ > 0) {
    --plugin_;
    const std::string file = cni_.plugin(network_.type(plugin_));
    if (!file.empty())
      return run(turn, cni_call(CniCommand::del, network_, plugin_, attachment_, file, cni_.search_path()),
                 Phase::deleting);
    removal_failed(fmt::format("failed to find plugin \"{}\"", network_.type(plugin_)));
  }
  unmake(turn);
}

void AllocNetwork::removal_failed(std::string why) {
  is_clean_ = false;
  if (removal_error_.empty()) removal_error_ = std::move(why);
}

bool AllocNetwork::pause_removal(const Turn& turn) {
  if (removals_ >= max_removals) return false;
  phase_ = Phase::pausing;
  retry_at_ = turn.now.instant + first_pause * (1 << removals_);
  return true;
}

void AllocNetwork::unmake(Turn& turn) {
  if (!removal_error_.empty() && pause_removal(turn)) return;
  if (!removal_error_.empty())
    log(turn, world::LogLevel::error, "failed to cleanup network for allocation, resources may have leaked",
        removal_error_);
  phase_ = Phase::unmaking;
  send<world::NetworkNamespaceRemoved>(turn, calls_, world::RemoveNetworkNamespace{{}, alloc_id_},
                                       "the host to remove the network namespace of allocation " + alloc_id_,
                                       [this](Turn& next, const world::NetworkNamespaceRemoved& removed) {
                                         unmade(next, removed.error);
                                         next.tell(AllocProgressed{alloc_id_});
                                       });
}

}  // namespace core::client
