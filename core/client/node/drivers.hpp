// The drivers of this node (core/drivers), by name.
//
// What a driver tells becomes a notice. A driver numbers its calls to an engine and its own programs itself; here each
// gets a ticket, and the answer goes back to that driver under its own number.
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

  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const ClientStarted&);
  void on(Turn& turn, const drivers::Found& found);
  void wake(Turn& turn);
  Instant deadline() const { return deadline_; }

  bool has(const std::string& name) const { return drivers_.contains(name); }
  /// It has told what it can do here. One that does not exist has nothing to tell.
  bool is_detected(const std::string& name) const;
  bool are_all_detected() const;
  /// Driver::is_away
  bool is_away(const model::Task& task) const;

  using Use = base::FunctionRef<void(drivers::Driver&, drivers::Out&)>;
  /// Calls the driver, and passes on its effects and news. False: there is no such driver.
  bool use(Turn& turn, const std::string& name, Use what);

 private:
  struct Entry {
    std::unique_ptr<drivers::Driver> driver;
    bool is_detected = false;
    std::map<world::EngineCallId, parts::Ticket> engine_calls{};  // that are open, by the driver's number
  };

  void use(Turn& turn, Entry& entry, Use what);
  void find_deadline();
  void pass_on(Turn& turn, Entry& entry, world::Effect effect);
  void open_engine_call(Turn& turn, Entry& entry, world::EngineCallId& call, parts::Wait wait);
  void run_program(Turn& turn, Entry& entry, world::RunProgram program);

  LocalNode& node_;
  Calls::Owner calls_;
  std::map<std::string, Entry> drivers_;
  Instant deadline_ = Instant::never();  // the earliest of theirs
};

}  // namespace core::client
