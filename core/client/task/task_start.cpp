// The part of Task that hands a run to its driver: a new one, or one from before the agent restarted.
#include <utility>

#include <fmt/format.h>

#include "core/client/dns/task_resolver.hpp"
#include "core/client/network/names.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/options.hpp"
#include "core/client/task/dynamic_users.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/client/task/secret_references.hpp"
#include "core/client/task/task.hpp"
#include "core/model/capacity.hpp"

namespace core::client {
namespace {

// Returns nullopt for invalid limits. Validation rejects them, but older servers may not.
std::optional<drivers::LogLimits> log_limits_of(const model::Task& task) {
  drivers::LogLimits out;
  if (!task.log_config) return out;
  if (task.log_config->max_files < 1 || task.log_config->max_file_size_mb < 1) return std::nullopt;
  out.disabled = task.log_config->disabled;
  out.max_files = static_cast<std::uint32_t>(task.log_config->max_files);
  out.max_file_bytes = static_cast<std::uint64_t>(task.log_config->max_file_size_mb) * 1024 * 1024;
  return out;
}

std::unexpected<drivers::Refused> invalid_task(std::string error) {
  return std::unexpected(drivers::Refused{.error = std::move(error), .invalid = true});
}

}  // namespace

// Returns false if the task needs a user of its own and none is free.
bool Task::take_dynamic_user(Turn& turn) {
  if (dynamic_user_ || !abilities().dynamic_users || !spec_->user.empty()) return true;
  dynamic_user_ = facilities_.dynamic_users.take(turn.rng);
  return dynamic_user_.has_value();
}

world::TaskHandle Task::plan_run(Turn& turn) {
  world::TaskHandle planned;
  if (!abilities().is_external) return planned;
  update(*spec_);  // the abilities may have been unknown when the task was restored
  facilities_.drivers.use(turn, spec_->driver, [&](const drivers::Driver& driver, drivers::Out&) {
    planned = driver.plan({key(), user_of(place())}, turn.rng);
  });
  return planned;
}

std::expected<drivers::TaskOrder, drivers::Refused> Task::order() const {
  const auto logs = log_limits_of(*spec_);
  if (!logs) return invalid_task("logs.max_files and logs.max_file_size must be at least 1");
  const TaskEnv& env = prepared_->env;
  if (const std::string unknown = spec_->secrets.empty() ? "" : unknown_secret_in(env, spec_->config); !unknown.empty())
    return invalid_task(fmt::format("failed to parse config: the task's secrets have no value for {}", unknown));
  boost::json::value config = env.interpolate_config(spec_->config);
  const model::DnsConfig dns = dns_of(place(), env, {}).value_or(model::DnsConfig{});
  const std::string name_server =
      facilities_.config.dns.enabled ? client_name_server(place(), network_options(place(), env)) : "";
  if (env.has_overflowed())
    return invalid_task(fmt::format("the values of the task's ${{...}} references exceed the total limit of {} bytes",
                                    max_expansion_bytes));
  if (!may_run_as(facilities_.config.options, spec_->driver, spec_->user))
    return invalid_task(fmt::format("running as user \"{}\" is disallowed", spec_->user));
  return drivers::TaskOrder{.key = key(),
                            .alloc = placement_.alloc,
                            .group = *placement_.group,
                            .task = *spec_,
                            .config = std::move(config),
                            .env = env.variables(),
                            .alloc_dir = fmt::format("{}/{}", facilities_.config.alloc_dir, placement_.alloc.id),
                            .mounts = prepared_->mounts,
                            .selinux_labels = selinux_labels_of(*spec_, env),
                            .limits = limits(),
                            .logs = *logs,
                            .network_namespace = network_.path(),
                            .hostname = hostname_of(place()),
                            .dns = dns,
                            .stop = stop(),
                            .name_server = name_server,
                            .devices = prepared_->devices,
                            .device_env = prepared_->device_env,
                            .user = user_of(place()),
                            .planned = runner_.stored().handle,
                            .node_cpu_mhz = model::capacity_of(facilities_.node.get()).cpu,
                            .name_server_count = prepared_->name_server_count,
                            .name_searches = prepared_->name_searches};
}

void Task::carry_out(Turn& turn, const TaskRunner::Start&) {
  check(prepared_.has_value(), "a task is prepared before it starts");
  const auto fail = [&](std::string error, bool recoverable, bool invalid) {
    feed(turn, TaskRunner::StartFailed{std::move(error), recoverable, invalid});
  };
  // The network or the driver may have become unavailable during preparation.
  if (!network_.admits_tasks() || waits_for_driver()) return feed(turn, TaskRunner::Postponed{});
  end_wait_for_driver();
  const model::Node& node = facilities_.node.get();
  const auto found = node.drivers.find(spec_->driver);
  const bool is_away = facilities_.drivers.is_away(*spec_);
  if (!facilities_.drivers.has(spec_->driver) || found == node.drivers.end() || (!found->second.detected && !is_away))
    return fail(fmt::format("driver \"{}\" not found on this node", spec_->driver), false, false);
  // A driver with several engines is unhealthy if any of them is unreachable, so check only this task's engine.
  const bool has_engine = abilities().files == drivers::Files::image && !abilities().is_external;
  if (is_away || (!has_engine && !found->second.healthy))
    return fail(fmt::format("driver \"{}\" is not healthy: {}", spec_->driver, found->second.health_description), true,
                false);
  auto wanted = order();
  if (!wanted) return fail(std::move(wanted.error().error), wanted.error().recoverable, wanted.error().invalid);
  shared_cores_ = limits().shared_cores;
  has_unstored_run_ = true;
  facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    driver.start(turn.now, std::move(*wanted), out);
  });
}

// True if a plugin started the stored run, but no plugin is known to provide the task's driver.
bool Task::has_wrong_driver() const { return !handle_.plugin_state.empty() && !abilities().is_external; }

void Task::carry_out(Turn& turn, const TaskRunner::Recover& recover) {
  waits_to_recover_ = has_wrong_driver() && facilities_.drivers.awaits_plugins();
  if (waits_to_recover_) return;
  if (has_wrong_driver()) {
    turn.out.emplace_back(world::ReleasePluginTask{key()});
    return turn.tell(world::TaskLost{key(), fmt::format("no plugin provides driver \"{}\"", spec_->driver)});
  }
  has_unstored_run_ = true;
  const bool has_driver = facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    driver.recover(turn.now, key(), recover.handle, log_limits_of(*spec_).value_or(drivers::LogLimits{}), out);
  });
  if (!has_driver) turn.tell(world::TaskLost{key(), fmt::format("driver \"{}\" not found", spec_->driver)});
}

bool Task::recover_if_possible(Turn& turn) {
  if (!waits_to_recover_ || (has_wrong_driver() && facilities_.drivers.awaits_plugins())) return false;
  // wake() has then reported the wait.
  if (!has_wrong_driver() && runner_.stored().run == StoredRun::running && assume_running_at_ == Instant::never())
    note(turn, task_event::driver_message("The driver's plugin has started", {}));
  update(*spec_);  // the driver's abilities affect the kill signal
  carry_out(turn, TaskRunner::Recover{handle_});
  return true;
}

}  // namespace core::client
