#include "io-real/clock/alarm.hpp"

#include <sys/timerfd.h>

#include <ratio>
#include <utility>

#include <boost/asio/buffer.hpp>

namespace io_real::clock {

bool Alarm::open() {
  const int timer = ::timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
  if (timer >= 0) timer_.assign(timer);
  return timer >= 0;
}

void Alarm::set(core::Instant at) {
  const itimerspec once{.it_interval = {}, .it_value = {at.ns / std::nano::den, at.ns % std::nano::den}};
  ::timerfd_settime(timer_.native_handle(), TFD_TIMER_ABSTIME, &once, nullptr);
  if (std::exchange(is_waiting_, true)) return;
  timer_.async_read_some(boost::asio::buffer(&expirations_, sizeof expirations_),
                         [this](const boost::system::error_code& closed, std::size_t) {
                           if (closed) return;
                           is_waiting_ = false;
                           ring_();
                         });
}

void Alarm::close() {
  boost::system::error_code ignored;
  timer_.close(ignored);
}

}  // namespace io_real::clock
