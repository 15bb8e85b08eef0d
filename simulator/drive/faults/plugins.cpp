// Injects faults into driver and device plugins, and into devices.
#include <fmt/format.h>

#include "io-sim/plugins/plugin_host.hpp"
#include "simulator/drive/faults/director.hpp"
#include "simulator/scenario/plugins.hpp"

namespace simulator {
namespace {

namespace plugins = io_sim::plugins;

plugins::Fault draw_plugin_fault(const PluginFault& wanted, const std::vector<std::string>& names,
                                 io_sim::Stream& chance) {
  const auto pick = [&](const std::vector<std::string>& all) {
    return all.empty() ? "" : all[chance.below(all.size())];
  };
  plugins::Fault out{wanted.plugin.empty() ? pick(names) : wanted.plugin};
  const auto kind = plugins::find_fault_kind(pick(wanted.how.all));
  out.kind = kind ? *kind : static_cast<plugins::FaultKind>(chance.below(plugins::fault_rows.size()));
  out.during = pick(wanted.during.all);
  return out;
}

}  // namespace

void Director::act(const Doing& doing, const PluginFault& wanted) {
  std::vector<std::pair<NodeId, plugins::PluginHost::FaultId>> begun;
  for (const NodeId node : choose(wanted.who, {}, true)) {
    plugins::PluginHost* const host = cluster_.world().host(node).plugins();
    if (host == nullptr || host->names().empty()) continue;
    const plugins::Fault fault = draw_plugin_fault(wanted, host->names(), rng_);
    if (host->record(fault.plugin) == nullptr) continue;
    tell(fmt::format("the plugin {} of {} {}", fault.plugin, cluster_.name(node), fault.text()));
    begun.emplace_back(node, host->begin_fault(fault));
  }
  if (begun.empty()) return;
  undo(doing, [this, begun] {
    for (const auto& [node, id] : begun) {
      tell(fmt::format("the plugin fault on {} ends", cluster_.name(node)));
      cluster_.world().host(node).plugins()->end_fault(id);
    }
  });
}

void Director::act(const Doing& doing, const DeviceFault& wanted) {
  struct Broken {
    plugins::DevicePlugin* plugin = nullptr;
    std::string id;
    std::string title;
  };
  std::vector<Broken> broken;
  for (const NodeId node : choose(wanted.who, {}, true)) {
    const io_sim::Host& host = cluster_.world().host(node);
    std::vector<Broken> there;
    for (const core::model::NodeDeviceGroup& group : host.machinery().devices)
      for (const core::model::NodeDevice& device : group.instances)
        if (is_meant(wanted, group))
          there.push_back({host.plugins()->devices_of(group.vendor), device.id,
                           fmt::format("device {} of {}", device.id, cluster_.name(node))});
    const std::uint64_t instances = draw(rng_, wanted.instances);
    rng_.sample(there, instances);
    broken.insert(broken.end(), there.begin(), there.end());
  }
  if (broken.empty()) return;
  for (const Broken& one : broken) {
    tell(one.title + (wanted.vanishes ? " vanishes" : " turns unhealthy"));
    one.plugin->break_device(one.id,
                             wanted.vanishes ? plugins::DeviceTrouble::vanished : plugins::DeviceTrouble::unhealthy);
  }
  undo(doing, [this, broken] {
    for (const Broken& one : broken) {
      tell(one.title + " works again");
      one.plugin->mend_device(one.id);
    }
  });
}

}  // namespace simulator
