// Threads for core's long computations (Compute).
#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

#include "core/world/world.hpp"

namespace io_real::loop {

/// What waits is bounded by who asks: core has a fixed number of places for each kind of work, or one for each task.
class Workers {
 public:
  using Report = std::function<void(core::world::Event)>;

  enum class Idle { wait, end };
  /// `threads` 0: as many as there are cores. All but the first are started when there is work for them.
  Workers(unsigned threads, Report report, Idle when_idle = Idle::wait);
  /// Drops what waits, and joins what runs.
  ~Workers();

  /// Runs the work once, on some thread, and reports Computed.
  void carry_out(core::world::Compute compute);

 private:
  void add_thread();
  /// Meanwhile it gives memory back.
  void wait_for_work(std::unique_lock<std::mutex>& lock);
  void run();

  Report report_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<core::world::Compute> waiting_;  // guarded by mutex_
  bool stopping_ = false;                     // guarded by mutex_
  std::size_t idle_ = 0;                      // guarded by mutex_
  bool was_idle_ = false;                     // guarded by mutex_
  std::size_t ended_ = 0;                     // of threads_; guarded by mutex_
  std::size_t most_threads_;
  Idle when_idle_;
  std::vector<std::thread> threads_;
};

}  // namespace io_real::loop
