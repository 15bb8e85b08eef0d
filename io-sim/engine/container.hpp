// A simulated container and its representation in the engine's API.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "core/world/engine.hpp"
#include "io-sim/clock.hpp"
#include "io-sim/host/task_life.hpp"

namespace io_sim::engine {

struct Container {
  Container(std::string its_name, boost::json::object asked_for, TrueTime now);

  std::string name;
  boost::json::object configuration;  // from the create request
  Launch launch;                      // the configuration, converted to a Launch
  std::string network_of;             // the name of the container whose network it joins
  enum class State { created, running, exited } state = State::created;
  std::int32_t exit_code = 0;
  bool oom_killed = false;
  bool interrupted = false;  // set if an engine or machine shutdown stopped it; not shown in the API
  std::int32_t stop_signal = sigterm;
  std::int64_t created = 0;  // seconds since 1970
  std::int64_t pid = 0;
  TrueTime started_at{};
  TrueTime ends_at = TrueTime::never();
  std::int32_t ends_with = 0;
  TaskLife life;
  std::vector<core::world::EngineCallId> waiting;     // calls waiting for the container to exit
  std::vector<core::world::EngineCallId> collecting;  // log collection calls, which survive an engine restart

  bool runs() const { return state == State::running; }
  void set_cores(const std::string& cores);
  /// The engine network in which the container has an address, such as "bridge", or "" if there is none.
  std::string network() const;
  std::string address() const;
  boost::json::object listed(const std::string& id) const;
  boost::json::object inspected(const std::string& id) const;
  boost::json::object statistics(TrueTime now) const;
};

}  // namespace io_sim::engine
