#include "io-real/loop/slow_events.hpp"

#include <chrono>
#include <ctime>
#include <string>
#include <typeinfo>

#include <boost/core/demangle.hpp>

namespace io_real::loop {
namespace {

core::Duration thread_time() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

// Reading the thread's CPU time costs a system call, so sample it just often enough to be accurate to a tenth of the
// limit.
void SlowEvents::begin(core::Instant now) {
  began_ = now;
  if (limit_ == core::Duration{} || now - sampled_at_ < limit_ / 10) return;
  sampled_at_ = now;
  processor_time_ = thread_time();
}

std::optional<core::world::LoopWasSlow> SlowEvents::end(const core::world::Event& event, core::Instant now) const {
  if (limit_ == core::Duration{} || now - began_ <= limit_) return std::nullopt;
  if (core::base::holds_alternative<core::world::LoopWasSlow>(event)) return std::nullopt;
  const std::string name =
      boost::core::demangle(core::base::visit([](const auto& what) { return typeid(what).name(); }, event));
  return core::world::LoopWasSlow{name.substr(name.rfind(':') + 1), now - began_,
                                  thread_time() - processor_time_ > limit_};
}

}  // namespace io_real::loop
