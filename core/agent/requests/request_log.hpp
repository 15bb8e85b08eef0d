// Nomad's line for each HTTP request, at DEBUG. Requests are remembered only while somebody reads that level.
#pragma once

#include <map>
#include <string>

#include "core/agent/turn.hpp"

namespace core::agent {

class RequestLog {
 public:
  void asked(Now now, const world::ApiRequested& request);
  /// Logs the line, if the request was remembered.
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
