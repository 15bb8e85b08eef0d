// A timer on the clock of events. It rings as soon as a suspended machine wakes, if its time has passed meanwhile.
// Asio's timers would first wait for what was left at the suspension.
#pragma once

#include <cstdint>
#include <functional>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "core/base/time.hpp"

namespace io_real::clock {

class Alarm {
 public:
  Alarm(boost::asio::io_context& loop, std::function<void()> ring) : timer_(loop), ring_(std::move(ring)) {}

  /// Returns false and sets errno on failure.
  bool open();
  /// Takes the place of an earlier time. An alarm that was already due may still ring.
  void set(core::Instant at);
  void close();

 private:
  boost::asio::posix::stream_descriptor timer_;
  std::function<void()> ring_;
  std::uint64_t expirations_ = 0;
  bool is_waiting_ = false;
};

}  // namespace io_real::clock
