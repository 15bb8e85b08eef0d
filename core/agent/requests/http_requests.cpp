#include "core/agent/requests/http_requests.hpp"

#include "core/api/acl/audit_facts.hpp"
#include "core/api/agent/metrics.hpp"
#include "core/base/networks.hpp"

namespace core::agent {

void HttpRequests::on(Turn& turn, const world::ApiRequested& event) {
  if (!event.body_follows && monitors_.may_read_debug()) log_.asked(turn.now, event);
  api::Request request{.method = event.method,
                       .target = event.target,
                       .headers = event.headers,
                       .body = event.body,
                       .by_task = event.by_task,
                       .body_follows = event.body_follows};
  request.headers.erase(api::audit_header);  // only agents may ask
  // Metrics name the jobs. From a public address they need what every request at a task's socket needs: any valid
  // token.
  if (const auto from = hides_metrics_ ? Address::parse(event.remote_address) : std::nullopt;
      from && base::is_public(*from) && api::asks_for_metrics(request))
    request.by_task = true;
  turn.route({.caller = {.http = event.request}, .request = std::move(request), .asked = turn.now.instant});
}

void HttpRequests::on(Turn& turn, const world::ApiReceived& event) {
  turn.notify(CallerSent{{.http = event.request}, event.bytes});
}

void HttpRequests::on(Turn& turn, const world::ApiCancelled& event) {
  log_.ended(turn, event.request);
  turn.notify(CallersLeft{.one = Caller{.http = event.request}});
}

}  // namespace core::agent
