#include "io-sim/host/task_life.hpp"

#include <algorithm>

namespace io_sim {
namespace {

// Returns true for SIGCHLD through SIGURG, and for SIGWINCH. By default these signals do not terminate a process.
constexpr bool is_non_fatal(std::int32_t signal) { return (signal >= 17 && signal <= 23) || signal == 28; }

}  // namespace

std::set<std::string> devices_in(const std::map<std::string, std::string>& env) {
  std::set<std::string> out;
  for (auto found = env.lower_bound(std::string(device_variable_prefix));
       found != env.end() && found->first.starts_with(device_variable_prefix); ++found)
    out.insert(found->second);
  return out;
}

bool TaskLife::is_ended_by(std::int32_t signal) const {
  return signal == sigkill || !(ignores_signals || is_non_fatal(signal) || (survives & signal_bit(signal)) != 0);
}

bool TaskLife::is_healthy(core::Duration age) const {
  if (age < healthy_after || (healthy_for && age >= *healthy_for)) return false;
  if (!check_failure || age < check_failure->from || age >= check_failure->to) return true;
  const core::Duration period = check_failure->flaps_every;
  return period > core::Duration{} && (age - check_failure->from) / period % 2 == 1;
}

core::Duration TaskLife::health_since(core::Duration age) const {
  if (age < healthy_after) return {};
  if (healthy_for && age >= *healthy_for) return *healthy_for > healthy_after ? *healthy_for : core::Duration{};
  if (!check_failure || age < check_failure->from) return healthy_after;
  const auto [from, to, period] = *check_failure;
  if (age >= to) return std::max(healthy_after, to);
  return std::max(healthy_after, period > core::Duration{} ? age - (age - from) % period : from);
}

}  // namespace io_sim
