// The leader's timers for variable locks. A lock that is not renewed within its TTL expires. It can then no longer be
// renewed, and is released after its lock delay. A new leader restarts every timer.
#pragma once

#include <map>
#include <string>

#include "core/server/leader/duty.hpp"

namespace core::server {

class VariableLocks : public Duty {
 public:
  explicit VariableLocks(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override;

 private:
  void start_ttl(Now now, const model::Variable& variable);
  void follow_expiry(Now now, const model::Variable& variable);

  Leader& leader_;
  struct Times {
    Instant due;
    // The earliest time at which the lock may be released. A renewal can be committed just before a pending expiry, and
    // the lock's holder must still get the full TTL.
    Instant free_from;
  };
  std::map<std::string, Times> locks_;  // by the variable's key
};

}  // namespace core::server
