#include "io-sim/plugins/driver_plugin.hpp"

#include <utility>

#include "io-sim/plugins/task_config.hpp"

namespace io_sim::plugins {

namespace world = core::world;

namespace {

constexpr const char* task_not_found = "task not found for given id";

// Signals, exec, no file isolation, and the network modes "host" and "group".
Message driver_capabilities() { return Message().number(1, 1).number(2, 1).text(4, std::string_view("\0\1", 2)); }

}  // namespace

Message exit_result(std::int32_t code, std::int32_t signal, bool oom_killed) {
  return Message().number(1, code).number(2, signal).number(3, oom_killed ? 1 : 0);
}

Message DriverPlugin::fingerprint() const {
  constexpr std::int64_t healthy = 2;
  return Message()
      .entry(1, "driver." + name_ + ".version", Message().text(3, "1.0.0").bytes())
      .number(2, healthy)
      .text(3, "Healthy");
}

void DriverPlugin::serve(const Call& call, const Fields& request) {
  const std::string& method = call.method;
  if (method == "TaskConfigSchema") return call.respond(Response::of(Message().part(1, task_config_schema())));
  if (method == "Capabilities") return call.respond(Response::of(Message().part(1, driver_capabilities())));
  if (method == "Fingerprint" || method == "TaskEvents") {
    std::erase_if(streams_, [](const Call& stream) { return !stream.is_open(); });
    streams_.push_back(call);
    if (method == "Fingerprint") call.respond(Response::next(fingerprint()));
    return;
  }
  if (method == "StartTask") return start(call, request.text(1));
  if (method == "RecoverTask") return recover(call, request.part(2));
  if (method == "ExecTaskStreaming") return open_session(call, request.part(1));
  if (!method.contains("Task"))
    return call.respond({.status = Status::unimplemented, .error = "unknown method " + method});
  const std::string id = request.text(1);
  Run* const run = known_run(id);
  if (run == nullptr) return call.respond(Response::failure(task_not_found));
  serve_task(call, request, id, *run);
}

DriverPlugin::Run* DriverPlugin::known_run(const std::string& id) {
  const auto found = runs_.find(id);
  return found != runs_.end() && found->second.is_known ? &found->second : nullptr;
}

void DriverPlugin::serve_task(const Call& call, const Fields& request, const std::string& id, Run& run) {
  const std::string& method = call.method;
  if (method == "WaitTask") {
    run.waiting.push_back(call);
    return answer_waiting(run);
  }
  if (method == "StopTask") return stop(call, request, id, run);
  if (method == "DestroyTask") return destroy(call, request.number(2) != 0, id, run);
  if (method == "TaskStats") return send_statistics(call, id, request.duration(2));
  if (method == "InspectTask")
    return call.respond(Response::of(Message().part(1, Message().text(1, id).number(3, run.ended ? 2 : 1))));
  if (run.ended) return call.respond(Response::failure("os: process already finished"));
  if (method == "ExecTask") return exec(call, request, run);
  tasks_.send_signal(run.key, signal_number(request.text(2)).value_or(sigint));
  call.respond(Response::of({}));
}

Launch DriverPlugin::launch_of(const Fields& config) const {
  Launch launch;
  launch.is_external = true;
  launch.key = {config.text(15), config.text(2)};
  launch.driver = name_;
  read_task_config(config.text(3), launch);
  launch.env = config.text_map(4);
  for (auto& [name, value] : config.text_map(5)) launch.env[name] = std::move(value);
  launch.user = config.text(9);
  for (const std::string& bytes : config.texts(7)) {
    const Fields mount(bytes);
    launch.mounts.push_back({mount.text(2), mount.text(1), mount.number(3) != 0});
  }
  for (const std::string& bytes : config.texts(8)) {
    const Fields device(bytes);
    launch.devices.push_back({device.text(2), device.text(1), device.text(3)});
  }
  launch.network_namespace = config.part(16).text(2);
  launch.hostname = config.part(16).part(4).text(1);
  launch.logs_disabled = config.text(11) == "/dev/null";
  return launch;
}

void DriverPlugin::start(const Call& call, const std::string& config_bytes) {
  const Fields config(config_bytes);
  const std::string id = config.text(1);
  if (known_run(id) != nullptr) return call.respond(Response::failure("task with ID \"" + id + "\" already started"));
  Launch launch = launch_of(config);
  const auto prepared = cgroups_.all().find(launch.key);
  if (prepared == cgroups_.all().end() || config.part(6).part(2).text(9) != Cgroups::path_of(launch.key))
    return call.respond(Response::failure("failed to launch command: the task's cgroup does not exist"));
  launch.limits = prepared->second.limits;
  const TaskLife life = tasks_.draw_life(launch);
  const core::Duration takes = link_.program_time() + life.starts_in;
  if (life.fails_to_start)
    return call.respond(
        {.status = Status::unknown, .error = "simulated start failure", .recoverable = true, .after = takes});
  runs_[id] = {launch.key};
  const HostTask& task = tasks_.spawn(launch, life, takes);
  const Message handle =
      Message().number(1, 1).text(2, config_bytes).number(3, 1).text(4, std::to_string(task.handle.pid));
  call.respond(Response::of(Message().part(3, handle), takes));
}

void DriverPlugin::recover(const Call& call, const Fields& handle) {
  const auto found = runs_.find(handle.part(2).text(1));
  if (found == runs_.end() || handle.text(4).empty())
    return call.respond(Response::failure("failed to reattach to executor: no such process"));
  found->second.is_known = true;
  call.respond(Response::of({}, link_.program_time()));
}

void DriverPlugin::stop(const Call& call, const Fields& request, const std::string& id, Run& run) {
  run.waiting.push_back(call);
  if (run.ended) return answer_waiting(run);
  const core::Duration timeout = request.duration(2);
  if (timeout <= core::Duration{}) return tasks_.send_signal(run.key, sigkill);
  tasks_.send_signal(run.key, signal_number(request.text(3)).value_or(sigint));
  // The task's executor keeps the time, so this happens even if the plugin exits.
  link_.after(timeout, [this, id] {
    if (const auto found = runs_.find(id); found != runs_.end() && !found->second.ended)
      tasks_.send_signal(found->second.key, sigkill);
  });
}

void DriverPlugin::destroy(const Call& call, bool force, const std::string& id, Run& run) {
  if (!run.ended && !force) return call.respond(Response::failure("cannot destroy running task"));
  if (!run.ended) tasks_.kill_cgroup(world::TaskKey(run.key));
  runs_.erase(id);
  call.respond(Response::of({}));
}

void DriverPlugin::answer_waiting(Run& run) {
  if (!run.ended) return;
  const Message result = Message().part(1, exit_result(run.ended->exit_code, run.ended->signal, run.ended->oom_killed));
  for (const Call& call : std::exchange(run.waiting, {}))
    call.respond(Response::of(call.method == "WaitTask" ? result : Message()));
}

void DriverPlugin::task_ended(const world::TaskExited& exited) {
  for (auto& [id, run] : runs_) {
    if (run.key != exited.key || run.ended) continue;
    run.ended = exited;
    answer_waiting(run);
  }
}

void DriverPlugin::flood(std::size_t times) {
  for (const Call& stream : streams_) {
    const auto send = [&](const Message& message) {
      stream.respond({.messages = std::vector(times, message.bytes()), .done = false});
    };
    if (stream.method == "Fingerprint") {
      send(fingerprint());
      continue;
    }
    for (const auto& [id, run] : runs_)
      if (run.is_known && !run.ended)
        send(Message().text(1, id).text(2, run.key.alloc_id).text(3, run.key.task).text(5, "Still working"));
  }
}

std::string DriverPlugin::untrue_message(const std::string& method, Stream& chance) const {
  if (method == "WaitTask") return Message().part(1, exit_result(static_cast<std::int32_t>(chance.below(2)))).bytes();
  if (method == "StartTask") return Message().part(3, Message().number(1, 1).text(4, "0")).bytes();
  if (method != "Fingerprint") return "";
  // It speaks for another driver and for the machine.
  return fingerprint()
      .entry(1, "driver.raw_exec", Message().number(4, 0).bytes())
      .entry(1, "kernel.name", Message().text(3, "plan9").bytes())
      .bytes();
}

void DriverPlugin::process_ended() {
  for (auto& [id, run] : runs_) {
    run.is_known = false;
    run.waiting.clear();
  }
  streams_.clear();
  sessions_.clear();
}

}  // namespace io_sim::plugins
