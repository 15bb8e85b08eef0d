// Records the type and duration of each event on the loop. Event contents are not recorded.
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

  /// Returns false if a trace is already being recorded.
  bool start() { return !recording_.exchange(true); }
  bool is_recording() const { return recording_.load(std::memory_order_relaxed); }
  void add(const core::world::Event& event, core::Instant from, core::Instant to, std::size_t effects);
  /// Returns the trace as Trace Event Format JSON, for Perfetto and chrome://tracing.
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
