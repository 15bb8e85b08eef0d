// A leader counts the time of locks on variables. One that its holder does not renew within its ttl expires: it cannot
// be renewed any more, and after its delay it is free for others. A new leader gives each lock its whole time again.
#pragma once

#include <map>
#include <string>

#include "core/server/duty.hpp"

namespace core::server {

class VariableLocks {
 public:
  explicit VariableLocks(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects);
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects);
  void wake(Now now, Effects& effects);
  Instant deadline() const;

 private:
  void note(Now now, const std::string& key);

  Leader& leader_;
  struct Times {
    Instant due;
    // A renewal can be committed just before an expiry that was proposed earlier. Its holder relies on the whole TTL.
    Instant free_from;
  };
  std::map<std::string, Times> locks_;  // by the variable's key
};

}  // namespace core::server
