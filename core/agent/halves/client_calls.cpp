#include "core/agent/halves/client_calls.hpp"

#include <utility>

#include "core/agent/requests/replies.hpp"

namespace core::agent {

bool ClientCalls::work(Turn& turn) {
  if (!client_.has_call()) return false;
  client::Call call = client_.take_call();
  Rpc::Question question{"an answer from the server", std::move(call.body)};
  if (const auto* wanted = base::get_if<wire::rpc::NodeAllocsWanted>(&question.body)) {
    question.what = "changes to this node's allocations from the server";
    question.wait = wanted->max_wait;
  } else if (auto* const read = base::get_if<wire::rpc::ApiForward>(&question.body)) {
    question.wait = longest_blocking_query;
    question.in_parts = true;
    const std::string& credential = client_->credential();
    read->headers.try_emplace("x-nomad-token", credential == client_->identity()
                                                   ? credential
                                                   : model::secret_of_node(client_->node().id, credential));
  }
  const bool is_list = base::holds_alternative<wire::rpc::NodeAllocsWanted>(question.body);
  const auto* const request = base::get_if<wire::rpc::ApiForward>(&question.body);
  const bool is_read = request != nullptr && request->method == "GET";
  const auto then = [this, id = call.call, to = call.to, is_list, so_far = std::optional<wire::rpc::ApiReply>()](
                        Turn& later, RpcAnswer& answer) mutable {
    if (auto* const part = base::get_if<wire::rpc::ApiReply>(&answer.body); part && (so_far || answer.more)) {
      if (so_far)
        so_far->body.data += part->body.data;
      else
        so_far = std::move(*part);
      if (answer.more) return;
      *part = std::move(*so_far);
      part->more = false;
    }
    reads_.erase(answer.call);
    const auto* const failure = base::get_if<wire::rpc::Failure>(&answer.body);
    const bool is_sent_away = is_list && failure != nullptr && code_of(*failure) == wire::rpc::FailureCode::no_leader;
    client_.feed(later, client::Replied{id, std::move(answer.body)});
    if (is_sent_away) abandon_reads(later, to);
  };
  const wire::rpc::CallId sent = rpc_.call(turn, call.to, std::move(question), then);
  if (is_read) reads_.emplace(sent, Read{call.call, call.to});
  return true;
}

// A server that sends its clients away learns of no changes, so templates and DNS must not keep waiting there.
void ClientCalls::abandon_reads(Turn& turn, const Address& server) {
  for (const auto& [sent, read] : std::map(reads_)) {
    if (read.server != server) continue;
    reads_.erase(sent);
    rpc_.cancel(turn, sent);
    client_.feed(
        turn, client::Replied{read.call, wire::rpc::Failure{"No cluster leader", wire::rpc::FailureCode::no_leader}});
  }
}

}  // namespace core::agent
