// Passes the effects for external plugins to plugins/plugin_host.hpp. A host that runs no plugin pays for one pointer.
#pragma once

#include <memory>

#include "core/world/plugin.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/machinery.hpp"
#include "io-sim/host/tasks.hpp"

namespace io_sim {

namespace plugins {
class PluginHost;
}

class PluginEffects {
 public:
  PluginEffects(AgentLink& link, const Machinery& machinery, Tasks& tasks);
  PluginEffects(const PluginEffects&) = delete;
  PluginEffects& operator=(const PluginEffects&) = delete;
  ~PluginEffects();

  void on(const core::world::StartPlugin& start);
  void on(const core::world::StopPlugin& stop);
  void on(const core::world::CallPlugin& call);
  void on(const core::world::SendToPlugin& send);
  void on(const core::world::EndPluginCall& end);
  void on(const core::world::PreparePluginTask& prepare);
  void on(const core::world::ReleasePluginTask& release);
  void on(const core::world::RemoveAllocDir& remove);
  void agent_ended();
  void lose_power();

  /// Null if no plugin is installed, and the agent has not tried to start one.
  plugins::PluginHost* host() const { return host_.get(); }

 private:
  plugins::PluginHost& ensure_host();

  AgentLink& link_;
  const Machinery& machinery_;
  Tasks& tasks_;
  std::unique_ptr<plugins::PluginHost> host_;
};

}  // namespace io_sim
