// Owns this node's task drivers (core/drivers) and looks them up by name.
//
// Driver events (drivers::News) are forwarded to the other client parts as notices. Each driver assigns its own IDs to
// engine calls and program runs; this class translates between those IDs and the client's call tickets.
//
// ExternalPlugins adds the external drivers. One may replace a built-in driver, but never one that has tasks, because a
// task can be found again only by the driver that started it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/base/function_ref.hpp"
#include "core/client/calls.hpp"
#include "core/client/node/local_node.hpp"
#include "core/drivers/driver.hpp"

namespace core::client {

class Drivers {
 public:
  Drivers(const Config& config, Calls& calls, LocalNode& node);

  using Hooks = parts::Hooks<parts::Timer, HostKnown, ClientStarted, drivers::Found, PluginReady, world::PluginEnded,
                             world::PluginAnswered, world::PluginTaskPrepared, world::PluginTaskReleased>;
  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const ClientStarted&);
  void on(Turn& turn, const drivers::Found& found);
  void on(Turn& turn, const PluginReady& ready);
  void on(Turn& turn, const world::PluginEnded& event);
  void on(Turn& turn, const world::PluginAnswered& event);
  void on(Turn& turn, const world::PluginTaskPrepared& event);
  void on(Turn& turn, const world::PluginTaskReleased& event);
  void wake(Turn& turn);
  Instant deadline() const { return std::min(deadline_, probe_at_); }

  /// Returns why the plugin may not become a driver of this node, or "" if it may.
  std::string refusal_of(const plugins::Plugin& plugin) const;
  /// Adds the driver of a plugin that is not refused. PluginReady must follow.
  void add_external(Turn& turn, const std::string& name);
  /// No further external driver will be added.
  void all_plugins_named(Turn& turn);
  /// True if an external driver has not reported its abilities yet.
  bool lacks_abilities() const;

  const drivers::Rows& rows() const { return rows_; }
  /// True while a configured plugin may still turn out to be a driver that rows() lacks.
  bool awaits_plugins() const { return awaits_plugins_; }
  bool has(const std::string& name) const { return drivers_.contains(name); }
  /// True if the driver has been fingerprinted, or does not exist and no plugin can still provide it.
  bool is_detected(const std::string& name) const;
  bool are_all_detected() const;
  /// See Driver::is_away.
  bool is_away(const model::Task& task) const;
  /// See Driver::being_removed.
  std::vector<world::TaskKey> being_removed() const;

  using Use = base::FunctionRef<void(drivers::Driver&, drivers::Out&)>;
  /// Calls `what` with the named driver, then forwards the driver's effects and events. Returns false if the driver
  /// does not exist.
  bool use(Turn& turn, const std::string& name, Use what);

 private:
  struct Entry {
    std::string name;
    std::unique_ptr<drivers::Driver> driver;
    Calls::Owner calls;
    bool is_external = false;
    bool has_abilities = false;  // of an external driver
    bool has_had_tasks = false;  // in this run of the agent
    /// Set for a built-in driver that a plugin is expected to replace. Until that is decided it gets no tasks, and the
    /// node does not show it.
    bool is_on_standby = false;
    std::optional<drivers::Found> withheld{};  // its fingerprint while on standby
    bool is_detected = false;
    bool is_probed = false;
    std::map<world::EngineCallId, parts::Ticket> engine_calls{};  // pending calls, by the driver's call ID
  };

  void use(Turn& turn, Entry& entry, Use what);
  void use_externals(Turn& turn, Use what);
  drivers::Setup setup_of(boost::json::value plugin) const;
  void note_stored_tasks(const StoredState& stored);
  void stop_awaiting_if_possible(Turn& turn);
  void probe(Turn& turn);
  void find_deadline();
  void pass_on(Turn& turn, Entry& entry, world::Effect effect);
  void open_engine_call(Turn& turn, Entry& entry, world::EngineCallId& call, parts::Wait wait);
  void run_program(Turn& turn, Entry& entry, world::RunProgram program);

  const Config& config_;
  LocalNode& node_;
  Calls& table_;
  Calls::Owner calls_;
  std::map<std::string, Entry> drivers_;
  drivers::Rows rows_;
  std::shared_ptr<const world::HostFingerprinted> host_;  // kept only for external drivers
  Instant probe_at_ = Instant::never();
  Duration probe_pause_{};
  bool awaits_plugins_ = false;
  bool are_plugins_named_ = false;
  Instant deadline_ = Instant::never();  // the earliest driver deadline
};

}  // namespace core::client
