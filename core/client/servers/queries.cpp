#include "core/client/servers/queries.hpp"

namespace core::client {

void Queries::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  while (auto due = catalogue_.take_due(turn.now, link_.credential())) {
    catalogue_.put(due->first, ++last_call_);
    // Show only the route, because a template may put a secret in the rest of the URL.
    const std::string& target = due->second.target;
    const std::string route = target.substr(0, target.find_first_of("/?", std::string_view("/v1/").size()));
    parts::Wait wait{"a server to respond to " + due->second.method + ' ' + route, Catalogue::timeout};
    link_.send(turn, calls_, std::move(due->second), std::move(wait),
               [this, call = last_call_](Turn& next, const wire::rpc::Body& body) {
                 const auto* const failure = base::get_if<wire::rpc::Failure>(&body);
                 if (failure != nullptr && failure->code == wire::rpc::FailureCode::timed_out)
                   next.log(world::LogLevel::warn, "error querying the servers for a task",
                            {{"error", failure->message}});
                 for (world::TaskKey& task : catalogue_.answered(next.now, call, body, next.rng))
                   next.tell(TaskDataChanged{std::move(task)});
               });
  }
}

}  // namespace core::client
