#include "core/agent/requests/request_log.hpp"

#include <utility>

#include "core/api/query.hpp"
#include "core/describe/text.hpp"

namespace core::agent {

void RequestLog::asked(Now now, const world::ApiRequested& request) {
  if (open_.size() < max_waiting_requests)
    open_[request.request] = {request.method, api::without_secrets(request.target), now.instant};
}

// A request that is answered within one event has a duration of zero.
void RequestLog::ended(Turn& turn, world::RequestId request) {
  const auto entry = open_.extract(request);
  if (entry.empty()) return;
  Asked& asked = entry.mapped();
  turn.log(world::LogLevel::debug, "http", "request complete",
           {{"method", std::move(asked.method)},
            {"path", std::move(asked.path)},
            {"duration", describe::duration_text(turn.now.instant - asked.at)}});
}

}  // namespace core::agent
