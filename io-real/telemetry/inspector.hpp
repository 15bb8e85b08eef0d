// Runs each InspectProcess on its own thread. Core limits the concurrency.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "core/world/world.hpp"
#include "io-real/telemetry/event_trace.hpp"

namespace io_real::telemetry {

class Inspector {
 public:
  using Report = std::function<void(core::world::Event)>;

  /// `log_file` is empty if the agent has no log file. `report` may be called from any thread.
  Inspector(std::string log_file, Report report);
  /// Cancels running inspections and waits for their threads.
  ~Inspector();

  void carry_out(const core::world::InspectProcess& effect);
  void carry_out(const core::world::ContinueInspection& effect);
  void carry_out(const core::world::EndInspection& effect);

  /// The loop adds its events to this trace while it is recording.
  EventTrace& trace() { return trace_; }

 private:
  class Job;
  std::string log_file_;
  Report report_;
  EventTrace trace_;
  std::map<core::world::HostToken, std::unique_ptr<Job>> jobs_;
};

}  // namespace io_real::telemetry
