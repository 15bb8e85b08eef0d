#include "io-sim/host/plugin_effects.hpp"

#include "io-sim/plugins/plugin_host.hpp"

namespace io_sim {

namespace world = core::world;

PluginEffects::PluginEffects(AgentLink& link, const Machinery& machinery, Tasks& tasks)
    : link_(link), machinery_(machinery), tasks_(tasks) {
  if (!machinery.drivers.empty() || !machinery.devices.empty()) ensure_host();
}

PluginEffects::~PluginEffects() = default;

plugins::PluginHost& PluginEffects::ensure_host() {
  if (!host_) host_ = std::make_unique<plugins::PluginHost>(link_, machinery_, tasks_);
  return *host_;
}

void PluginEffects::on(const world::StartPlugin& start) { ensure_host().on(start); }
void PluginEffects::on(const world::StopPlugin& stop) { ensure_host().on(stop); }
void PluginEffects::on(const world::CallPlugin& call) { ensure_host().on(call); }
void PluginEffects::on(const world::SendToPlugin& send) { ensure_host().on(send); }
void PluginEffects::on(const world::EndPluginCall& end) { ensure_host().on(end); }
void PluginEffects::on(const world::PreparePluginTask& prepare) { ensure_host().cgroups().on(prepare); }
void PluginEffects::on(const world::ReleasePluginTask& release) { ensure_host().cgroups().on(release); }

void PluginEffects::on(const world::RemoveAllocDir& remove) {
  if (host_) host_->cgroups().on(remove);
}

void PluginEffects::agent_ended() {
  if (host_) host_->agent_ended();
}

void PluginEffects::lose_power() {
  if (host_) host_->lose_power();
}

}  // namespace io_sim
