#include "core/agent/halves/client_calls.hpp"

#include <utility>

#include "core/agent/requests/replies.hpp"

namespace core::agent {

bool ClientCalls::work(Turn& turn) {
  if (client_.has_call()) {
    client::Call call = client_.take_call();
    if (server_)
      ask_own_server(turn, call);
    else
      ask_other_server(turn, call);
    return true;
  }
  if (answers_.empty()) return false;
  client_.feed(turn, answers_.take());
  return true;
}

void ClientCalls::ask_own_server(Turn& turn, client::Call& call) {
  auto* const read = base::get_if<wire::rpc::ApiForward>(&call.body);
  if (read == nullptr) return server_.feed(turn, server::Asked{{}, call.call, std::move(call.body)});
  const Caller caller = local_caller(
      turn, calls_, "a response from the local server",
      [this, id = call.call](Turn&, LocalAnswer& answer) { answers_.push({id, std::move(answer.reply)}); });
  ApiRequest request{
      .caller = caller,
      .request = {std::move(read->method), std::move(read->target), std::move(read->headers), std::move(read->body)},
      .asked = turn.now.instant};
  request.request.trusted = !request.request.headers.contains("x-nomad-token");
  turn.route(std::move(request));
}

void ClientCalls::ask_other_server(Turn& turn, client::Call& call) {
  Rpc::Question question{"an answer from the server", std::move(call.body)};
  if (const auto* wanted = base::get_if<wire::rpc::NodeAllocsWanted>(&question.body)) {
    question.what = "changes to this node's allocations from the server";
    question.wait = wanted->max_wait;
  } else if (auto* const read = base::get_if<wire::rpc::ApiForward>(&question.body)) {
    question.wait = longest_blocking_query;
    const std::string& credential = client_->credential();
    read->headers.try_emplace("x-nomad-token", credential == client_->identity()
                                                   ? credential
                                                   : model::secret_of_node(client_->node().id, credential));
  }
  rpc_.call(turn, call.to, std::move(question), [this, id = call.call](Turn& later, RpcAnswer& answer) {
    client_.feed(later, client::Replied{id, std::move(answer.body)});
  });
}

}  // namespace core::agent
