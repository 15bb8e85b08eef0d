// Steps of a request that the leader leaves to others: calls about volumes to a client (core/wire/rpc/volume_call.hpp),
// and reads in other regions.
#include "core/agent/impl.hpp"
#include "core/wire/rpc/volume_call.hpp"

namespace core::agent {

void Agent::Impl::call_node(Now now, ApiRequest& request, api::CallNode& what, world::Effects& effects) {
  ask_for_step(
      now, request, std::move(what.next),
      {.request = {.method = "PUT", .target = std::string(wire::rpc::volume_call_target), .body = std::move(what.body)},
       .node_id = std::move(what.node_id)},
      effects);
}

void Agent::Impl::ask_for_step(Now now, ApiRequest& request, std::shared_ptr<const api::NextStep> next,
                               ApiRequest question, world::Effects& effects) {
  if (node_calls_.size() >= max_waiting_requests)
    return answer(request.caller, api::failure(429, "too many operations wait for other agents"), effects);
  // The request goes on when its caller hangs up: what a node has done has to be stored.
  request.request.next = std::move(next);
  node_calls_.emplace(++last_node_call_, std::move(request));
  question.caller = {.call = last_node_call_, .of_request = true};
  question.asked = now.instant;
  route(now, std::move(question), false, effects);
}

void Agent::Impl::node_answered(wire::rpc::CallId call, const wire::rpc::Body& reply, world::Effects& effects) {
  auto waiting = node_calls_.extract(call);
  if (waiting.empty()) return;
  const auto* const answered = std::get_if<wire::rpc::ApiReply>(&reply);
  waiting.mapped().request.step_status = answered != nullptr ? static_cast<std::uint16_t>(answered->status) : 500;
  waiting.mapped().request.step_result = wire::rpc::result_of(reply);
  route(now_, std::move(waiting.mapped()), false, effects);
}

void Agent::Impl::serve_volume_call(Now now, ApiRequest& request, world::Effects& effects) {
  const Caller caller = request.caller;
  const world::HostToken token = ask_host<client::VolumeAnswered>(
      caller, [this, caller](Now, const client::VolumeAnswered& done, world::Effects& out) {
        answer(caller, done.result ? api::Answer{200, {}, *done.result} : api::failure(500, done.result.error()), out);
      });
  feed_client(now, client::VolumeCalled{token, std::move(request.request.body)}, effects);
}

}  // namespace core::agent
