#include "tests/core/drivers/docker/rig.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace tests {
namespace {

namespace drivers = core::drivers;
namespace world = core::world;

constexpr std::string_view allocs = "/data/alloc";

}  // namespace

DockerJob::DockerJob(const std::string& name, boost::json::value config, int number) {
  alloc.id = fmt::format("8a7f1c2e-0000-4000-8000-{:012}", number);
  alloc.job_id = "shop";
  alloc.task_group = "group";
  alloc.namespace_ = "default";
  task.name = name;
  task.driver = "docker";
  task.config = std::move(config);
  limits.cpu_mhz = 100;
  limits.memory_mb = 64;
  key = {alloc.id, name};
}

drivers::TaskOrder DockerJob::order() const {
  return {.key = key,
          .alloc = alloc,
          .group = group,
          .task = task,
          .config = task.config,
          .env = {{"NOMAD_TASK_DIR", "/local"}},
          .alloc_dir = fmt::format("{}/{}", allocs, alloc.id),
          .mounts = {},
          .limits = limits,
          .logs = logs};
}

DockerRig::DockerRig(boost::json::value plugin, std::string driver)
    : driver_name(std::move(driver)),
      engine({}, [this](const world::StartTask& start) { return lives[start.key.task]; }),
      plugin_(std::move(plugin)) {
  restart_agent();
}

core::Now DockerRig::now() const { return {time_, core::WallTime{io_sim::world_began_unix_ns + time_.ns}}; }

void DockerRig::restart_agent() {
  engine.hang_up();
  driver_ = drivers::find_row(driver_name)
                ->make({.plugin = plugin_,
                        .options = {},
                        .chroot_env = {},
                        .alloc_dir = std::string(allocs),
                        .node_name = "node"});
  world::HostFingerprinted host;
  host.cpu_mhz = 4000;
  host.cpu_cores = 4;
  host.is_root = true;
  host.attributes["cpu.arch"] = "amd64";
  host.usable_cores = {0, 1, 2, 3};
  host.boot_id = boot_id;
  host.has_systemd = has_systemd;
  with_driver([&](drivers::Driver& driver, core::Now at, drivers::Out& out) { driver.begin(at, host, out); });
}

void DockerRig::start(const DockerJob& job) {
  with_driver([&](drivers::Driver& driver, core::Now at, drivers::Out& out) { driver.start(at, job.order(), out); });
}

void DockerRig::carry_out(const world::Effects& effects) {
  for (const world::Effect& effect : effects) {
    if (const auto* call = core::base::get_if<world::CallEngine>(&effect)) {
      const std::string& target = call->target;
      if (const auto link = std::ranges::find(call->paths, link_at, &world::GivenPath::path);
          link != call->paths.end()) {
        with_driver([&](drivers::Driver& driver, core::Now at, drivers::Out& out) {
          driver.handle(at, world::EngineAnswered{call->call, world::path_refused, link->refusal, false, ""}, out);
        });
        continue;
      }
      if (lacks_descriptors && !call->when_there) {
        with_driver([&](drivers::Driver& driver, core::Now at, drivers::Out& out) {
          driver.handle(at,
                        world::EngineAnswered{
                            .call = call->call, .error = "too many open files", .code = world::ErrorCode::no_resources},
                        out);
        });
        continue;
      }
      asked.push_back(call->method + ' ' + (target.starts_with("/v1.41") ? target.substr(6) : target));
      if (const auto auth = call->headers.find("X-Registry-Auth"); auth != call->headers.end())
        headers_of_pulls.push_back(auth->second);
      if (target.find("/containers/create") != std::string::npos) last_creation = call->body;
      engine.call(time_, *call);
      if (loses_answer && !call->when_there && loses_answer()) {
        engine.end_call(call->call);
        with_driver([&](drivers::Driver& driver, core::Now at, drivers::Out& out) {
          driver.handle(at, world::EngineAnswered{call->call, 0, "", false, "EOF"}, out);
        });
      }
    } else if (const auto* end = core::base::get_if<world::EndEngineCall>(&effect)) {
      engine.end_call(end->call);
    } else if (const auto* collect = core::base::get_if<world::CollectContainerLogs>(&effect)) {
      engine.collect(time_, *collect);
    } else if (const auto* program = core::base::get_if<world::RunProgram>(&effect)) {
      run(*program);
    }
  }
}

