// What the client asks of servers: this agent's own, where it is one, or another by the network.
#include <utility>
#include <variant>

#include "core/agent/impl.hpp"

namespace core::agent {

void Agent::Impl::put_to_server(Now now, client::Call call, world::Effects& effects) {
  auto* const read = std::get_if<wire::rpc::ApiForward>(&call.body);
  if (server_ && read == nullptr) return feed_server(now, server::Asked{{}, call.call, std::move(call.body)}, effects);
  if (server_) {
    ApiRequest request{
        .caller = {{}, {}, call.call, true},
        .request = {std::move(read->method), std::move(read->target), std::move(read->headers), std::move(read->body)},
        .asked = now.instant};
    request.request.trusted = !request.request.headers.contains("x-nomad-token");
    return route(now, std::move(request), false, effects);
  }
  Duration wait{};
  if (const auto* wanted = std::get_if<wire::rpc::NodeAllocsWanted>(&call.body)) wait = wanted->max_wait;
  if (read != nullptr) {
    wait = longest_blocking_query;
    const std::string& credential = client_->credential();
    read->headers.try_emplace("x-nomad-token", credential == client_->identity()
                                                   ? credential
                                                   : model::secret_of_node(client_->node().id, credential));
  }
  const auto id = transport_.call(now, call.to, std::move(call.body), wait, next_stream_, effects);
  calls_.emplace(id, OfClient{call.call});
}

}  // namespace core::agent
