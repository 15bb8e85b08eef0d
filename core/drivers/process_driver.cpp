#include "core/drivers/process_driver.hpp"

#include <utility>

namespace core::drivers {
namespace {

world::TaskLimits enforced(world::TaskLimits limits, std::string_view driver) {
  const Row* const row = find_row(driver);
  if (row != nullptr && !row->abilities.limits_memory) limits.memory_mb = limits.memory_max_mb = 0;
  return limits;
}

}  // namespace

void ProcessDriver::begin(Now, const world::HostFingerprinted& host, Out& out) {
  Found found = judge(host);
  name_ = found.driver;
  out.news.emplace_back(std::move(found));
}

void ProcessDriver::start(Now, TaskOrder order, Out& out) {
  world::StartTask start;
  start.key = order.key;
  start.driver = order.task.driver;
  start.user = order.task.user;
  if (const Row* const row = find_row(start.driver); start.user.empty() && row != nullptr)
    start.user = row->abilities.default_user;
  start.logs_disabled = order.logs.disabled;
  start.log_max_files = order.logs.max_files;
  start.log_max_file_bytes = order.logs.max_file_bytes;
  start.limits = enforced(order.limits, start.driver);
  start.stop = order.stop;
  start.mounts = order.mounts;
  start.network_namespace = order.network_namespace;
  start.hostname = order.hostname;
  if (auto prepared = prepare(order, start); !prepared) {
    out.news.emplace_back(NotStarted{order.key, std::move(prepared.error())});
    return;
  }
  if (start.isolation) start.devices = std::move(order.devices);
  start.env.merge(order.env);  // the driver's variables take precedence
  hide_variables(order.config, start.env);
  out.world.emplace_back(std::move(start));
}

void ProcessDriver::recover(Now, const world::TaskKey& key, const world::TaskHandle& handle, const LogLimits& logs,
                            Out& out) {
  out.world.emplace_back(world::RecoverTask{key, handle, logs.max_files, logs.max_file_bytes});
}

void ProcessDriver::signal(Now, const world::TaskKey& key, const std::string& signal, Out& out) {
  out.world.emplace_back(world::SignalTask{key, signal});
}

void ProcessDriver::kill(Now, const world::TaskKey& key, Out& out) { out.world.emplace_back(world::KillTask{key}); }

void ProcessDriver::adjust(Now, world::AdjustTask wanted, Out& out) {
  wanted.limits = enforced(wanted.limits, name_);
  out.world.emplace_back(std::move(wanted));
}

void ProcessDriver::run(Now, world::RunProgram program, Out& out) {
  hide_variables(nullptr, program.env);
  out.world.emplace_back(std::move(program));
}

void ProcessDriver::open_session(Now, const world::OpenSession& session, Out& out) { out.world.emplace_back(session); }

void ProcessDriver::tell_session(Now, const SessionWord& word, Out& out) {
  base::visit([&](const auto& what) { out.world.emplace_back(what); }, word);
}

void ProcessDriver::measure(Now, const world::MeasureTask& what, Out& out) { out.world.emplace_back(what); }

}  // namespace core::drivers
