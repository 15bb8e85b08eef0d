// Commands inside of tasks that operators talk to, over a websocket: Nomad's messages one way and the other.
//
// Nothing runs ahead of whoever takes it. Each message of the caller is answered by an empty one when it has gone to
// the command, and each of the command's by an empty one of the caller's: the two ends know how many they may send
// meanwhile (io-real/host/sessions.hpp, io-real/net/http/websocket.hpp), and here they are only handed on.
#include <algorithm>
#include <string>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/agent/impl.hpp"
#include "core/base/base64.hpp"
#include "core/base/utf8.hpp"

namespace core::agent {
namespace {

namespace json = boost::json;

constexpr std::uint16_t close_policy_violation = 1008;
constexpr std::uint16_t close_internal_error = 1011;
constexpr std::size_t max_close_reason = 123;  // bytes that the protocol leaves for it

/// What the last message of a websocket says: why it is closed. Empty: all went well.
std::string closing(std::uint16_t code, std::string why) {
  if (why.size() > max_close_reason) why = base::valid_utf8(why.substr(0, max_close_reason - 2));
  return {std::string{static_cast<char>(code >> 8), static_cast<char>(code & 255)} + why.substr(0, max_close_reason)};
}

const json::value* member_of(const json::value& value, std::string_view name) {
  return value.is_object() ? value.get_object().if_contains(name) : nullptr;
}
std::string text_in(const json::value& value, std::string_view name) {
  const json::value* const found = member_of(value, name);
  return found != nullptr && found->is_string() ? std::string(found->get_string()) : "";
}
bool flag_in(const json::value& value, std::string_view name) {
  const json::value* const found = member_of(value, name);
  return found != nullptr && found->is_bool() && found->get_bool();
}
std::uint16_t size_in(const json::value& value, std::string_view name) {
  const json::value* const found = member_of(value, name);
  return found != nullptr && found->is_int64() && found->get_int64() > 0
             ? static_cast<std::uint16_t>(std::min<std::int64_t>(found->get_int64(), 65535))
             : 0;
}

}  // namespace

std::optional<Agent::Impl::NoTalk> Agent::Impl::no_talk(const api::TalkToTask& what) const {
  if (!what.refusal.empty()) return NoTalk{close_policy_violation, what.refusal};
  if (!config_.client || !config_.client->remote_exec) return NoTalk{close_internal_error, "Permission denied"};
  const model::Allocation* const alloc = client_ ? client_->alloc(what.alloc_id) : nullptr;
  if (alloc == nullptr) return NoTalk{close_policy_violation, fmt::format("Unknown allocation \"{}\"", what.alloc_id)};
  if (what.task.empty()) return NoTalk{close_policy_violation, "must provide task name"};
  if (what.command.empty()) return NoTalk{close_policy_violation, "command is not present"};
  const auto state = alloc->task_states.find(what.task);
  if (state == alloc->task_states.end())
    return NoTalk{close_policy_violation, fmt::format("unknown task name \"{}\"", what.task)};
  if (!state->second.started_at.is_set())
    return NoTalk{close_policy_violation, fmt::format("task \"{}\" not started yet.", what.task)};
  if (state->second.state != model::TaskRunState::running)
    return NoTalk{close_policy_violation, fmt::format("task \"{}\" is not running.", what.task)};
  return std::nullopt;
}

void Agent::Impl::talk_to_task(Now now, const Caller& caller, const api::TalkToTask& what, world::Effects& effects) {
  answer(caller, {101, {}, ""}, effects, true);
  if (const auto no = no_talk(what)) return stream(caller, closing(no->code, no->why), false, effects);
  const world::SessionId id{++last_session_};
  sessions_.emplace(id, caller);
  log(effects, world::LogLevel::info, "client", "task exec session starting",
      {{"exec_id", std::to_string(id.value)},
       {"alloc_id", what.alloc_id},
       {"task", what.task},
       {"command", fmt::format("{}", fmt::join(what.command, " "))},
       {"tty", what.tty ? "true" : "false"}});
  feed_client(now,
              world::OpenSession{.session = id,
                                 .inside = {what.alloc_id, what.task},
                                 .argv = what.command,
                                 .env = {},
                                 .user = "",
                                 .tty = what.tty},
              effects);
}

void Agent::Impl::heard_from_caller(Now now, const Caller& caller, const std::string& message,
                                    world::Effects& effects) {
  const auto found = std::ranges::find(sessions_, caller, [](const auto& entry) { return entry.second; });
  if (found == sessions_.end()) {
    // The command, or the log, may be another agent's.
    const auto call = std::ranges::find_if(calls_, [&](const auto& entry) {
      const auto* of = std::get_if<OfRequest>(&entry.second);
      return of != nullptr && of->is_paced && of->request.caller == caller;
    });
    if (call != calls_.end()) return transport_.add(call->first, {{message}}, effects);
    return message.empty() ? part_taken(caller, effects) : void();
  }
  const world::SessionId id = found->first;
  if (message.empty()) return feed_client(now, world::SendToSession{id, "", false}, effects);
  json::error_code error;
  const json::value said = json::parse(message, error);
  const json::value* const input = member_of(said, "stdin");
  const auto bytes = input == nullptr ? std::nullopt : base::from_base64(text_in(*input, "data"));
  if (error || !said.is_object() || (input != nullptr && !bytes)) {
    stream(caller, closing(close_internal_error, "a message is not understood"), false, effects);
    return close_session(now, caller, effects);
  }
  if (const json::value* const size = member_of(said, "tty_size"))
    feed_client(now, world::ResizeSession{id, size_in(*size, "height"), size_in(*size, "width")}, effects);
  const bool ends = input != nullptr && flag_in(*input, "close");
  if (input != nullptr && (!bytes->empty() || ends)) feed_client(now, world::SendToSession{id, *bytes, ends}, effects);
  if (input == nullptr || bytes->empty()) stream(caller, "", true, effects);
}

void Agent::Impl::session_says(const world::SessionOutput& output, world::Effects& effects) {
  const auto found = sessions_.find(output.session);
  if (found == sessions_.end()) return;
  if (output.bytes.empty()) return stream(found->second, "", true, effects);
  const json::object message{
      {output.is_error ? "stderr" : "stdout", json::object{{"data", base::to_base64(output.bytes)}}}};
  stream(found->second, json::serialize(message), true, effects);
}

void Agent::Impl::session_ended(const world::SessionEnded& ended, world::Effects& effects) {
  const auto session = sessions_.extract(ended.session);
  if (session.empty()) return;
  log(effects, world::LogLevel::info, "client", "task exec session ended",
      {{"exec_id", std::to_string(ended.session.value)}});
  const Caller& caller = session.mapped();
  if (!ended.error.empty()) return stream(caller, closing(close_internal_error, ended.error), false, effects);
  const json::object message{{"exited", true}, {"result", json::object{{"exit_code", ended.exit_code}}}};
  stream(caller, json::serialize(message), true, effects);
  stream(caller, "", false, effects);
}

void Agent::Impl::close_session(Now now, const Caller& caller, world::Effects& effects) {
  const auto found = std::ranges::find(sessions_, caller, [](const auto& entry) { return entry.second; });
  if (found == sessions_.end()) return;
  const world::SessionId id = found->first;
  sessions_.erase(found);
  feed_client(now, world::CloseSession{id}, effects);
}

}  // namespace core::agent
