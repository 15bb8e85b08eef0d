#include "core/agent/streams/exec_sessions.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/base64.hpp"
#include "core/base/log_lines.hpp"
#include "core/base/utf8.hpp"
#include "core/describe/loose_json.hpp"

namespace core::agent {
namespace {

namespace json = boost::json;

constexpr std::uint16_t close_policy_violation = 1008;
constexpr std::uint16_t close_internal_error = 1011;
constexpr std::size_t max_close_reason = 123;  // the websocket protocol's limit, in bytes

/// Builds the payload of a websocket close message: the status code, followed by the reason truncated to fit.
std::string closing(std::uint16_t code, std::string why) {
  if (why.size() > max_close_reason) why = base::valid_utf8(why.substr(0, max_close_reason - 2));
  return {std::string{static_cast<char>(code >> 8), static_cast<char>(code & 255)} + why.substr(0, max_close_reason)};
}

std::uint16_t size_in(const json::value& value, std::string_view name) {
  return static_cast<std::uint16_t>(std::clamp<std::int64_t>(describe::LooseJson(value, name).number(), 0, 65535));
}

// Returns a close message with Nomad's code if the exec request is rejected.
std::optional<std::string> exec_refusal(const Config& config, const ClientHalf& client, const api::TalkToTask& what) {
  if (!what.refusal.empty()) return closing(close_policy_violation, what.refusal);
  if (!config.client || !config.client->remote_exec) return closing(close_internal_error, "Permission denied");
  const model::Allocation* const alloc = client.alloc(what.alloc_id);
  if (alloc == nullptr) return closing(close_policy_violation, fmt::format("Unknown allocation \"{}\"", what.alloc_id));
  if (!what.address.empty()) return std::nullopt;
  if (what.task.empty()) return closing(close_policy_violation, "must provide task name");
  if (what.command.empty()) return closing(close_policy_violation, "command is not present");
  const auto state = alloc->task_states.find(what.task);
  if (state == alloc->task_states.end())
    return closing(close_policy_violation, fmt::format("unknown task name \"{}\"", what.task));
  if (!state->second.started_at.is_set())
    return closing(close_policy_violation, fmt::format("task \"{}\" not started yet.", what.task));
  if (state->second.state != model::TaskRunState::running)
    return closing(close_policy_violation, fmt::format("task \"{}\" is not running.", what.task));
  return std::nullopt;
}

}  // namespace

void ExecSessions::on(Turn& turn, const Routed<api::TalkToTask>& routed) {
  const Caller& caller = routed.request.caller;
  const api::TalkToTask& what = routed.what;
  replies_.answer(turn, caller, {101, {}, ""}, true);
  if (const auto refusal = exec_refusal(config_, client_, what)) return replies_.stream(turn, caller, *refusal, false);
  const world::SessionId id = ++last_id_;
  sessions_.emplace(id, caller);
  turn.log(world::LogLevel::info, "client", "task exec session starting",
           {{"exec_id", std::to_string(id.value)},
            {"alloc_id", what.alloc_id},
            {"task", what.task},
            what.port != 0 ? world::LogField{"forwarded_port", std::to_string(what.port)}
                           : world::LogField{"command", fmt::format("{}", fmt::join(what.command, " "))},
            {"tty", what.tty ? "true" : "false"}});
  client_.feed(turn, world::OpenSession{.session = id,
                                        .inside = {what.alloc_id, what.task},
                                        .argv = what.command,
                                        .env = {},
                                        .user = "",
                                        .tty = what.tty,
                                        .address = what.address,
                                        .port = what.port});
}

void ExecSessions::on(Turn& turn, const CallerSent& sent) {
  const auto found = std::ranges::find(sessions_, sent.caller, [](const auto& entry) { return entry.second; });
  if (found == sessions_.end()) return;
  const world::SessionId id = found->first;
  if (sent.message.empty()) return client_.feed(turn, world::SendToSession{id, "", false});
  json::error_code error;
  const json::value said = json::parse(sent.message, error);
  const json::value* const input = describe::LooseJson(said).object().if_contains("stdin");
  const auto bytes = input == nullptr ? std::nullopt : base::from_base64(describe::LooseJson(*input, "data").text());
  if (error || !said.is_object() || (input != nullptr && !bytes)) {
    replies_.stream(turn, sent.caller, closing(close_internal_error, "invalid exec message"), false);
    return close(turn, id);
  }
  if (const json::value* const size = describe::LooseJson(said).object().if_contains("tty_size"))
    client_.feed(turn, world::ResizeSession{id, size_in(*size, "height"), size_in(*size, "width")});
  const bool ends = input != nullptr && describe::LooseJson(*input, "close").is_true();
  if (input != nullptr && (!bytes->empty() || ends)) client_.feed(turn, world::SendToSession{id, *bytes, ends});
  if (input == nullptr || bytes->empty()) replies_.stream(turn, sent.caller, "", true);
}

void ExecSessions::on(Turn& turn, const world::SessionOutput& output) {
  const auto found = sessions_.find(output.session);
  if (found == sessions_.end()) return;
  if (output.ends) return replies_.stream(turn, found->second, R"({"stdout":{"close":true}})", true);
  if (output.bytes.empty()) return replies_.stream(turn, found->second, "", true);
  const json::object message{
      {output.is_error ? "stderr" : "stdout", json::object{{"data", base::to_base64(output.bytes)}}}};
  replies_.stream(turn, found->second, json::serialize(message), true);
}

void ExecSessions::on(Turn& turn, const world::SessionEnded& ended) {
  const auto session = sessions_.extract(ended.session);
  if (session.empty()) return;
  turn.log(world::LogLevel::info, "client", log_line::exec_ended, {{"exec_id", std::to_string(ended.session.value)}});
  client_.feed(turn, world::CloseSession{ended.session});  // the host's events do not pass through the client
  const Caller& caller = session.mapped();
  if (!ended.error.empty()) return replies_.stream(turn, caller, closing(close_internal_error, ended.error), false);
  const json::object message{{"exited", true}, {"result", json::object{{"exit_code", ended.exit_code}}}};
  replies_.stream(turn, caller, json::serialize(message), true);
  replies_.stream(turn, caller, "", false);
}

void ExecSessions::on(Turn& turn, const CallersLeft& left) {
  std::vector<world::SessionId> unwanted;
  for (const auto& [id, caller] : sessions_)
    if (left.includes(caller)) unwanted.push_back(id);
  for (const world::SessionId id : unwanted) close(turn, id);
}

void ExecSessions::close(Turn& turn, world::SessionId id) {
  if (sessions_.erase(id) == 0) return;
  turn.log(world::LogLevel::info, "client", log_line::exec_ended,
           {{"exec_id", std::to_string(id.value)}, {"reason", "its connection was closed"}});
  client_.feed(turn, world::CloseSession{id});
}

}  // namespace core::agent
