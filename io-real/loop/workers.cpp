#include "io-real/loop/workers.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "io-real/thread/signals_blocked.hpp"

namespace io_real::loop {
namespace world = core::world;

Workers::Workers(unsigned threads, Report report)
    : report_(std::move(report)),
      most_threads_(threads != 0 ? threads : std::max(1U, std::thread::hardware_concurrency())) {
  add_thread();  // now: later the system may have none to give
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
  lock.unlock();
  changed_.notify_one();
  if (!all_are_busy || threads_.size() >= most_threads_) return;
  try {
    add_thread();
  } catch (const std::system_error&) {
    most_threads_ = threads_.size();
  }
}

void Workers::run() {
  std::unique_lock lock(mutex_);
  while (true) {
    ++idle_;
    changed_.wait(lock, [this] { return stopping_ || !waiting_.empty(); });
    --idle_;
    if (stopping_) return;
    auto compute = std::move(waiting_.front());
    waiting_.pop_front();
    lock.unlock();
    compute.work->run();
    report_(world::Computed{compute.token});
    // What the work owns is freed here, not under the lock.
    compute.work.reset();
    lock.lock();
  }
}

}  // namespace io_real::loop
