#include "core/agent/upkeep/own_machine.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "core/agent/world_calls.hpp"
#include "core/model/machine_warnings.hpp"
#include "core/server/world_effects.hpp"
#include "core/trust/start.hpp"

namespace core::agent {
namespace {

constexpr Duration longest_stop_of_copied_tasks = 1min;
constexpr const char* found_by_leader = "the leader has heard from the original";

}  // namespace

void OwnMachine::on(Turn& turn, const world::NetworkChanged& event) {
  // With a new address, the agent is about to restart.
  if (config_.interface_ip.empty() || !event.new_address.empty()) return;
  const auto is_own = [&](const std::string& text) {
    const auto subnet = base::Subnet::parse(text);
    return subnet && subnet->address.ip_text() == config_.interface_ip;
  };
  set_stale(turn, std::ranges::none_of(event.interfaces, [&](const world::NetworkInterface& one) {
              return std::ranges::any_of(one.addresses, is_own);
            }));
}

void OwnMachine::set_stale(Turn& turn, bool is_stale) {
  if (std::exchange(is_stale_, is_stale) == is_stale) return;
  turn.notify(WarningChanged{model::machine_warning::stale_address, is_stale ? config_.interface_ip : ""});
  if (!is_stale) return turn.log(world::LogLevel::info, "agent", "an interface has the advertised address again");
  turn.log(world::LogLevel::warn, "agent",
           fmt::format("no interface has the advertised address {}. The agent takes a new one once the machine has "
                       "exactly one on that network. Otherwise run `nomad cluster move -advertise IP`",
                       config_.interface_ip));
}

bool OwnMachine::settle(Turn& turn) {
  if (config_.credentials.empty() || found_copy_at_ || !client_ || !client_->is_copy()) return false;
  found_copy_at_ = turn.now.instant;
  turn.log(world::LogLevel::error, "agent", trust::copy_refusal(config_.node_name, found_by_leader));
  world::DiskBatch batch;
  server::replace_file(batch.ops, trust::folder, trust::copy_file, std::string(found_by_leader) + '\n');
  // If the write fails, the leader refuses the next agent too.
  ask(turn, calls_, std::move(batch), no_limit,
      [this](Turn& later, const world::DiskBatchDone&) { look_at_ = later.now.instant; });
  return false;
}

void OwnMachine::wake(Turn& turn) {
  if (look_at_ > turn.now.instant) return;
  look_at_ = turn.now.instant + 1s;
  if (client_->status().allocations == 0 || turn.now.instant > *found_copy_at_ + longest_stop_of_copied_tasks)
    turn.notify(ExitWanted{1, "this disk is a copy of a running member"});
}

}  // namespace core::agent
