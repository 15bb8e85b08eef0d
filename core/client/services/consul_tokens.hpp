// The Consul ACL tokens of services and tasks that are ready for use. ConsulLogins writes them; service registration
// and task steps read them.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "core/model/connect.hpp"

namespace core::client {

/// An allocation ID and a key that identifies one of its logins.
using ConsulLoginKey = std::pair<std::string, std::string>;

inline ConsulLoginKey login_key(const std::string& alloc_id, const model::Service& service) {
  return {alloc_id, service.identity->name};
}
inline ConsulLoginKey login_key(const std::string& alloc_id, const model::Task& task) {
  return {alloc_id, "task " + task.name};
}

struct ConsulToken {
  std::string secret;       // empty until the login succeeds
  std::string error{};      // the login error, if any
  bool is_refused = false;  // Consul rejected the login, so waiting will not help
};

class ConsulTokens {
 public:
  ConsulToken get(const ConsulLoginKey& key) const {
    const auto found = all_.find(key);
    return found == all_.end() ? ConsulToken{} : found->second;
  }
  void set(const ConsulLoginKey& key, ConsulToken token) { all_[key] = std::move(token); }
  void erase(const ConsulLoginKey& key) { all_.erase(key); }

  /// True if unused tokens still have to be logged out.
  bool has_logouts = false;

 private:
  std::map<ConsulLoginKey, ConsulToken> all_;
};

}  // namespace core::client
