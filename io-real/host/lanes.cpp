#include "io-real/host/lanes.hpp"

#include <chrono>
#include <system_error>
#include <utility>

namespace io_real::host {
namespace {

constexpr std::size_t usual_threads = 2;
constexpr std::size_t max_threads = 256;
constexpr std::chrono::milliseconds stuck_after{500};  // without any work finished

}  // namespace

Lanes::Lanes(boost::asio::io_context& loop) : timer_(std::make_shared<boost::asio::steady_timer>(loop)) {
  while (threads_.size() < usual_threads) threads_.emplace_back([this] { serve(); });
}

Lanes::~Lanes() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

void Lanes::post(const std::string& lane, Work work) {
  {
    const std::lock_guard lock(mutex_);
    const auto [queue, is_new] = queues_.try_emplace(lane);
    queue->second.push_back(std::move(work));
    if (!is_new) return;
    ready_.push_back(queue);
    watch();
  }
  changed_.notify_one();
}

void Lanes::serve() {
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [&] { return is_stopping_ || !ready_.empty(); });
    if (is_stopping_) return;
    const Queues::iterator queue = ready_.front();
    ready_.pop_front();
    Work work = std::move(queue->second.front());
    queue->second.pop_front();
    ++busy_;
    lock.unlock();
    std::exchange(work, nullptr)();
    lock.lock();
    --busy_;
    ++finished_;
    if (queue->second.empty())
      queues_.erase(queue);
    else
      ready_.push_back(queue);
  }
}

void Lanes::watch() {
  if (busy_ + ready_.size() <= threads_.size() || std::exchange(is_watching_, true)) return;
  timer_->expires_after(stuck_after);
  timer_->async_wait([this, weak = std::weak_ptr(timer_), before = finished_](const boost::system::error_code&) {
    if (weak.expired()) return;
    const std::lock_guard lock(mutex_);
    is_watching_ = false;
    if (finished_ == before && busy_ == threads_.size()) add_threads(ready_.size());
    watch();
  });
}

void Lanes::add_threads(std::size_t count) try {
  for (; count > 0 && threads_.size() < max_threads; --count) threads_.emplace_back([this] { serve(); });
} catch (const std::system_error&) {
  return;  // the machine has no thread to spare, so watch() tries again
}

}  // namespace io_real::host
