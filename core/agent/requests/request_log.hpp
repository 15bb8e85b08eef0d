// Logs each HTTP request at DEBUG, as Nomad does. Requests are tracked only while that level is enabled.
#pragma once

#include <map>
#include <string>

#include "core/agent/turn.hpp"

namespace core::agent {

class RequestLog {
 public:
  using Hooks = parts::Hooks<>;

  void asked(Now now, const world::ApiRequested& request);
  /// Logs the request if it was tracked.
  void ended(Turn& turn, world::RequestId request);

 private:
  struct Asked {
    std::string method;
    std::string path;
    Instant at;
  };
  std::map<world::RequestId, Asked> open_;
};

}  // namespace core::agent
