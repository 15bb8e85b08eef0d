// Intercepts the file and mount system calls of a Host, and can replace their results.
//
// The interceptor uses seccomp user notification, which needs no privileges. The filter applies to the interceptor's
// worker thread and to the threads and processes that it starts: a Host's workers and supervisors. The rest of the test
// is unaffected. Calls from the task's own program pass through.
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
    look_up,   // reads metadata, such as stat
    read,      // reads data, or opens without creating
    change,    // modifies the disk without needing new space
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
  /// Returns nullopt to let the kernel execute the call. Any other value skips the call: 0 reports success, and an
  /// errno reports that error. Runs on the interceptor's handler thread, for one call at a time.
  using Decide = std::function<std::optional<int>(const SystemCall&)>;

  explicit Interceptor(Decide decide);
  /// After destruction, intercepted calls fail with ENOSYS in any process that still has the filter.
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
  const std::function<void()>* work_ = nullptr;  // mutex_ guards this field and the next
  bool is_stopping_ = false;
  std::thread worker_;
  std::thread answerer_;
};

}  // namespace io_real::host