void DockerRig::run(const world::RunProgram& program) {
  world::ProgramRan ran;
  ran.token = program.token;
  if (const auto found = programs.find(fmt::format("{}", fmt::join(program.argv, " "))); found != programs.end()) {
    ran.output = found->second;
  } else {
    ran.error = "no such program";
  }
  with_driver([&](drivers::Driver& driver, core::Now at, drivers::Out& out) { driver.handle(at, ran, out); });
}

void DockerRig::deliver() {
  for (const world::EngineAnswered& answered : engine.advance(time_))
    with_driver([&](drivers::Driver& driver, core::Now at, drivers::Out& out) { driver.handle(at, answered, out); });
  if (driver_->deadline() <= time_)
    with_driver([](drivers::Driver& driver, core::Now at, drivers::Out& out) { driver.wake(at, out); });
}

void DockerRig::pass(core::Duration time) {
  const io_sim::TrueTime until = time_ + time;
  while (true) {
    const io_sim::TrueTime next = std::min(engine.next(), driver_->deadline());
    if (next > until) break;
    time_ = std::max(time_, next);
    deliver();
  }
  time_ = until;
}

void DockerRig::settle(core::Duration longest) {
  const io_sim::TrueTime until = time_ + longest;
  while (true) {
    const io_sim::TrueTime next = std::min(engine.next(), driver_->deadline());
    if (next > until) return;
    time_ = std::max(time_, next);
    deliver();
  }
}

std::string text_of(const drivers::News& news) {
  return core::base::visit(
      []<class T>(const T& what) -> std::string {
        if constexpr (std::same_as<T, drivers::Found>) {
          return fmt::format("found {} {}: {}", what.driver, what.healthy ? "healthy" : "unhealthy",
                             what.health_description);
        } else if constexpr (std::same_as<T, drivers::Said>) {
          std::string details;
          for (const auto& [key, value] : what.details) details += fmt::format(" {}={}", key, value);
          return fmt::format("said {}: {}{}", what.key.task, what.message, details);
        } else if constexpr (std::same_as<T, drivers::NotStarted>) {
          return fmt::format("not started {}{}{}: {}", what.key.task, what.why.recoverable ? " (recoverable)" : "",
                             what.why.invalid ? " (invalid)" : "", what.why.error);
        } else if constexpr (std::same_as<T, world::TaskStarted>) {
          return fmt::format("started {} container={}", what.key.task, what.handle.container);
        } else if constexpr (std::same_as<T, world::TaskExited>) {
          return fmt::format("exited {} code={}{}", what.key.task, what.exit_code, what.oom_killed ? " oom" : "");
        } else if constexpr (std::same_as<T, world::ProgramRan>) {
          return fmt::format("ran code={} {}{}{}", what.exit_code, what.output, what.errors, what.error);
        } else if constexpr (std::same_as<T, world::SessionOutput>) {
          return fmt::format("says{} {}", what.is_error ? " (error)" : "", what.bytes);
        } else if constexpr (std::same_as<T, world::SessionEnded>) {
          return fmt::format("session ended code={} {}", what.exit_code, what.error);
        } else if constexpr (std::same_as<T, world::TaskMeasured>) {
          return fmt::format("measured {}", what.error);
        } else if constexpr (std::same_as<T, drivers::NetworkHeld>) {
          return fmt::format("held pid={}{}{}", what.pid, what.is_new ? " new" : "", what.error);
        } else if constexpr (std::same_as<T, drivers::Prefetched>) {
          return fmt::format("prefetched {}{}{}", what.key.task, what.why.error.empty() ? "" : ": ", what.why.error);
        } else {
          return fmt::format("lost {}: {}", what.key.task, what.error);
        }
      },
      news);
}

}  // namespace tests
