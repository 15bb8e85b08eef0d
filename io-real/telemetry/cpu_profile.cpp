#include "io-real/telemetry/cpu_profile.hpp"

#include <execinfo.h>
#include <sys/time.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <mutex>

#include <fmt/format.h>

#include "io-real/host/system/files.hpp"
#include "io-real/telemetry/own_process.hpp"
#include "io-real/telemetry/symbols.hpp"

namespace io_real::telemetry {
namespace {

constexpr std::chrono::microseconds sample_period{10'000};
constexpr int max_frames = 96;
constexpr std::size_t handler_frames = 2;  // skipped in each stack: take_sample and the signal trampoline

struct StackSlot {
  static constexpr int empty = 0, being_written = -1;
  std::atomic<int> depth{empty};
  std::array<void*, max_frames> frames{};
};

// The ring buffer is global because a signal handler takes no context and cannot allocate or lock. It uses no physical
// memory until the first profile is taken.
struct StackRing {
  std::array<StackSlot, 512> slots;
  std::atomic<std::size_t> next{0};
  std::atomic<std::size_t> dropped{0};
};
constinit StackRing stack_ring;

void take_sample(int /*signal*/) {
  const int saved = errno;
  StackSlot& slot = stack_ring.slots[stack_ring.next++ % stack_ring.slots.size()];
  if (int expected = StackSlot::empty; slot.depth.compare_exchange_strong(expected, StackSlot::being_written))
    slot.depth = ::backtrace(slot.frames.data(), max_frames);
  else
    ++stack_ring.dropped;
  errno = saved;
}

using StackCounts = std::map<std::vector<std::uint64_t>, std::uint64_t>;

void collect_samples(StackCounts& counts) {
  for (StackSlot& slot : stack_ring.slots) {
    const int depth = slot.depth;
    if (depth <= 0) continue;
    std::vector<std::uint64_t> stack;
    // Subtract one from return addresses, because the address after a call may belong to the next function.
    for (std::size_t i = handler_frames; i < static_cast<std::size_t>(depth); ++i)
      stack.push_back(reinterpret_cast<std::uintptr_t>(slot.frames[i]) - (i > handler_frames ? 1 : 0));
    slot.depth = StackSlot::empty;
    ++counts[stack];
  }
}

bool set_sampling(std::chrono::microseconds period) {
  const itimerval timer{{0, period.count()}, {0, period.count()}};
  return ::setitimer(ITIMER_PROF, &timer, nullptr) == 0;
}

// The handler is never removed, because a signal still pending after the timer stops would kill the process.
bool install_sampler() {
  void* frame = nullptr;
  ::backtrace(&frame, 1);  // the first call loads the unwinder, which is unsafe in a handler
  struct sigaction action{};
  action.sa_handler = take_sample;
  action.sa_flags = SA_RESTART;
  return ::sigaction(SIGPROF, &action, nullptr) == 0;
}

}  // namespace

std::expected<Profile, std::string> cpu_profile(const std::function<bool()>& pause) {
  static std::mutex in_use;
  const std::unique_lock lock(in_use, std::try_to_lock);
  if (!lock) return std::unexpected("cpu profiling already in use");
  const auto began = std::chrono::steady_clock::now();
  if (!install_sampler() || !set_sampling(sample_period))
    return std::unexpected(host::errno_text("start sampling", errno));
  StackCounts counts;
  while (pause()) collect_samples(counts);
  set_sampling({});
  collect_samples(counts);
  Profile out{.type = "cpu",
              .unit = "nanoseconds",
              .comment = fmt::format("Sampled at 100 Hz; {} samples dropped.", stack_ring.dropped.exchange(0)),
              .period = core::Duration(sample_period).count(),
              .duration = std::chrono::steady_clock::now() - began,
              .mappings = executable_mappings()};
  for (const auto& [stack, count] : counts) out.samples.push_back({count * out.period, {}, stack});
  name_functions(out);
  return out;
}

}  // namespace io_real::telemetry
