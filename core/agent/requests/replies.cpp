#include "core/agent/requests/replies.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/api/acl/audit_facts.hpp"

template <>
struct core::parts::CallKind<core::agent::LocalAnswer> : core::agent::EndedByCallee<core::agent::LocalAnswer> {};

namespace core::agent {
namespace {

constexpr std::size_t max_reply_part_bytes = 4 << 20;
// Must stay below the send buffer limit, at which the connection is closed.
constexpr std::size_t max_forwarded_answer_bytes = 48 << 20;
static_assert(world::max_alloc_file_read <= max_forwarded_answer_bytes);

}  // namespace

Caller local_caller(Turn& turn, Calls::Owner& owner, std::string what, std::function<void(Turn&, LocalAnswer&)> then) {
  return {.local =
              owner.open<LocalAnswer>(turn.now.instant, parts::Wait::without_limit(std::move(what)), std::move(then))};
}

void Replies::answer(Turn& turn, const Caller& caller, api::Answer answer, bool more) {
  send(turn, caller, {answer.status, std::move(answer.headers), {std::move(answer.body)}, more});
}

void Replies::fail(Turn& turn, const Caller& caller, std::uint16_t status, std::string text) {
  answer(turn, caller, api::failure(status, std::move(text)));
}

void Replies::no_path_to_node(Turn& turn, const Caller& caller) {
  api::Answer failure = api::failure(500, std::string(wire::rpc::no_path_to_node_text));
  send(turn, caller,
       {failure.status,
        std::move(failure.headers),
        {std::move(failure.body)},
        false,
        wire::rpc::FailureCode::no_path_to_node});
}

// The message assumes the default HTTP port, because this agent does not know the leader's.
void Replies::too_large(Turn& turn, const Caller& caller, const char* what, std::size_t bytes, std::size_t limit) {
  const auto leader = server_.leader_address();
  const std::string where = leader ? fmt::format("with -address=http://{} if it uses the default HTTP port",
                                                 Address{leader->ip, default_http_port}.text())
                                   : "with -address (`nomad server members` shows the leader's address)";
  fail(turn, caller, 413,
       fmt::format("{} of {} bytes exceeds the forwarding limit of {} bytes: contact the leader directly, {}", what,
                   bytes, limit, where));
}

void Replies::send(Turn& turn, const Caller& caller, wire::rpc::ApiReply reply) {
  calls_.erase(caller);
  if (caller.is_local()) {
    table_.deliver(turn, caller.local, LocalAnswer{std::move(reply)});
  } else if (caller.is_another_agent()) {
    send_in_frames(turn, caller, std::move(reply));
  } else {
    turn.out.emplace_back(world::ApiAnswered{caller.http, static_cast<std::uint16_t>(reply.status),
                                             std::move(reply.headers), std::move(reply.body.data), reply.more});
    if (!reply.more) log_.ended(turn, caller.http);
  }
}

// Data that does not fit in the first frame is streamed.
void Replies::send_in_frames(Turn& turn, const Caller& caller, wire::rpc::ApiReply reply) {
  const std::string body = std::move(reply.body.data);
  if (body.size() > max_forwarded_answer_bytes)
    return too_large(turn, caller, "a response", body.size(), max_forwarded_answer_bytes);
  const auto more_after = [&body, more = reply.more](std::size_t at) {
    return more || at + max_reply_part_bytes < body.size();
  };
  reply.body.data = body.substr(0, max_reply_part_bytes);
  rpc_.reply(turn, caller.connection, caller.call, std::move(reply), more_after(0));
  for (std::size_t at = max_reply_part_bytes; at < body.size(); at += max_reply_part_bytes)
    stream(turn, caller, body.substr(at, max_reply_part_bytes), more_after(at));
}

void Replies::stream(Turn& turn, const Caller& caller, std::string bytes, bool more) {
  if (caller.is_local()) return;
  if (caller.is_another_agent())
    return rpc_.reply(turn, caller.connection, caller.call, wire::rpc::ApiReply{200, {}, {std::move(bytes)}, more},
                      more);
  turn.out.emplace_back(world::ApiStreamed{caller.http, std::move(bytes), more});
  if (!more) log_.ended(turn, caller.http);
}

void Replies::cut(Turn& turn, const Caller& caller, const std::string& why) {
  if (caller.is_local()) return;
  if (caller.is_another_agent())
    return rpc_.reply(turn, caller.connection, caller.call,
                      wire::rpc::Failure{why, wire::rpc::FailureCode::unavailable});
  turn.log(world::LogLevel::warn, "http", "a streamed response was cut off", {{"error", why}});
  turn.out.emplace_back(world::ApiStreamed{.request = caller.http, .bytes = "", .more = false, .is_cut = true});
  log_.ended(turn, caller.http);
}

Calls::Owner& Replies::calls_for(const Caller& caller) { return calls_.try_emplace(caller, table_).first->second; }

void Replies::on(Turn& turn, const Routed<api::Answer>& routed) {
  if (!routed.request.audit_facts.empty()) routed.what.headers[api::audit_header] = routed.request.audit_facts;
  answer(turn, routed.request.caller, std::move(routed.what));
}

void Replies::on(Turn&, const CallersLeft& left) {
  std::erase_if(calls_, [&](const auto& entry) { return left.includes(entry.first); });
}

}  // namespace core::agent
