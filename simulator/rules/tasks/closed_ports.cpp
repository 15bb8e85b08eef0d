#include "simulator/rules/tasks/closed_ports.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/judging.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

std::optional<Violation> ClosedPorts::task_launching(const TaskLaunch& launch) {
  if (launch.alloc == nullptr || !launch.cluster.plan(launch.node).config->client.private_services.enabled)
    return std::nullopt;
  const io_sim::PacketFilter& filter = launch.cluster.world().host(launch.node).packet_filter();
  const auto& networks = launch.alloc->job->find_group(launch.alloc->task_group)->networks;
  for (const core::model::AllocatedPort& port : launch.alloc->allocated_resources.shared.ports) {
    const auto is_on_default = [&](const core::model::Port& one) {
      return one.label == port.label && (one.host_network.empty() || one.host_network == "default");
    };
    if (networks.empty() || (std::ranges::none_of(networks.front().reserved_ports, is_on_default) &&
                             std::ranges::none_of(networks.front().dynamic_ports, is_on_default)))
      continue;
    const auto number = static_cast<std::uint16_t>(port.value);
    if (!judged(!filter.closes(number)))
      closed_.insert({launch.node, launch.launch.key, number});
    else if (!excused("nft has failed", filter.has_failed_to_close()))
      return Violation{"PRIVATE", launch.at,
                       fmt::format("{} starts while its port {} is open to all", launch.alloc->name, number),
                       launch.node};
  }
  return std::nullopt;
}

Rule::Wrong ClosedPorts::at_intervals(const Round& round) {
  std::erase_if(closed_, [&](const Closed& one) {
    const auto& tasks = round.cluster.world().host(one.node).tasks();
    return !tasks.contains(one.key) || tasks.at(one.key).ended;
  });
  for (const Closed& one : closed_)
    if (judged(!round.cluster.world().host(one.node).packet_filter().closes(one.port)))
      return fmt::format("{} has opened port {} while task {} runs", round.cluster.name(one.node), one.port,
                         one.key.task);
  return std::nullopt;
}

}  // namespace simulator::checkers
