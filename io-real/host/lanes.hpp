// The threads for a Host's blocking work. Work of one lane runs in order, and lanes do not wait for each other for
// long: when all threads are stuck, as in writes to a hanging disk, the lanes that wait get threads of their own.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

namespace io_real::host {

class Lanes {
 public:
  using Work = std::move_only_function<void()>;

  explicit Lanes(boost::asio::io_context& loop);
  /// Waits for the work that runs, and drops the rest.
  ~Lanes();
  Lanes(const Lanes&) = delete;
  Lanes& operator=(const Lanes&) = delete;

  /// Call on the loop's thread.
  void post(const std::string& lane, Work work);

 private:
  using Queues = std::map<std::string, std::deque<Work>>;

  void serve();
  // These two require the lock.
  void add_threads(std::size_t count);
  void watch();

  std::mutex mutex_;
  std::condition_variable changed_;
  Queues queues_;                       // of the lanes with work that runs or waits
  std::deque<Queues::iterator> ready_;  // the lanes that wait for a thread
  std::vector<std::thread> threads_;    // none ends early, because the programs that it has started would be killed
  std::size_t busy_ = 0;
  std::uint64_t finished_ = 0;
  bool is_stopping_ = false;
  std::shared_ptr<boost::asio::steady_timer> timer_;
  bool is_watching_ = false;
};

}  // namespace io_real::host
