// Owns this node's task drivers (core/drivers) and looks them up by name.
//
// Driver events (drivers::News) are forwarded to the other client parts as notices. Each driver assigns its own IDs to
// engine calls and program runs; this class translates between those IDs and the client's call tickets.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "core/base/function_ref.hpp"
#include "core/client/calls.hpp"
#include "core/client/node/local_node.hpp"
#include "core/drivers/driver.hpp"

namespace core::client {

class Drivers {
 public:
  Drivers(const Config& config, Calls& calls, LocalNode& node);

  using Hooks = parts::Hooks<parts::Timer, HostKnown, ClientStarted, drivers::Found>;
  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const ClientStarted&);
  void on(Turn& turn, const drivers::Found& found);
  void wake(Turn& turn);
  Instant deadline() const { return deadline_; }

  const drivers::Rows& rows() const { return rows_; }
  /// True while a configured plugin may still turn out to be a driver that rows() lacks.
  bool awaits_plugins() const { return awaits_plugins_; }
  bool has(const std::string& name) const { return drivers_.contains(name); }
  /// True if the driver has been fingerprinted or does not exist.
  bool is_detected(const std::string& name) const;
  bool are_all_detected() const;
  /// See Driver::is_away.
  bool is_away(const model::Task& task) const;

  using Use = base::FunctionRef<void(drivers::Driver&, drivers::Out&)>;
  /// Calls `what` with the named driver, then forwards the driver's effects and events. Returns false if the driver
  /// does not exist.
  bool use(Turn& turn, const std::string& name, Use what);

 private:
  struct Entry {
    std::unique_ptr<drivers::Driver> driver;
    bool is_detected = false;
    std::map<world::EngineCallId, parts::Ticket> engine_calls{};  // pending calls, by the driver's call ID
  };

  void use(Turn& turn, Entry& entry, Use what);
  void find_deadline();
  void pass_on(Turn& turn, Entry& entry, world::Effect effect);
  void open_engine_call(Turn& turn, Entry& entry, world::EngineCallId& call, parts::Wait wait);
  void run_program(Turn& turn, Entry& entry, world::RunProgram program);

  LocalNode& node_;
  Calls::Owner calls_;
  std::map<std::string, Entry> drivers_;
  drivers::Rows rows_;
  bool awaits_plugins_ = false;
  Instant deadline_ = Instant::never();  // the earliest driver deadline
};

}  // namespace core::client
