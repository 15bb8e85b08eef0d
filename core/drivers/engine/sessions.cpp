#include "core/drivers/engine/sessions.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace core::drivers::engine {
namespace {

// A frame header has the stream type, three zero bytes and a big-endian length.
constexpr std::size_t frame_head_bytes = 8;
constexpr char frame_of_errors = 2;

std::size_t frame_length(std::string_view head) {
  std::size_t out = 0;
  for (std::size_t i = 4; i < frame_head_bytes; ++i) out = out << 8 | static_cast<unsigned char>(head[i]);
  return out;
}

}  // namespace

void Sessions::open(Turn& turn, const std::string& container, world::OpenSession session) {
  boost::json::array command;
  for (const std::string& word : session.argv) command.emplace_back(word);
  const boost::json::object body{{"AttachStdin", true},
                                 {"AttachStdout", true},
                                 {"AttachStderr", true},
                                 {"Tty", session.tty},
                                 {"Cmd", std::move(command)}};
  Session& opened = sessions_[session.session];
  opened.wanted = std::move(session);
  opened.call = api_.send(api_.request("POST", fmt::format("/containers/{}/exec", container), body), turn);
}

void Sessions::measure(Turn& turn, const std::string& container, const world::MeasureTask& what) {
  const auto call =
      api_.send(api_.request("GET", fmt::format("/containers/{}/stats?stream=false&one-shot=true", container)), turn);
  measures_.emplace(call, what.token);
}

void Sessions::tell(Turn& turn, const SessionWord& word) {
  base::visit(
      [&](const auto& what) {
        if (const auto found = sessions_.find(what.session); found != sessions_.end()) on(turn, found->second, what);
      },
      word);
}

void Sessions::on(Turn& turn, Session& session, const world::SendToSession& word) {
  if (!session.connected) return session.waiting.push_back(word);
  if (!word.bytes.empty() || word.ends) {
    // On a terminal, end of input is sent as ^D.
    const bool as_key = word.ends && session.wanted.tty;
    turn.out.world.emplace_back(
        world::SendToEngine{session.call, as_key ? word.bytes + '\x04' : word.bytes, word.ends && !as_key});
    return;
  }
  if (session.taken_later.empty() || --session.taken_later.front() > 0) return;
  session.taken_later.pop_front();
  turn.out.world.emplace_back(world::SendToEngine{session.call, "", false});
}

void Sessions::on(Turn& turn, Session& session, const world::ResizeSession& word) {
  session.size = word;
  if (!session.connected || word.rows == 0) return;
  api_.send(api_.request("POST", fmt::format("/exec/{}/resize?h={}&w={}", session.exec, word.rows, word.columns)),
            turn);
}

void Sessions::on(Turn& turn, Session& session, const world::CloseSession& word) {
  turn.out.world.emplace_back(world::EndEngineCall{session.call});
  sessions_.erase(word.session);
}

void Sessions::give_up(Turn& turn, world::SessionId session, std::string error) {
  sessions_.erase(session);
  turn.out.news.emplace_back(world::SessionEnded{session, 0, std::move(error)});
}

