#include "core/agent/halves/server_outputs.hpp"

#include <utility>

#include "core/agent/requests/replies.hpp"

namespace core::agent {

bool ServerOutputs::work(Turn& turn) {
  if (server_.has_output()) {
    server::Output output = server_.take_output();
    base::visit(
        [&]<class T>(T& what) {
          if constexpr (requires { what.tag; }) {
            const parts::Ticket ticket{what.tag.value};
            table_.deliver(turn, ticket, ServerAnswer{std::move(what)});
          } else {
            take(turn, what);
          }
        },
        output);
    return true;
  }
  if (answers_.empty()) return false;
  server::Answered answer = std::move(answers_.front());
  answers_.erase(answers_.begin());
  server_.feed(turn, std::move(answer));
  return true;
}

void ServerOutputs::take(Turn& turn, server::Call& call) {
  rpc_.call(turn, call.to, {"an answer from the server", std::move(call.body), call.wait},
            [this, id = call.call](Turn& later, RpcAnswer& answer) {
              server_.feed(later, server::Answered{id, std::move(answer.body)});
            });
}

void ServerOutputs::take(Turn& turn, server::RegionCall& call) {
  wire::rpc::ApiForward& asked = call.request;
  const bool is_for_node = !asked.node_id.empty();
  const Caller caller = local_caller(
      turn, calls_, is_for_node ? "node " + asked.node_id : "region " + call.region,
      [this, id = call.call](Turn&, LocalAnswer& answer) { answers_.push_back({id, std::move(answer.reply)}); });
  ApiRequest request{
      .caller = caller,
      .request = {std::move(asked.method), std::move(asked.target), std::move(asked.headers), std::move(asked.body)},
      .node_id = std::move(asked.node_id),
      .asked = turn.now.instant};
  if (is_for_node) return turn.route(std::move(request));
  turn.carry_out(request, api::ToRegion{std::move(call.region)});
}

void ServerOutputs::take(Turn& turn, server::Tell& tell) { rpc_.tell(turn, tell.to, std::move(tell.body)); }

void ServerOutputs::take(Turn& turn, server::Reply& reply) {
  rpc_.reply(turn, reply.connection, reply.call, std::move(reply.body));
}

void ServerOutputs::take(Turn& turn, server::Broken& broken) {
  turn.log(world::LogLevel::error, "nomad", "stopping the server after a fatal error", {{"error", broken.reason}});
  turn.notify(ExitWanted{1, broken.reason});
}

void ServerOutputs::take(Turn& turn, server::Left&) { turn.notify(ExitWanted{0, "left"}); }

bool ChangedRows::work(Turn& turn) {
  if (!server_.has_touched()) return false;
  turn.notify(RowsChanged{server_.take_touched()});
  return true;
}

bool LeaderWatch::settle(Turn& turn) {
  if (!server_ || server_->raft() == nullptr) return false;
  const auto& leader = server_->raft()->leader();
  if (!leader || leader == known_) return false;
  known_ = leader;
  turn.notify(LeaderChanged{});
  return true;
}

}  // namespace core::agent
