// What the programs in a simulated world do. The simulator runs no program: whoever scripts the run says how each
// lives.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/time.hpp"
#include "core/world/host.hpp"
#include "core/world/signals.hpp"

namespace io_sim {

/// Linux's numbers, whatever the simulator runs on.
inline constexpr std::int32_t sigint = 2;
inline constexpr std::int32_t sigkill = 9;
inline constexpr std::int32_t sigterm = 15;
using core::world::signal_names;
using core::world::signal_number;
constexpr std::uint32_t signal_bit(std::int32_t signal) { return 1U << static_cast<std::uint32_t>(signal); }

/// A task that is about to start: as a process, or with `image` in a container.
struct Launch : core::world::StartTask {
  std::string image;
  std::string network_mode{};                        // of a container, as the engine was told
  std::map<std::int64_t, std::int64_t> published{};  // ports of the host that lead into the container, and where to
};

struct TaskLife {
  std::optional<core::Duration> runs;  // nothing: until it is stopped
  std::int32_t exit_code = 0;
  core::Duration starts_in{};
  bool fails_to_start = false;
  bool oom_killed = false;  // it ends by the kernel's hand: exit code 137, signal 9
  bool ignores_signals = false;
  core::Duration stops_in = core::Duration{5'000'000};  // after a signal
  /// A crash loop: so many starts, counted from the first on this host, end like this; the later ones as above.
  std::uint32_t crashes = 0;
  core::Duration crashes_after = core::Duration{100'000'000};
  std::int32_t crash_exit_code = 1;
  /// It passes its checks from `healthy_after` until `healthy_for`, both counted from its start; nothing: to its end.
  std::optional<core::Duration> healthy_for;
  core::Duration healthy_after{};
  /// The signals that it handles or ignores, by signal_bit(). Most servers reload on SIGHUP, SIGUSR1 or SIGUSR2.
  std::uint32_t survives = signal_bit(1) | signal_bit(10) | signal_bit(12);
  std::uint64_t memory_mb = 8;  // more than its limit ends it, where its driver enforces one
  std::uint64_t cpu_percent = 1;
  std::string prints{};                         // a line on standard output at its start
  core::Duration prints_every{};                // ... and again at this interval
  std::map<std::string, std::string> writes{};  // files at its start, by their path in the allocation's folder

  bool is_ended_by(std::int32_t signal) const;
  bool is_healthy(core::Duration age) const { return age >= healthy_after && (!healthy_for || age < *healthy_for); }
  std::uint64_t cpu_ns(core::Duration age) const { return static_cast<std::uint64_t>(age.count()) / 100 * cpu_percent; }
};

/// How the fetching of an artifact goes.
struct FetchLife {
  core::Duration takes{};  // beyond the usual
  std::string error;       // not empty: it fails with this
  bool recoverable = true;
  std::map<std::string, std::string> files{};  // what it unpacks to; empty: one file with the name of its source
};

/// What the registry has under a name.
struct ImageLife {
  std::optional<core::Duration> pulls_in{};  // nothing: as the engine's traits say
  bool missing = false;
  bool present = false;  // the engine has it from the start
};

}  // namespace io_sim
