#include "io-real/loop/workers.hpp"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <system_error>
#include <utility>

#include "io-real/loop/memory.hpp"
#include "io-real/thread/signals_blocked.hpp"

namespace io_real::loop {
namespace world = core::world;

namespace {

constexpr std::chrono::seconds idle_before_tidying{1};
constexpr int tidyings = 3;  // after some work: its result may still be on its way to a client
constexpr int niceness_of_large_requests = 5;

}  // namespace

Workers::Workers(unsigned threads, Report report, Idle when_idle)
    : report_(std::move(report)),
      most_threads_(threads != 0 ? threads : std::max(1U, std::thread::hardware_concurrency())),
      when_idle_(when_idle) {
  if (when_idle == Idle::wait) add_thread();  // now: later the system may have none to give
}

void Workers::add_thread() {
  const thread::SignalsBlocked blocked;
  threads_.emplace_back([this] { run(); });
}

Workers::~Workers() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    waiting_.clear();
  }
  changed_.notify_all();
  for (auto& thread : threads_) thread.join();
}

void Workers::carry_out(world::Compute compute) {
  std::unique_lock lock(mutex_);
  waiting_.push_back(std::move(compute));
  const bool all_are_busy = waiting_.size() > idle_;
  const std::size_t running = threads_.size() - ended_;
  lock.unlock();
  changed_.notify_one();
  if (!all_are_busy || running >= most_threads_) return;
  try {
    add_thread();
  } catch (const std::system_error&) {
    if (running == 0) throw;
    most_threads_ = running;
  }
}

void Workers::wait_for_work(std::unique_lock<std::mutex>& lock) {
  const auto has_work = [this] { return stopping_ || !waiting_.empty(); };
  if (when_idle_ == Idle::end) return static_cast<void>(changed_.wait_for(lock, idle_before_tidying, has_work));
  for (int done = 0; done < tidyings && !changed_.wait_for(lock, idle_before_tidying, has_work); ++done) {
    const bool is_first = !std::exchange(was_idle_, true);
    lock.unlock();
    return_free_memory();
    if (is_first)
      unmap_startup_pages();
    else if (done == 0)
      limit_mapped_code();
    lock.lock();
  }
  changed_.wait(lock, has_work);
}

void Workers::run() {
  std::unique_lock lock(mutex_);
  bool has_stepped_back = false;
  while (true) {
    ++idle_;
    wait_for_work(lock);
    --idle_;
    if (stopping_ || waiting_.empty()) return static_cast<void>(++ended_);
    auto compute = std::move(waiting_.front());
    waiting_.pop_front();
    lock.unlock();
    // On Linux this is of one thread. The loop and ordinary requests get a busy processor first.
    if (compute.pool == world::Pool::large_requests && !std::exchange(has_stepped_back, true)) [[maybe_unused]]
      const int niceness = ::nice(niceness_of_large_requests);
    compute.work->run();
    report_(world::Computed{compute.token});
    // What the work owns is freed here, not under the lock.
    compute.work.reset();
    lock.lock();
  }
}

}  // namespace io_real::loop
