// The calls of the simulated driver that look into a running task: statistics and commands.
#include <algorithm>
#include <chrono>

#include "io-sim/plugins/driver_plugin.hpp"

namespace io_sim::plugins {

void DriverPlugin::send_statistics(const Call& call, const std::string& id, core::Duration interval) {
  const Run* const run = known_run(id);
  const HostTask* const task = run == nullptr || run->ended ? nullptr : tasks_.running(run->key);
  if (task == nullptr) return call.respond({});
  const auto percent = static_cast<double>(task->life.cpu_percent);
  const auto bytes = static_cast<std::int64_t>(task->life.memory_mb << 20);
  // The last field of each lists what is measured.
  const Message cpu = Message().real(2, percent).real(6, percent).text(7, "\1\5");
  const Message memory = Message().number(1, bytes).number(7, bytes).text(6, std::string_view("\0\5", 2));
  const Message usage = Message().part(1, cpu).part(2, memory);
  call.respond(Response::next(Message().part(1, Message().text(1, id).part(3, usage))));
  link_.after(std::max<core::Duration>(interval, std::chrono::milliseconds(100)), [this, call, id, interval] {
    if (call.is_open()) send_statistics(call, id, interval);
  });
}

void DriverPlugin::exec(const Call& call, const Fields& request, const Run& run) {
  const CommandResult result = run_command(request.texts(2), tasks_.running(run.key)->is_healthy(link_.now()));
  const core::Duration timeout = request.duration(3);
  if (timeout > core::Duration{} && result.takes > timeout)
    return call.respond({.status = Status::unknown, .error = "context deadline exceeded", .after = timeout});
  call.respond(Response::of(Message().text(1, result.output).part(3, exit_result(result.exit_code)),
                            link_.program_time() + result.takes));
}

void DriverPlugin::open_session(const Call& call, const Fields& setup) {
  const Run* const run = known_run(setup.text(1));
  if (run == nullptr || run->ended) return call.respond(Response::failure("the task is not running"));
  const CommandResult command = run_command(setup.texts(2), tasks_.running(run->key)->is_healthy(link_.now()));
  std::erase_if(sessions_, [](const auto& session) { return !session.second.call.is_open(); });
  sessions_[call.id] = {call, command};
  if (!command.output.empty()) call.respond(Response::next(Message().part(1, Message().text(1, command.output))));
  if (!command.copies_input)
    link_.after(link_.program_time() + command.takes, [this, id = call.id] { end_session(id); });
}

void DriverPlugin::receive(std::uint64_t call, const Fields& request) {
  const auto session = sessions_.find(call);
  if (session == sessions_.end() || !session->second.command.copies_input) return;
  const Fields input = request.part(3);
  if (!input.text(1).empty())
    session->second.call.respond(Response::next(Message().part(1, Message().text(1, input.text(1)))));
  if (input.number(2) != 0) end_session(call);
}

void DriverPlugin::end_session(std::uint64_t call) {
  if (const auto ended = sessions_.extract(call))
    ended.mapped().call.respond(
        Response::of(Message().number(3, 1).part(4, exit_result(ended.mapped().command.exit_code))));
}

}  // namespace io_sim::plugins
