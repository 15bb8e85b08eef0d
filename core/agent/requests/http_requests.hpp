// Handles requests, messages and disconnects from HTTP clients. Inbox does the same for other agents.
#pragma once

#include "core/agent/requests/request_log.hpp"
#include "core/agent/streams/monitors.hpp"

namespace core::agent {

class HttpRequests {
 public:
  HttpRequests(RequestLog& log, const Monitors& monitors) : log_(log), monitors_(monitors) {}
  HttpRequests(const Config& config, RequestLog& log, const Monitors& monitors)
      : log_(log), monitors_(monitors), hides_metrics_(config.hides_metrics) {}

  using Hooks = parts::Hooks<world::ApiRequested, world::ApiReceived, world::ApiCancelled>;
  void on(Turn& turn, const world::ApiRequested& event);
  static void on(Turn& turn, const world::ApiReceived& event);
  void on(Turn& turn, const world::ApiCancelled& event);

 private:
  RequestLog& log_;
  const Monitors& monitors_;
  bool hides_metrics_ = false;
};

}  // namespace core::agent
