#include "core/agent/requests/http_requests.hpp"

namespace core::agent {

void HttpRequests::on(Turn& turn, const world::ApiRequested& event) {
  if (!event.body_follows && monitors_.may_read_debug()) log_.asked(turn.now, event);
  turn.route({.caller = {.http = event.request},
              .request = {.method = event.method,
                          .target = event.target,
                          .headers = event.headers,
                          .body = event.body,
                          .by_task = event.by_task,
                          .body_follows = event.body_follows},
              .asked = turn.now.instant});
}

void HttpRequests::on(Turn& turn, const world::ApiReceived& event) {
  turn.notify(CallerSent{{.http = event.request}, event.bytes});
}

void HttpRequests::on(Turn& turn, const world::ApiCancelled& event) {
  log_.ended(turn, event.request);
  turn.notify(CallersLeft{.one = Caller{.http = event.request}});
}

}  // namespace core::agent
