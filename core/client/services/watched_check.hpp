// A check of either provider, as far as health and `check_restart` depend on it.
#pragma once

#include <optional>
#include <string>

#include "core/base/time.hpp"
#include "core/model/service.hpp"

namespace core::client {

enum class CheckStatus {
  unknown,  // it has not run, it is not registered, or Consul does not answer
  passing,
  warning,  // only Consul's checks have this
  critical,
};

struct WatchedCheck {
  std::string id;
  std::string name;
  std::string service;
  std::string owner;    // the task that has the service; empty: the group
  std::string subject;  // the task that it is about; empty: the group's main tasks
  std::string on_update;
  Duration interval{};
  std::optional<model::CheckRestart> restart;
  bool is_in_consul = false;  // its status is read from Consul
  Duration lag{};             // a status that is read may be this old

  CheckStatus status = CheckStatus::unknown;
  Instant seen_at{};  // when the check was asked, or Consul told its status

  bool restarts() const { return restart && restart->limit > 0; }
  bool allows_health() const {
    if (status == CheckStatus::unknown) return false;
    return status == CheckStatus::passing || on_update == "ignore" ||
           (status == CheckStatus::warning && on_update == "ignore_warnings");
  }
};

}  // namespace core::client
