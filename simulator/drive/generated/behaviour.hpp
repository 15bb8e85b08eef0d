// Describes how the tasks of a generated job behave. The behaviour is stored in the task's environment, so it is
// specific to a job version and a revert restores it.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/base/time.hpp"

namespace simulator::generated {

// Environment variable names. Durations are in whole seconds.
inline constexpr const char* ends_after_name = "ENDS_AFTER";
inline constexpr const char* exit_code_name = "EXIT_CODE";
inline constexpr const char* stops_in_name = "STOPS_IN";
inline constexpr const char* healthy_after_name = "HEALTHY_AFTER";
inline constexpr const char* fault_name = "FAULT";
inline constexpr const char* fails_to_start_value = "start";
inline constexpr const char* never_healthy_value = "checks";

struct Behaviour {
  std::optional<core::Duration> ends_after;  // if nullopt, the task runs until it is stopped
  int exit_code = 0;
  core::Duration stops_in{};  // time from a signal until the task exits
  bool fails_to_start = false;
  bool never_healthy = false;      // if true, the health checks of the task's service always fail
  core::Duration healthy_after{};  // time from the start until the checks pass
};

Behaviour behaviour_of(const std::map<std::string, std::string>& env);

}  // namespace simulator::generated