bool Sessions::handle(Turn& turn, const Answer& answer) {
  if (const auto measured = measures_.extract(answer.call); !measured.empty()) {
    world::TaskMeasured out{.token = measured.mapped()};
    if (!succeeded(answer)) out.error = reason(answer);
    const boost::json::value body = body_of(answer);
    const auto number = [&](const char* at) { return static_cast<std::uint64_t>(number_at(body, at)); };
    out.cpu_user_ns = number("/cpu_stats/cpu_usage/usage_in_usermode");
    out.cpu_system_ns = number("/cpu_stats/cpu_usage/usage_in_kernelmode");
    out.throttled_periods = number("/cpu_stats/throttling_data/throttled_periods");
    out.throttled_ns = number("/cpu_stats/throttling_data/throttled_time");
    out.memory["Usage"] = number("/memory_stats/usage");
    // cgroups v1 reports "rss" and "cache"; cgroups v2 reports "anon" and "file".
    const std::uint64_t rss = number("/memory_stats/stats/rss");
    out.memory["RSS"] = rss != 0 ? rss : number("/memory_stats/stats/anon");
    // Podman reports only the total usage.
    if (api_.is_podman() && out.memory["RSS"] == 0) out.memory["RSS"] = out.memory["Usage"];
    const std::uint64_t cache = number("/memory_stats/stats/cache");
    out.memory["Cache"] = cache != 0 ? cache : number("/memory_stats/stats/file");
    if (value_at(body, "/memory_stats/stats/swap") != nullptr) out.memory["Swap"] = number("/memory_stats/stats/swap");
    turn.out.news.emplace_back(std::move(out));
    return true;
  }
  const auto found =
      std::ranges::find_if(sessions_, [&](const auto& entry) { return entry.second.call == answer.call; });
  if (found == sessions_.end()) return false;
  Session& session = found->second;
  switch (session.stage) {
    case Stage::makes:
      on_made(turn, session, answer);
      break;
    case Stage::talks:
      on_talk(turn, session, answer);
      break;
    case Stage::ended:
      on_ended(turn, session, answer);
      break;
  }
  return true;
}

void Sessions::on_made(Turn& turn, Session& session, const Answer& answer) {
  if (!succeeded(answer))
    return give_up(turn, session.wanted.session, "failed to create exec object: " + reason(answer));
  session.exec = text_at(body_of(answer), "/Id");
  session.stage = Stage::talks;
  const boost::json::object body{{"Detach", false}, {"Tty", session.wanted.tty}};
  world::CallEngine start = api_.request("POST", fmt::format("/exec/{}/start", session.exec), body);
  start.patience = {};
  start.both_ways = true;
  session.call = api_.send(std::move(start), turn);
}

void Sessions::on_talk(Turn& turn, Session& session, const Answer& answer) {
  if (!answer.more && !session.connected)
    return give_up(turn, session.wanted.session, "failed to attach to exec object: " + reason(answer));
  if (!answer.more) {
    session.stage = Stage::ended;
    session.call = api_.send(api_.request("GET", fmt::format("/exec/{}/json", session.exec)), turn);
    return;
  }
  if (!std::exchange(session.connected, true)) {
    on(turn, session, world::ResizeSession(session.size));
    for (const world::SendToSession& word : std::exchange(session.waiting, {})) on(turn, session, word);
    return;
  }
  if (answer.body.empty()) {
    turn.out.news.emplace_back(world::SessionOutput{.session = session.wanted.session});
    return;
  }
  const int parts = say(turn, session, answer.body);
  if (parts > 0)
    session.taken_later.push_back(parts);
  else
    turn.out.world.emplace_back(world::SendToEngine{session.call, "", false});
}

int Sessions::say(Turn& turn, Session& session, std::string_view piece) {
  const auto tell = [&](std::string_view bytes, bool is_error) {
    turn.out.news.emplace_back(world::SessionOutput{session.wanted.session, std::string(bytes), is_error});
  };
  if (session.wanted.tty) {
    tell(piece, false);
    return 1;
  }
  session.unread += piece;
  std::string_view rest = session.unread;
  int parts = 0;
  while (rest.size() >= frame_head_bytes && rest.size() - frame_head_bytes >= frame_length(rest)) {
    const std::size_t length = frame_length(rest);
    if (length > 0) {
      tell(rest.substr(frame_head_bytes, length), rest[0] == frame_of_errors);
      ++parts;
    }
    rest.remove_prefix(frame_head_bytes + length);
  }
  session.unread = std::string(rest);
  return parts;
}

void Sessions::on_ended(Turn& turn, const Session& session, const Answer& answer) {
  if (!succeeded(answer))
    return give_up(turn, session.wanted.session, "failed to inspect exit code of exec object: " + reason(answer));
  const world::SessionId id = session.wanted.session;
  sessions_.erase(id);
  turn.out.news.emplace_back(
      world::SessionEnded{id, static_cast<std::int32_t>(number_at(body_of(answer), "/ExitCode")), ""});
}

}  // namespace core::drivers::engine
