#include "core/agent/requests/forwarder.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/wire/rpc/volume_call.hpp"

namespace core::agent {
namespace {

constexpr Duration answer_grace = 1s;       // time for a former leader to report a write's result
constexpr Duration longest_write = 1500ms;  // then the server counts as stalled
constexpr std::size_t frame_overhead = 64;  // estimated overhead in bytes, per frame and per header

std::size_t frame_bytes_of(const api::Request& request) {
  std::size_t bytes = frame_overhead + request.method.size() + request.target.size() + request.body.size();
  for (const auto& [name, value] : request.headers) bytes += frame_overhead + name.size() + value.size();
  return bytes;
}

wire::rpc::ApiForward forward_of(const ApiRequest& request, api::Waits waits) {
  wire::rpc::ApiForward out{request.request.method, request.request.target, request.request.headers,
                            request.request.body,   request.node_id,        request.hops + 1};
  if (request.request.body_follows) out.method = admit_method;
  if (request.offers_body_parts()) out.headers[world::body_parts_header] = std::to_string(out.hops);
  const bool is_download =
      waits == api::Waits::for_the_state && !request.caller.is_local() && !request.caller.is_another_agent();
  if (is_download || (!request.request.forwarded && waits == api::Waits::for_its_reader))
    out.headers[paced_header] = "true";
  return out;
}

// Returns the extra time that a node may need for this request. Each plugin call may take two minutes, and one request
// may make several calls.
Duration time_at_node(const ApiRequest& request, api::Waits waits) {
  if (is_volume_call(request)) return 3min;
  if (waits == api::Waits::for_a_profile) return api::longest_profile;
  return waits == api::Waits::for_a_plugin ? 10min : Duration{};
}

// Returns the extra time that a server may need for this request. Transport checks that the server is alive in the
// meantime.
Duration time_at_server(const ApiRequest& request, api::Waits waits) {
  Duration time = time_at_node(request, waits);
  // The server may relay bulk data over a slow link, whose progress only that server can see.
  const bool may_be_bulk =
      request.request.target.starts_with("/v1/client/fs/") || request.request.body.size() > max_whole_frame_bytes;
  if (waits == api::Waits::for_the_state || may_be_bulk) time += longest_archive_call;
  if (waits == api::Waits::for_a_change) time += longest_blocking_query;
  // Allow extra time to find a server in the other region.
  return request.region.empty() ? time : time + region_patience;
}

// Whether the request is safe to send twice. If the body has not been sent yet (`body_follows`), the receiver only
// checks the headers. Volume calls are idempotent.
bool is_repeatable(const ApiRequest& request) {
  return request.request.method == "GET" || request.request.body_follows || is_volume_call(request);
}

// Whether the failure means that the server did not respond. All other failure codes come from the server, so it is
// alive.
bool is_unanswered(const wire::rpc::Failure& failure) {
  using enum wire::rpc::FailureCode;
  return failure.code == not_sent || failure.code == timed_out || failure.code == unavailable;
}

}  // namespace

bool is_volume_call(const ApiRequest& request) {
  return !request.node_id.empty() && request.request.target == wire::rpc::volume_call_target;
}

bool may_send_again(const ApiRequest& request, const wire::rpc::Failure& failure) {
  using enum wire::rpc::FailureCode;
  return is_repeatable(request) || failure.code == not_sent || failure.code == no_path_to_node;
}

bool Forwarder::forward(Turn& turn, ApiRequest request, const Target& target, Failed failed) {
  if (frame_bytes_of(request.request) > wire::rpc::max_frame_bytes) {
    replies_.too_large(turn, request.caller, "a request", request.request.body.size(), wire::rpc::max_frame_bytes);
    return false;
  }
  Forwarded forwarded{std::move(request), std::move(failed), target.is_leader ? target.server : std::nullopt};
  if (target.server && !is_repeatable(forwarded.request))
    ping(turn, std::move(forwarded), target);
  else
    send(turn, std::move(forwarded), target);
  return true;
}

bool Forwarder::is_stalled(Instant now, const Address& server) const {
  return std::ranges::any_of(forwarded_, [&](const auto& one) {
    return one.second.write_to == server && one.second.sent_at + longest_write <= now;
  });
}

// Each write needs its own ping, because the server may have died after replying to an earlier one.
void Forwarder::ping(Turn& turn, Forwarded forwarded, const Target& target) {
  const auto then = [this, target](Turn& later, RpcAnswer& answer) {
    Forwarded write = take_back(later, answer.call);
    const auto* const failure = base::get_if<wire::rpc::Failure>(&answer.body);
    if (failure == nullptr || !is_unanswered(*failure)) return send(later, std::move(write), target);
    write.failed(later, write.request, wire::rpc::Failure{failure->message, wire::rpc::FailureCode::not_sent});
  };
  Rpc::Question question{"an answer to a ping from the server", wire::rpc::RaftPeersWanted{}};
  const wire::rpc::CallId call = rpc_.call(turn, *target.server, std::move(question), then);
  forwarded_.emplace(call, std::move(forwarded));
}

void Forwarder::send(Turn& turn, Forwarded forwarded, const Target& target) {
  const ApiRequest& request = forwarded.request;
  const api::Waits waits = api::waits(request.request);
  const std::string what =
      "an answer to a forwarded request from " + (target.server ? "the server" : "node " + request.node_id);
  Rpc::Question question{what, forward_of(request, waits),
                         target.server ? time_at_server(request, waits) : time_at_node(request, waits), true};
  const auto then = [this](Turn& later, RpcAnswer& answer) { answered(later, answer); };
  const wire::rpc::CallId call = target.server ? rpc_.call(turn, *target.server, std::move(question), then)
                                               : rpc_.call_back(turn, target.node, std::move(question), then);
  forwarded.is_sent = true;
  forwarded.sent_at = turn.now.instant;
  if (!is_repeatable(request) && time_at_server(request, waits) == Duration{}) forwarded.write_to = target.server;
  forwarded_.emplace(call, std::move(forwarded));
}

void Forwarder::answered(Turn& turn, RpcAnswer& answer) {
  Forwarded& forwarded = forwarded_.at(answer.call);
  auto* const reply = base::get_if<wire::rpc::ApiReply>(&answer.body);
  const bool found_no_path = reply != nullptr && !forwarded.has_begun && !forwarded.request.node_id.empty() &&
                             code_of(*reply) == wire::rpc::FailureCode::no_path_to_node;
  const bool is_answer = reply != nullptr && !found_no_path;
  if (is_answer && answer.more) return relay(turn, forwarded, *reply);
  Forwarded ended = take_back(turn, answer.call);
  if (is_answer) return relay(turn, ended, *reply);
  const auto* const failure = base::get_if<wire::rpc::Failure>(&answer.body);
  if (ended.is_upload)
    return replies_.fail(
        turn, ended.request.caller, 500,
        (failure != nullptr ? failure->message : "rpc error") + "; the request may or may not have been applied");
  // Responses to local callers are buffered, so such a caller has received nothing yet.
  if (ended.has_begun && !ended.request.caller.is_local())
    return replies_.cut(turn, ended.request.caller, failure != nullptr ? failure->message : "rpc error");
  const auto code = found_no_path ? wire::rpc::FailureCode::no_path_to_node : wire::rpc::FailureCode::unavailable;
  ended.failed(turn, ended.request, failure != nullptr ? *failure : wire::rpc::Failure{"rpc error", code});
}

void Forwarder::relay(Turn& turn, Forwarded& forwarded, wire::rpc::ApiReply& part) {
  const Caller& caller = forwarded.request.caller;
  const bool is_first = !std::exchange(forwarded.has_begun, true);
  api::Answer answer{static_cast<std::uint16_t>(part.status), std::move(part.headers), std::move(part.body.data)};
  if (caller.is_local()) {
    if (is_first)
      forwarded.gathered = std::move(answer);
    else
      forwarded.gathered.body += answer.body;
    if (!part.more) replies_.answer(turn, caller, std::move(forwarded.gathered));
    return;
  }
  if (forwarded.is_upload && !part.more) return replies_.answer(turn, caller, std::move(answer));
  if (!is_first) return replies_.stream(turn, caller, std::move(answer.body), part.more);
  if (forwarded.request.request.body_follows && answer.status == 405) answer = {100, {}, ""};  // see admit_method
  forwarded.is_upload = answer.status == 100 && part.more;
  forwarded.is_paced = forwarded.is_upload || answer.status == 101 || answer.headers.contains(paced_header);
  if (!caller.is_another_agent()) answer.headers.erase(paced_header);
  replies_.answer(turn, caller, std::move(answer), part.more);
}

Forwarder::Forwarded Forwarder::take_back(Turn& turn, wire::rpc::CallId call) {
  const auto entry = forwarded_.extract(call);
  check(!entry.empty(), "a forwarded request ends once");
  rpc_.cancel(turn, call);
  return std::move(entry.mapped());
}

void Forwarder::on(Turn& turn, const CallerSent& sent) {
  for (const auto& [call, one] : forwarded_)
    if (one.is_paced && one.request.caller == sent.caller) return rpc_.add(turn, call, sent.message);
}

void Forwarder::on(Turn& turn, const CallersLeft& left) {
  std::vector<wire::rpc::CallId> unwanted;
  for (const auto& [call, one] : forwarded_)
    if (left.includes(one.request.caller)) unwanted.push_back(call);
  for (const wire::rpc::CallId call : unwanted) take_back(turn, call);
}

// A frozen leader does not close its connections, so requests sent to it must be handled here. Repeatable requests, and
// writes still waiting for the ping, go to the new leader. Other writes may have been applied, so they get a short
// grace period and are never resent.
void Forwarder::on(Turn& turn, const LeaderChanged&) {
  const auto leader = server_.leader_address();
  std::vector<wire::rpc::CallId> again;
  for (auto& [call, one] : forwarded_) {
    if (!one.leader || one.leader == leader || one.has_begun) continue;
    // Keep waiting for a snapshot save or restore, which can take a long time. Transport detects it if the server dies.
    if (one.is_sent && api::waits(one.request.request) == api::Waits::for_the_state) continue;
    if (!one.is_sent || is_repeatable(one.request))
      again.push_back(call);
    else
      one.give_up_at = std::min(one.give_up_at, turn.now.instant + answer_grace);
    give_up_at_ = std::min(give_up_at_, one.give_up_at);
  }
  for (const wire::rpc::CallId call : again) turn.route(take_back(turn, call).request);
}

void Forwarder::wake(Turn& turn) {
  if (turn.now.instant < give_up_at_) return;
  give_up_at_ = Instant::never();
  std::vector<wire::rpc::CallId> over;
  for (const auto& [call, one] : forwarded_) {
    if (one.give_up_at <= turn.now.instant)
      over.push_back(call);
    else
      give_up_at_ = std::min(give_up_at_, one.give_up_at);
  }
  for (const wire::rpc::CallId call : over) {
    const Forwarded write = take_back(turn, call);
    replies_.fail(
        turn, write.request.caller, 500,
        fmt::format("rpc error: {} lost leadership and is not responding; the request may or may not have been applied",
                    write.leader->text()));
  }
}

}  // namespace core::agent
