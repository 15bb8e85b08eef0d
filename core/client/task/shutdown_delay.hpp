// The wait before a task is signalled: first until its services are deregistered, then for `shutdown_delay`.
#pragma once

#include <algorithm>

#include "core/base/time.hpp"
#include "core/model/job.hpp"

namespace core::client {

class ShutdownDelay {
 public:
  /// Long enough for a leader election. Unreachable servers or a hung Consul delay a signal by this much.
  static constexpr Duration deregistration_timeout = 5s;

  ShutdownDelay(Instant now, Duration delay, bool awaits_deregistration)
      : delay_(delay),
        ends_(now + delay + (awaits_deregistration ? deregistration_timeout : Duration{})),
        awaits_deregistration_(awaits_deregistration) {}

  void deregistered(Instant now) {
    ends_ = std::min(ends_, now + delay_);
    awaits_deregistration_ = false;
  }
  bool awaits_deregistration() const { return awaits_deregistration_; }
  Instant ends() const { return ends_; }

 private:
  Duration delay_;
  Instant ends_;
  bool awaits_deregistration_;
};

/// True if `matches` holds for a service of the group or of one of its tasks.
template <class Matches>
bool has_service(const model::TaskGroup& group, Matches matches) {
  return std::ranges::any_of(group.services, matches) || std::ranges::any_of(group.tasks, [&](const model::Task& task) {
           return std::ranges::any_of(task.services, matches);
         });
}
inline bool has_any_service(const model::TaskGroup& group) {
  return has_service(group, [](const model::Service&) { return true; });
}

/// The time in which a change of a service reaches the rules of its callers.
inline constexpr Duration time_to_leave_rules = 2s;
/// With `private_services`, a group that has Nomad services and no delay of its own waits for its callers' rules.
inline Duration group_shutdown_delay(const model::TaskGroup& group, bool has_private_services) {
  if (group.shutdown_delay || !has_private_services) return group.shutdown_delay.value_or(Duration{});
  const bool waits_enough = std::ranges::all_of(
      group.tasks, [](const model::Task& task) { return task.shutdown_delay >= time_to_leave_rules; });
  const bool is_called = has_service(group, [](const model::Service& one) { return one.provider == "nomad"; });
  return is_called && !waits_enough ? time_to_leave_rules : Duration{};
}

}  // namespace core::client
