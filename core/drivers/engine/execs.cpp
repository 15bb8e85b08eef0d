#include "core/drivers/engine/execs.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace core::drivers::engine {

Outputs outputs_of(std::string_view frames) {
  // A frame header has the stream type, three zero bytes and a big-endian length.
  constexpr std::size_t head_bytes = 8;
  constexpr char to_errors = 2;
  Outputs out;
  while (frames.size() >= head_bytes) {
    std::size_t length = 0;
    for (std::size_t i = 4; i < head_bytes; ++i) length = length << 8 | static_cast<unsigned char>(frames[i]);
    (frames[0] == to_errors ? out.errors : out.output) += frames.substr(head_bytes, length);
    frames.remove_prefix(std::min(frames.size(), head_bytes + length));
  }
  return out;
}

void Execs::ask(Turn& turn, Exec exec, world::CallEngine call, Step then) {
  exec.then = then;
  const world::EngineCallId id = api_.send(std::move(call), turn);
  execs_.emplace(id, std::move(exec));
}

void Execs::run(Turn& turn, const std::string& container, world::RunProgram program) {
  boost::json::array command;
  for (const std::string& word : program.argv) command.emplace_back(word);
  boost::json::array env;
  for (const auto& [name, value] : program.env) env.emplace_back(fmt::format("{}={}", name, value));
  const boost::json::object body{
      {"AttachStdout", true}, {"AttachStderr", true}, {"Cmd", std::move(command)}, {"Env", std::move(env)}};
  Exec exec;
  exec.ran.token = program.token;
  exec.gives_up = program.timeout.count() > 0 ? turn.now.instant + program.timeout : Instant::never();
  exec.program = std::move(program);
  ask(turn, std::move(exec), api_.request("POST", fmt::format("/containers/{}/exec", container), body),
      &Execs::on_made);
}

void Execs::on_made(Turn& turn, world::EngineCallId call, const Answer& answer) {
  if (!succeeded(answer)) return finish(turn, call, "failed to create exec object: " + reason(answer), answer.code);
  Exec exec = std::move(execs_.extract(call).mapped());
  exec.id = text_at(body_of(answer), "/Id");
  const boost::json::object body{{"Detach", false}, {"Tty", false}};
  world::CallEngine start = api_.request("POST", fmt::format("/exec/{}/start", exec.id), body);
  start.patience = {};
  ask(turn, std::move(exec), std::move(start), &Execs::on_ran);
}

void Execs::on_ran(Turn& turn, world::EngineCallId call, const Answer& answer) {
  if (!succeeded(answer)) return finish(turn, call, "failed to attach to exec object: " + reason(answer), answer.code);
  Exec exec = std::move(execs_.extract(call).mapped());
  Outputs out = outputs_of(answer.body);
  const std::size_t limit = exec.program.output_limit;
  exec.ran.output = out.output.substr(0, limit);
  exec.ran.errors = out.errors.substr(0, limit);
  world::CallEngine inspect = api_.request("GET", fmt::format("/exec/{}/json", exec.id));
  ask(turn, std::move(exec), std::move(inspect), &Execs::on_inspected);
}

void Execs::on_inspected(Turn& turn, world::EngineCallId call, const Answer& answer) {
  if (!succeeded(answer))
    return finish(turn, call, "failed to inspect exit code of exec object: " + reason(answer), answer.code);
  execs_.at(call).ran.exit_code = static_cast<std::int32_t>(number_at(body_of(answer), "/ExitCode"));
  finish(turn, call, "");
}

void Execs::finish(Turn& turn, world::EngineCallId call, std::string error, world::ErrorCode code) {
  auto ended = execs_.extract(call);
  ended.mapped().ran.error = std::move(error);
  if (code == world::ErrorCode::no_resources) ended.mapped().ran.code = code;
  turn.out.news.emplace_back(std::move(ended.mapped().ran));
}

bool Execs::handle(Turn& turn, const Answer& answer) {
  const auto found = execs_.find(answer.call);
  if (found == execs_.end()) return false;
  (this->*found->second.then)(turn, answer.call, answer);
  return true;
}

void Execs::wake(Turn& turn) {
  std::vector<world::EngineCallId> late;
  for (const auto& [call, exec] : execs_)
    if (exec.gives_up <= turn.now.instant) late.push_back(call);
  for (const world::EngineCallId call : late) {
    turn.out.world.emplace_back(world::EndEngineCall{call});
    finish(turn, call, "context deadline exceeded");
  }
}

Instant Execs::deadline() const {
  Instant next = Instant::never();
  for (const auto& [call, exec] : execs_) next = std::min(next, exec.gives_up);
  return next;
}

}  // namespace core::drivers::engine
