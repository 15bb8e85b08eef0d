// The fields of a Nomad or Consul check that allocation health and `check_restart` need.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/time.hpp"
#include "core/model/service.hpp"

namespace core::client {

enum class CheckStatus {
  unknown,  // the check has not run or is not registered, or Consul is unreachable
  passing,
  warning,  // Consul checks only
  critical,
};

struct WatchedCheck {
  std::string id;
  std::string name;
  std::string service;
  std::string owner;    // the task that defines the service; empty for a group service
  std::string subject;  // the task being checked; empty for the group's main tasks
  std::string on_update;
  Duration interval{};
  std::optional<model::CheckRestart> restart;
  bool is_in_consul = false;    // its status is read from Consul
  Duration lag{};               // maximum age of a status when it is read
  bool starts_passing = false;  // Consul reports it as passing before its first run

  CheckStatus status = CheckStatus::unknown;
  Instant seen_at{};         // when the check ran or Consul reported its status
  std::string service_id{};  // see model::UnhealthyCheck
  bool is_initial = false;   // Consul has not run the check since it was registered, so `status` is no result
  bool cannot_run = false;   // the agent lacked the resources for the last run, so `status` is that of an earlier one
  std::int32_t inner_port = 0;  // the port that it reaches in the task's own network; 0 if that is unknown

  bool restarts() const { return restart && restart->limit > 0; }
  bool allows_health() const {
    if (status == CheckStatus::unknown) return on_update == "ignore" && !is_in_consul;
    return status == CheckStatus::passing || on_update == "ignore" ||
           (status == CheckStatus::warning && on_update == "ignore_warnings");
  }
};

}  // namespace core::client
