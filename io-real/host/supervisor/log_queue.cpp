#include "io-real/host/supervisor/log_queue.hpp"

#include <malloc.h>

#include <utility>

namespace io_real::host {

LogQueue::LogQueue(std::string folder, std::string name, RotatedLog::Limits limits)
    : log_(std::move(folder), std::move(name), limits) {}

LogQueue::~LogQueue() {
  if (thread_) {
    {
      const std::lock_guard lock(mutex_);
      is_ending_ = true;
    }
    changed_.notify_all();
    ::pthread_join(*thread_, nullptr);
  }
  log_.write("");
}

bool LogQueue::has_thread() {
  if (thread_) return true;
  constexpr std::size_t stack_bytes = std::size_t{256} * 1024;
  ::mallopt(M_ARENA_MAX, 1);  // a second heap would add to the memory of every task
  pthread_attr_t small;
  ::pthread_attr_init(&small);
  ::pthread_attr_setstacksize(&small, stack_bytes);
  const auto run = [](void* self) -> void* { return static_cast<LogQueue*>(self)->serve(), nullptr; };
  if (pthread_t thread{}; ::pthread_create(&thread, &small, run, this) == 0) thread_ = thread;
  ::pthread_attr_destroy(&small);
  return thread_.has_value();
}

void LogQueue::write(std::string_view bytes) {
  if (!has_thread()) {
    log_.write(bytes);
    is_behind_ = log_.is_behind();
    return;
  }
  std::unique_lock lock(mutex_);
  while (bytes_ >= max_bytes) {
    if (Clock::now() >= moved_at_ + hangs_after) return;
    changed_.wait_until(lock, moved_at_ + hangs_after);
  }
  if (queue_.empty()) moved_at_ = Clock::now();
  queue_.emplace_back(bytes);
  bytes_ += sizeof(std::string) + bytes.size();
  lock.unlock();
  changed_.notify_all();
}

void LogQueue::retry() {
  std::unique_lock lock(mutex_);
  if (!is_behind_ || !queue_.empty()) return;
  lock.unlock();
  write("");
}

void LogQueue::serve() {
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [&] { return is_ending_ || !queue_.empty(); });
    if (queue_.empty()) return;
    const std::string_view bytes = queue_.front();
    lock.unlock();
    log_.write(bytes);
    lock.lock();
    is_behind_ = log_.is_behind();
    bytes_ -= sizeof(std::string) + bytes.size();
    queue_.pop_front();
    moved_at_ = Clock::now();
    changed_.notify_all();
  }
}

}  // namespace io_real::host
