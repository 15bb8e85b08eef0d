// A timeline of the event loop: the kind of each event, and how long it took. Nothing of their content is kept.
#pragma once

#include <atomic>
#include <cstddef>
#include <mutex>
#include <string>
#include <typeinfo>
#include <vector>

#include "core/world/world.hpp"

namespace io_real::telemetry {

/// All functions may be called from any thread.
class EventTrace {
 public:
  static constexpr std::size_t max_spans = 200'000;

  /// False when a trace is being recorded already.
  bool start() { return !recording_.exchange(true); }
  bool is_recording() const { return recording_.load(std::memory_order_relaxed); }
  void add(const core::world::Event& event, core::Instant from, core::Instant to, std::size_t effects);
  /// In the Trace Event Format, the JSON that Perfetto and chrome://tracing open.
  std::string finish();

 private:
  struct Span {
    const std::type_info* kind;
    core::Instant from, to;
    std::size_t effects;
  };
  std::atomic<bool> recording_ = false;
  std::mutex mutex_;
  std::vector<Span> spans_;  // guarded by mutex_
};

}  // namespace io_real::telemetry
