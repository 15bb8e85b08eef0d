// A descriptor that the loop waits for: a process, until it ends, or a pipe, until something comes.
#pragma once

#include <functional>
#include <memory>

#include <boost/asio/io_context.hpp>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// Asio's own async_wait can end too early: an event of a descriptor that was closed a moment ago is taken for one of
/// the next that is made, and a task would be taken for ended while it runs. This one looks for itself.
class Watched {
 public:
  Watched(boost::asio::io_context& loop, Fd descriptor);

  /// Calls `then` once, when reading would not wait: a process has ended. Never after this object is gone.
  void when_readable(std::function<void()> then);

  int get() const;
  /// Ends the waiting and gives the descriptor back.
  Fd release();

 private:
  struct Waiting;
  static void wait(const std::shared_ptr<Waiting>& waiting, std::function<void()> then);

  std::shared_ptr<Waiting> waiting_;
};

}  // namespace io_real::host
