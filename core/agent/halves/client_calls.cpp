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
  if (base::holds_alternative<wire::rpc::NodeHeartbeat>(question.body)) ping_former_servers(turn, call.to);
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
    note_answer(later, to, answer.body);
    client_.feed(later, client::Replied{id, std::move(answer.body)});
    if (is_sent_away) abandon_reads(later, to, "No cluster leader");
  };
  const wire::rpc::CallId sent = rpc_.call(turn, call.to, std::move(question), then);
  if (is_read || is_list) reads_.emplace(sent, Read{call.call, call.to});
  return true;
}

// Blocking queries stay at a server that the client has left, as after one late heartbeat. Its death must show as soon
// as that of the current server would.
void ClientCalls::ping_former_servers(Turn& turn, const Address& current) {
  std::set<Address> former;
  for (const auto& [sent, read] : reads_)
    if (read.server != current) former.insert(read.server);
  for (const Address& server : former)
    rpc_.call(turn, server, {"a sign of life from the server", wire::rpc::RaftPeersWanted{}},
              [this, server](Turn& later, RpcAnswer& answer) { note_answer(later, server, answer.body); });
}

// A server that cannot reach the leader may not know it, and would hold blocking queries for minutes on a stale state.
// They follow the client once another server has proved to work.
void ClientCalls::note_answer(Turn& turn, const Address& server, const wire::rpc::Body& answer) {
  using enum wire::rpc::FailureCode;
  if (const auto* const failure = base::get_if<wire::rpc::Failure>(&answer)) {
    const auto code = code_of(*failure);
    if (code == no_leader || code == unavailable || code == timed_out) failing_.insert(server);
  } else if (base::holds_alternative<wire::rpc::NodeHeard>(answer)) {
    for (const Address& other : std::exchange(failing_, {}))
      if (other != server) abandon_reads(turn, other, "rpc error: switched to another server");
  }
}

// The client, its templates and DNS must not keep waiting at a server that learns of no changes.
void ClientCalls::abandon_reads(Turn& turn, const Address& server, const char* reason) {
  for (const auto& [sent, read] : std::map(reads_)) {
    if (read.server != server) continue;
    reads_.erase(sent);
    rpc_.cancel(turn, sent);
    client_.feed(turn, client::Replied{read.call, wire::rpc::Failure{reason, wire::rpc::FailureCode::no_leader}});
  }
}

}  // namespace core::agent
