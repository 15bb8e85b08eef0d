// The scripted behaviour of simulated tasks. The simulator does not execute real programs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "core/base/time.hpp"
#include "core/world/host.hpp"
#include "core/world/signals.hpp"

namespace io_sim {

/// Linux signal numbers, regardless of the platform that the simulator runs on.
inline constexpr std::int32_t sigint = 2;
inline constexpr std::int32_t sigkill = 9;
inline constexpr std::int32_t sigterm = 15;
using core::world::signal_names;
using core::world::signal_number;
constexpr std::uint32_t signal_bit(std::int32_t signal) { return 1U << static_cast<std::uint32_t>(signal); }

/// A task that is about to start. It runs in a container if `image` is set, and as a process otherwise.
struct Launch : core::world::StartTask {
  std::string image;
  std::string network_mode{};                        // the container's network mode
  std::map<std::int64_t, std::int64_t> published{};  // maps host ports to container ports
  bool is_external = false;                          // a plugin starts it
};

/// The simulated device plugins set one variable with this prefix for each device of a task. Its value is the device's
/// path.
inline constexpr std::string_view device_variable_prefix = "SIM_DEVICE_";
/// Returns the paths of the devices that a task with this environment uses.
std::set<std::string> devices_in(const std::map<std::string, std::string>& env);

/// A period in which a task fails its checks. The times are measured from the task's start.
struct CheckFailure {
  core::Duration from{};
  core::Duration to = core::Duration::max();
  core::Duration flaps_every{};  // if not zero, the checks fail and pass in turn, each for this long
};

struct TaskLife {
  std::optional<core::Duration> runs;  // if unset, the task runs until it is stopped
  std::int32_t exit_code = 0;
  core::Duration starts_in{};
  bool fails_to_start = false;
  bool oom_killed = false;  // ends in an OOM kill: exit code 137, signal 9
  bool ignores_signals = false;
  core::Duration stops_in = core::Duration{5'000'000};  // time to exit after a signal
  /// Simulates a crash loop: the task crashes on its first `crashes` starts on this host. Later starts use the fields
  /// above.
  std::uint32_t crashes = 0;
  core::Duration crashes_after = core::Duration{100'000'000};
  std::int32_t crash_exit_code = 1;
  /// The task passes checks from `healthy_after` until `healthy_for`, both measured from its start. If `healthy_for` is
  /// unset, the task stays healthy.
  std::optional<core::Duration> healthy_for;
  core::Duration healthy_after{};
  /// The signals that the task handles or ignores, as a signal_bit() mask. Most servers reload on SIGHUP, SIGUSR1 or
  /// SIGUSR2.
  std::uint32_t survives = signal_bit(1) | signal_bit(10) | signal_bit(12);
  std::uint64_t memory_mb = 8;  // the task is killed if this exceeds an enforced limit
  std::uint64_t cpu_percent = 1;
  std::string prints{};                         // a line written to stdout at startup
  core::Duration prints_every{};                // the interval at which the line repeats
  std::map<std::string, std::string> writes{};  // files written at startup, by path in the allocation directory
  std::optional<CheckFailure> check_failure{};  // the latest one that was injected
  bool is_standby = false;                      // it answers the path /primary with 503

  bool is_ended_by(std::int32_t signal) const;
  bool is_healthy(core::Duration age) const;
  /// Returns an age since which is_healthy() has not changed.
  core::Duration health_since(core::Duration age) const;
  std::uint64_t cpu_ns(core::Duration age) const { return static_cast<std::uint64_t>(age.count()) / 100 * cpu_percent; }
};

/// The scripted outcome of an artifact download.
struct FetchLife {
  core::Duration takes{};  // added to the usual duration
  std::string error;       // if set, the download fails with this error
  bool recoverable = true;
  std::map<std::string, std::string> files{};  // the unpacked files; defaults to one file named after the source
};

/// The scripted behaviour of an image in the registry.
struct ImageLife {
  std::optional<core::Duration> pulls_in{};  // defaults to the engine's pull time
  bool missing = false;
  bool present = false;           // the image is already on the host
  bool has_health_check = false;  // the engine reports its containers as unhealthy while their tasks fail checks
  std::string architecture{};     // empty if the engine does not tell
};

}  // namespace io_sim
