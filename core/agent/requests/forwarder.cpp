// API requests, from when they come in until they are answered: here, by the leader, by the client that runs
// an allocation, or in another region (http-api.md §1, server-internals.md §8).
#include <algorithm>

#include <fmt/format.h>

#include "core/agent/impl.hpp"
#include "core/api/limits.hpp"
#include "core/api/query.hpp"
#include "core/describe/text.hpp"
#include "core/wire/rpc/volume_call.hpp"

namespace core::agent {
namespace {

bool is_volume_call(const ApiRequest& request) {
  return !request.node_id.empty() && request.request.target == wire::rpc::volume_call_target;
}

// A client gives a plugin two minutes, and one request may make several calls.
Duration time_for_plugins(const ApiRequest& request) {
  if (is_volume_call(request)) return 3min;
  return api::waits(request.request) == api::Waits::for_a_plugin ? 10min : Duration{};
}

std::string text_of(const wire::rpc::Body& failed) {
  const auto* const failure = std::get_if<wire::rpc::Failure>(&failed);
  return failure != nullptr ? failure->message : "rpc error";
}

}  // namespace

void Agent::Impl::route(Now now, ApiRequest request, bool timed_out, world::Effects& effects) {
  if (!request.node_id.empty() && (!client_ || client_->status().node_id != request.node_id)) {
    const std::string node_id = request.node_id;
    return to_node(now, request, node_id, effects);
  }
  if (is_volume_call(request)) return serve_volume_call(now, request, effects);
  const auto seen = view(now);
  request.timed_out = timed_out;
  auto admitted = api::admit(*seen, request.request, now, request.asked);
  if (admitted && admitted->is_computed) return compute(now, request, std::move(*admitted), *seen, effects);
  // Its state is that of its last snapshot, or empty, so a refusal would be a guess.
  const auto* const refusal = admitted ? nullptr : std::get_if<api::Answer>(&admitted.error());
  if (refusal != nullptr && refusal->status == 403 && config_.acl.enabled && server_ && !server_->has_caught_up())
    return wait_until_ready(now, request, effects);
  base::Budget budget(api::request_budget);
  api::Outcome outcome =
      admitted ? api::serve(*seen, request.request, *admitted, {now, request.asked, timed_out}, rng_, budget)
               : std::move(admitted.error());
  steps_on_loop_ += budget.spent().steps;
  if (server_ && !request.request.body_follows) request_rates_.count(*seen, request.request, outcome);
  carry_out(now, request, outcome, effects);
}

void Agent::Impl::computed(Now now, world::ComputeToken token, world::Effects& effects) {
  auto done = computations_.finish(token, server_ ? server_->state().index() : 0);
  if (!done) return;
  ApiRequest& request = done->request;
  // Nothing was written yet, so whoever leads now can take it.
  if (done->outcome && std::holds_alternative<api::Write>(*done->outcome) && !server_->is_established())
    done->outcome.reset();
  if (!done->outcome) {
    const bool timed_out = request.timed_out;
    return route(now, std::move(request), timed_out, effects);
  }
  if (server_) request_rates_.count(*view(now), request.request, *done->outcome);
  // A blocking query that has to wait starts small again: waiting costs little.
  if (std::holds_alternative<api::Wait>(*done->outcome)) request.is_large = false;
  carry_out(now, request, *done->outcome, effects);
}

void Agent::Impl::wait_until_ready(Now now, ApiRequest& request, world::Effects& effects) {
  const Instant until = request.asked + hold_timeout;
  if (until <= now.instant || held_.size() >= max_waiting_requests)
    return answer(request.caller, api::failure(500, not_ready_text), effects);
  held_.push_back({std::move(request), until, now.instant + hold_retry, server_->leader_address()});
}

void Agent::Impl::note_asked(const world::ApiRequested& request) {
  const bool is_read = config_.log_level <= world::LogLevel::debug || !monitors_.empty();
  if (is_read && noted_.size() < max_waiting_requests)
    noted_[request.request] = {request.method, api::without_secrets(request.target), now_.instant};
}

// Nomad's line for every request, at DEBUG. What was answered within one event took no time that the agent knows of.
void Agent::Impl::note_answered(world::RequestId request, world::Effects& effects) {
  const auto noted = noted_.find(request);
  if (noted == noted_.end()) return;
  log(effects, world::LogLevel::debug, "http", "request complete",
      {{"method", std::move(noted->second.method)},
       {"path", std::move(noted->second.path)},
       {"duration", describe::duration_text(now_.instant - noted->second.asked)}});
  noted_.erase(noted);
}

void Agent::Impl::answer(const Caller& caller, api::Answer answer, world::Effects& effects, bool more) {
  if (caller.is_part_of_this_agent()) {
    wire::rpc::ApiReply reply{answer.status, answer.headers, {std::move(answer.body)}, more};
    if (caller.of_request) return node_answered(caller.call, std::move(reply), effects);
    if (caller.of_client) return client_answers_.push_back({caller.call, std::move(reply)});
    return server_answers_.push_back({caller.call, std::move(reply)});
  }
  if (caller.connection.value == 0) {
    effects.push_back(
        world::ApiAnswered{caller.http, answer.status, std::move(answer.headers), std::move(answer.body), more});
    if (!more) note_answered(caller.http, effects);
    return;
  }
  // What waits to be sent on a connection is bounded, and past the bound the connection ends.
  if (answer.body.size() > max_forwarded_answer_bytes)
    return this->answer(
        caller,
        api::failure(413, fmt::format("an answer of {} bytes cannot be handed on, at most {} can: {}",
                                      answer.body.size(), max_forwarded_answer_bytes, where_the_leader_is())),
        effects);
  // One frame holds so much; the rest follows, as of a stream.
  std::string_view rest = answer.body;
  const auto part = [&] {
    const std::string_view taken = rest.substr(0, max_reply_part_bytes);
    rest.remove_prefix(taken.size());
    return std::string(taken);
  };
  std::string first = part();
  bool goes_on = more || !rest.empty();
  transport_.reply(caller.connection, caller.call,
                   wire::rpc::ApiReply{answer.status, answer.headers, {std::move(first)}, goes_on}, goes_on, effects);
  while (!rest.empty()) {
    std::string next = part();
    goes_on = more || !rest.empty();
    stream(caller, std::move(next), goes_on, effects);
  }
}

void Agent::Impl::stream(const Caller& caller, std::string bytes, bool more, world::Effects& effects) {
  if (caller.is_part_of_this_agent()) return;  // it takes whole answers only
  if (caller.connection.value == 0) {
    effects.push_back(world::ApiStreamed{caller.http, std::move(bytes), more});
    if (!more) note_answered(caller.http, effects);
    return;
  }
  transport_.reply(caller.connection, caller.call, wire::rpc::ApiReply{200, {}, {std::move(bytes)}, more}, more,
                   effects);
}

// What does not fit in one frame cannot be handed on: whoever asked is told where to go instead.
bool Agent::Impl::too_large_to_forward(const ApiRequest& request, world::Effects& effects) {
  const api::Request& what = request.request;
  std::size_t weight = frame_overhead + what.method.size() + what.target.size() + what.body.size();
  for (const auto& [name, value] : what.headers) weight += frame_overhead + name.size() + value.size();
  if (weight <= wire::rpc::max_frame_bytes) return false;
  answer(request.caller,
         api::failure(413, fmt::format("a request of {} bytes cannot be handed on, at most {} can: {}",
                                       what.body.size(), wire::rpc::max_frame_bytes, where_the_leader_is())),
         effects);
  return true;
}

// For operators. A server's HTTP port is its own matter, others do not know it.
std::string Agent::Impl::where_the_leader_is() const {
  const auto leader = server_ ? server_->leader_address() : std::nullopt;
  if (!leader)
    return "ask the leader itself, by -address (`nomad server members` shows which server leads, and its address)";
  return fmt::format("ask the leader itself, -address=http://{} if its HTTP API has the usual port",
                     Address{leader->ip, default_http_port}.text());
}

wire::rpc::ApiForward Agent::Impl::handed_on(const ApiRequest& request) {
  wire::rpc::ApiForward out{request.request.method, request.request.target, request.request.headers,
                            request.request.body,   request.node_id,        request.hops + 1};
  if (request.request.body_follows) out.method = admit_method;
  if (!request.request.forwarded && api::waits(request.request) == api::Waits::for_its_reader)
    out.headers[paced_header] = "true";
  return out;
}

void Agent::Impl::forward(Now now, const ApiRequest& request, const Address& to, bool as_leader,
                          world::Effects& effects) {
  if (too_large_to_forward(request, effects)) return;
  // Some take their time on purpose: a blocking query is bounded by the other side; saving and restoring take what the
  // state takes, and whether the other side lives is asked meanwhile.
  const api::Waits waits = api::waits(request.request);
  const Duration wait = waits == api::Waits::for_the_state   ? longest_archive_call
                        : waits == api::Waits::for_a_profile ? api::longest_profile
                        : waits == api::Waits::for_a_change  ? longest_blocking_query
                                                             : Duration{};
  // Whoever hands it on to another region has to find a server there.
  const Duration more = request.region.empty() ? Duration{} : region_patience;
  const auto call =
      transport_.call(now, to, handed_on(request), wait + more + time_for_plugins(request), next_stream_, effects);
  OfRequest of{.request = request};
  if (as_leader) of.leader = to;
  calls_.emplace(call, std::move(of));
}

std::optional<Address> Agent::Impl::some_server(std::size_t attempt) const {
  std::vector<Address> servers;
  const auto add = [&](const std::string& text) {
    if (const auto address = Address::parse(text)) servers.push_back(*address);
  };
  if (server_) {
    for (const std::string& text : server_->server_addresses())
      if (Address::parse(text) != config_.server->rpc_advertise) add(text);
  } else if (client_) {
    for (const std::string& text : client_->status().servers) add(text);
  }
  if (attempt >= servers.size()) return std::nullopt;
  return servers[attempt];
}

void Agent::Impl::to_leader(Now now, ApiRequest& request, world::Effects& effects) {
  const auto leader = server_ ? server_->leader_address() : std::nullopt;
  const bool must_forward = !server_ || (leader && !server_->is_leader());
  // The limit applies to forwarding only. During a leadership transfer a request can go from a client to a follower,
  // the old leader and the new one, and must still wait there until that server is ready.
  if (must_forward && request.hops >= max_hops)
    return answer(request.caller, api::failure(500, "No cluster leader"), effects);
  if (!server_) {
    if (const auto to = some_server(0)) return forward(now, request, *to, false, effects);
    return answer(request.caller, api::failure(500, "No known servers"), effects);
  }
  if (must_forward) return forward(now, request, *leader, true, effects);
  if (held_.size() >= max_waiting_requests)
    return answer(request.caller, api::failure(500, "No cluster leader"), effects);
  const Instant until = request.asked + hold_timeout;
  if (until <= now.instant)
    return answer(request.caller,
                  api::failure(500, server_->is_leader() ? "Not ready to serve consistent reads" : "No cluster leader"),
                  effects);
  held_.push_back({std::move(request), until});
}

bool Agent::Impl::another_leads() {
  if (!server_ || server_->raft() == nullptr) return false;
  const auto& leader = server_->raft()->leader();
  if (!leader || leader == known_leader_) return false;
  known_leader_ = leader;
  return true;
}

// A frozen leader closes no connection. What it was asked to read the other is asked for. What it was asked to write it
// may have written: so it gets a moment to say so, as one that only lost its office does, and is not asked for twice.
void Agent::Impl::leave_old_leader(Now now, world::Effects& effects) {
  const auto leader = server_->leader_address();
  std::vector<wire::rpc::CallId> reads;
  for (auto& [call, what] : calls_) {
    auto* of = std::get_if<OfRequest>(&what);
    if (of == nullptr || !of->leader || of->leader == leader || of->begun) continue;
    // Those take long, and are asked whether they live.
    if (api::waits(of->request.request) == api::Waits::for_the_state) continue;
    if (of->request.request.method == "GET")
      reads.push_back(call);
    else
      of->given_up = std::min(of->given_up, now.instant + answer_grace);
    give_up_at_ = std::min(give_up_at_, of->given_up);
  }
  for (const wire::rpc::CallId call : reads) {
    ApiRequest request = std::move(std::get<OfRequest>(calls_.at(call)).request);
    transport_.cancel(call, effects);
    calls_.erase(call);
    route(now, std::move(request), false, effects);
  }
}

void Agent::Impl::give_up_writes(Now now, world::Effects& effects) {
  give_up_at_ = Instant::never();
  std::vector<wire::rpc::CallId> over;
  for (const auto& [call, what] : calls_)
    if (const auto* of = std::get_if<OfRequest>(&what)) {
      if (of->given_up <= now.instant)
        over.push_back(call);
      else
        give_up_at_ = std::min(give_up_at_, of->given_up);
    }
  for (const wire::rpc::CallId call : over) {
    const OfRequest of = std::move(std::get<OfRequest>(calls_.at(call)));
    transport_.cancel(call, effects);
    calls_.erase(call);
    answer(of.request.caller,
           api::failure(500, fmt::format("rpc error: {} leads no more and does not answer: whether it carried the "
                                         "request out is not known",
                                         of.leader->text())),
           effects);
  }
}

void Agent::Impl::to_node(Now now, ApiRequest& request, const std::string& node_id, world::Effects& effects) {
  const bool is_searched_for = !request.node_id.empty();  // by the server that handed it on
  request.node_id = node_id;
  if (const auto path = server_ ? node_paths_.find(node_id, *server_, now.wall) : std::nullopt;
      path && transport_.is_open(*path)) {
    if (too_large_to_forward(request, effects)) return;
    const Duration wait =
        api::waits(request.request) == api::Waits::for_a_profile ? api::longest_profile : time_for_plugins(request);
    const auto call = transport_.call_back(now, *path, handed_on(request), wait, effects);
    calls_.emplace(call, OfRequest{.request = request, .attempt = max_hops});
    return;
  }
  // Another server may have the client's connection; whoever was asked for it by a server already does not ask on.
  const bool may_ask_on = request.hops == 0 || (server_ && (!is_searched_for || !request.request.forwarded));
  const auto likely = may_ask_on && server_ ? node_paths_.server_of(node_id, *server_) : std::nullopt;
  const auto to = likely ? likely : may_ask_on ? some_server(0) : std::nullopt;
  if (!to) return answer(request.caller, api::failure(500, "No path to node"), effects);
  if (too_large_to_forward(request, effects)) return;
  forward(now, request, *to, false, effects);
  std::get<OfRequest>(calls_.rbegin()->second).was_a_guess = likely.has_value();
}

// Parts of this agent take whole answers.
void Agent::Impl::gather(OfRequest& of, const wire::rpc::ApiReply& part) {
  if (!std::exchange(of.begun, true))
    of.gathered = {static_cast<std::uint16_t>(part.status), part.headers, part.body.data};
  else
    of.gathered.body += part.body.data;
}

void Agent::Impl::forwarded_answered(Now now, const Transport::Answered& answered, world::Effects& effects) {
  const auto found = calls_.find(answered.call);
  auto& of = std::get<OfRequest>(found->second);
  if (const auto* reply = std::get_if<wire::rpc::ApiReply>(&answered.body)) {
    const bool no_path = reply->status == 500 && reply->body.data == "No path to node" && !of.request.node_id.empty();
    if (!no_path || of.begun) {
      if (of.request.caller.is_part_of_this_agent()) {
        gather(of, *reply);
        if (answered.more) return;
        const OfRequest whole = std::move(of);
        calls_.erase(found);
        return answer(whole.request.caller, whole.gathered, effects);
      }
      if (std::exchange(of.begun, true)) {
        stream(of.request.caller, reply->body.data, answered.more, effects);
      } else {
        api::Answer first{static_cast<std::uint16_t>(reply->status), reply->headers, reply->body.data};
        if (of.request.request.body_follows && first.status == 405) first = {100, {}, ""};
        of.is_paced = first.status == 101 || first.headers.contains(paced_header);
        if (of.request.caller.connection.value == 0) first.headers.erase(paced_header);
        answer(of.request.caller, std::move(first), effects, answered.more);
      }
      if (!answered.more) calls_.erase(found);
      return;
    }
  }
  OfRequest failed = std::move(of);
  calls_.erase(found);
  // Whoever takes whole answers has had nothing yet.
  if (failed.request.caller.is_part_of_this_agent()) failed.begun = false;
  if (failed.begun) return stream(failed.request.caller, "", false, effects);
  if (!failed.tried.empty()) return region_did_not_answer(now, std::move(failed), text_of(answered.body), effects);
  // Another server may do better; a write that was sent is not sent twice, it may have been carried out.
  const auto* refused = std::get_if<wire::rpc::Failure>(&answered.body);
  const bool unsent = refused != nullptr && refused->message.starts_with("rpc error: connect");
  const bool safe = failed.request.request.method == "GET" || !failed.request.node_id.empty() || unsent ||
                    failed.request.request.body_follows;
  // A leader that cannot be reached is none for long.
  if (server_ && safe && failed.request.node_id.empty() && failed.request.asked + hold_timeout > now.instant &&
      held_.size() < max_waiting_requests) {
    held_.push_back(
        {failed.request, failed.request.asked + hold_timeout, now.instant + hold_retry, server_->leader_address()});
    return;
  }
  const std::size_t attempt = failed.was_a_guess ? 0 : failed.attempt + 1;
  const auto next = safe ? some_server(attempt) : std::nullopt;
  if (next && failed.attempt < max_hops) {
    forward(now, failed.request, *next, false, effects);
    std::get<OfRequest>(calls_.rbegin()->second).attempt = attempt;
    return;
  }
  answer(failed.request.caller,
         api::failure(500, !failed.request.node_id.empty() ? "No path to node" : text_of(answered.body)), effects);
}

void Agent::Impl::rows_touched(Now now, const std::vector<state::Touched>& touched, world::Effects& effects) {
  tell_events(now, effects);
  computations_.touched(touched);
  for (ApiRequest& request : blocking_.take_touched(touched)) route(now, std::move(request), false, effects);
}

void Agent::Impl::requests_wake(Now now, world::Effects& effects) {
  for (ApiRequest& request : blocking_.take_over(now.instant)) route(now, std::move(request), true, effects);
  release_held(now, effects);
  if (give_up_at_ <= now.instant) give_up_writes(now, effects);
}

// Requests that waited for a leader go on as soon as one is known, or fail when their time is over.
void Agent::Impl::release_held(Now now, world::Effects& effects) {
  if (held_.empty()) return;
  const bool can_go = server_ && (server_->is_established() || (server_->leader_address() && !server_->is_leader()));
  auto held = std::exchange(held_, {});
  for (Held& one : held) {
    const bool another_leads = server_ && server_->leader_address() != one.avoid;
    if (one.not_before <= now.instant || (can_go && another_leads)) one.not_before = {};
    if ((can_go && one.not_before == Instant{}) || one.until <= now.instant)
      route(now, std::move(one.request), false, effects);
    else
      held_.push_back(std::move(one));
  }
}

void Agent::Impl::cancelled(const Caller& caller, world::Effects& effects) {
  close_session(now_, caller, effects);
  end_inspection(caller, effects);
  std::erase_if(measurings_, [&](const auto& entry) { return entry.second.caller == caller; });
  monitors_.erase(caller);
  event_follows_.erase(caller);
  std::erase_if(follows_, [&](const auto& entry) { return entry.second.caller == caller; });
  blocking_.cancel(caller);
  computations_.cancel(caller);
  std::erase_if(held_, [&](const Held& held) { return held.request.caller == caller; });
  // What is being written is, whoever has gone.
  std::erase_if(awaited_, [&](const auto& entry) {
    return entry.second.caller == caller && !std::holds_alternative<Then<server::Committed>>(entry.second.then);
  });
  for (auto call = calls_.begin(); call != calls_.end(); ++call) {
    const auto* of = std::get_if<OfRequest>(&call->second);
    if (of == nullptr || of->request.caller != caller) continue;
    transport_.cancel(call->first, effects);
    calls_.erase(call);
    return;
  }
}

}  // namespace core::agent
