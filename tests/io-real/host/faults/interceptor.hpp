// Sees the file and mount calls of a Host before the kernel carries them out, and can answer in the kernel's place.
//
// It uses seccomp's user notification, which needs no privilege. The filter is on one thread of this object, and on the
// threads and processes that this thread starts: a Host's workers and its supervisors. The rest of the test is free of
// it. The calls of a task's own program are let through unseen.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

struct SystemCall {
  enum class Kind {
    look_up,   // stat and the like
    read,      // also an open that creates nothing
    change,    // needs no new space
    allocate,  // may need new space
    sync,
    mount,  // makes a mount or a namespace
  };
  std::string_view name;
  Kind kind = Kind::read;
  std::string path;        // empty for Kind::mount
  std::string descriptor;  // for Kind::sync: a link in /proc to the open file
};

class Interceptor {
 public:
  /// Nothing: the kernel carries the call out. Otherwise it does not, and the call gives this errno, or 0 for success.
  /// Called on another thread of this object, for one call at a time.
  using Decide = std::function<std::optional<int>(const SystemCall&)>;

  explicit Interceptor(Decide decide);
  /// Processes that still have the filter get ENOSYS from here on.
  ~Interceptor();
  Interceptor(const Interceptor&) = delete;
  Interceptor& operator=(const Interceptor&) = delete;

  /// Runs `work` on the thread with the filter, and waits for it.
  void run(const std::function<void()>& work);

 private:
  void work_until_stopped();
  void answer_until_stopped() const;

  Decide decide_;
  Fd listener_;
  Fd stop_;
  std::mutex mutex_;
  std::condition_variable changed_;
  const std::function<void()>* work_ = nullptr;  // guarded by mutex_, as is the next
  bool is_stopping_ = false;
  std::thread worker_;
  std::thread answerer_;
};

}  // namespace io_real::host
