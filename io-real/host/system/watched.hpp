// Waits on the event loop for a process to exit or a pipe to become readable.
#pragma once

#include <functional>
#include <memory>

#include <boost/asio/io_context.hpp>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// Asio's async_wait can complete spuriously: an event for a just-closed descriptor is attributed to the next one
/// opened, so a running task would appear to have exited. This class verifies readiness first.
class Watched {
 public:
  Watched(boost::asio::io_context& loop, Fd descriptor);

  /// Calls `then` once, when the descriptor is readable. It is never called after this object is destroyed.
  void when_readable(std::function<void()> then);

  int get() const;
  /// Cancels the wait and returns the descriptor.
  Fd release();

 private:
  struct Waiting;
  static void wait(const std::shared_ptr<Waiting>& waiting, std::function<void()> then);

  std::shared_ptr<Waiting> waiting_;
};

}  // namespace io_real::host
