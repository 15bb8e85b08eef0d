// Runs the plugins that the agent's configuration names (core/plugins), and emits PluginReady for those that the node
// uses. Drivers and devices then call their plugins themselves.
//
// Startup waits a few seconds for the plugins, so that versions can be compared and restored tasks find their drivers.
// It goes on without a plugin that fails or is slow: the tasks of other drivers must not depend on it.
//
// Invariant: one plugin at most is in use for each name and kind, and it stays the same until the agent restarts.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "core/base/function_ref.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/node/local_node.hpp"
#include "core/client/node/startup.hpp"
#include "core/plugins/supervisor.hpp"

namespace core::client {

class ExternalPlugins {
 public:
  ExternalPlugins(const Config& config, LocalNode& node, Drivers& drivers, Startup& startup)
      : config_(config), node_(node), drivers_(drivers), startup_(startup) {}

  using Hooks = parts::Hooks<parts::Timer, HostKnown, LookAtHostAgain, world::PluginStarted, world::PluginEnded,
                             world::PluginLogged, world::PluginAnswered>;
  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const LookAtHostAgain&);
  void on(Turn& turn, const world::PluginStarted& event);
  void on(Turn& turn, const world::PluginEnded& event);
  void on(Turn& turn, const world::PluginLogged& event);
  void on(Turn& turn, const world::PluginAnswered& event);
  void wake(Turn& turn);
  Instant deadline() const;

  /// Ends all plugins, as the agent's last act. No notices follow.
  void stop(Turn& turn);
  /// True if all plugins have ended since stop(), or have had enough time to.
  bool have_stopped(Instant now) const;

 private:
  enum class Phase : std::uint8_t { loading, asking_drivers, running, stopping };
  enum class Use : std::uint8_t { undecided, used, refused };
  struct Entry {
    Entry(const plugins::Program& program, const wire::plugin::NomadConfig& agent) : supervisor(program, agent) {}
    plugins::Supervisor supervisor;
    Use use = Use::undecided;
    bool has_failed = false;  // since it was last ready
  };
  using Act = base::FunctionRef<void(plugins::Supervisor&, plugins::Supervisor::Step&)>;

  void with_each(Turn& turn, Act act);
  void on_news(Turn& turn, const plugins::Supervisor::Ready& ready);
  void on_news(Turn& turn, const plugins::Supervisor::Failed& failed);
  void advance_startup(Turn& turn);
  void offer_all(Turn& turn);
  void offer(Turn& turn, const plugins::Plugin& plugin);
  std::string refusal_of(const plugins::Plugin& plugin) const;

  const Config& config_;
  LocalNode& node_;
  Drivers& drivers_;
  Startup& startup_;
  std::map<std::string, Entry> entries_;                                   // by label
  std::map<std::pair<plugins::Kind, std::string>, plugins::Plugin> used_;  // by kind and name
  world::PluginId last_id_;
  Phase phase_ = Phase::running;
  Instant phase_ends_ = Instant::never();
};

}  // namespace core::client
