// Serves profiles, host reports and log exports. The shell runs each request on a separate thread, and is notified if
// the caller disconnects.
//
// The next part of an export is read only after the caller has acknowledged the previous part, so a large log is never
// held in memory all at once.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/agent/requests/replies.hpp"

namespace core::agent {

class Inspections {
 public:
  Inspections(Calls& calls, Replies& replies) : calls_(calls), replies_(replies) {}

  using Hooks = parts::Hooks<Routed<api::Inspect>, Routed<api::ExportLogs>, CallerSent, CallersLeft>;
  void on(Turn& turn, const Routed<api::Inspect>& routed);
  void on(Turn& turn, const Routed<api::ExportLogs>& routed);
  void on(Turn& turn, const CallerSent& sent);
  void on(Turn& turn, const CallersLeft& left);

 private:
  struct Open {
    Caller caller;
    std::function<api::Answer(const std::string&)> answer{};  // empty for an export, which is streamed
    bool plain = false;
    bool is_paced = true;
    bool has_begun = false;
    bool waits_for_reader = false;
  };

  void start(Turn& turn, const world::InspectProcess& what, Duration limit, Open open);
  void inspected(Turn& turn, const world::ProcessInspected& result);
  void export_part(Turn& turn, Open& open, const world::ProcessInspected& part);

  Calls::Owner calls_;
  Replies& replies_;
  std::map<parts::Ticket, Open> open_;
};

}  // namespace core::agent
