// The ACL tokens that services and tasks have got from Consul, as far as others may use them. ConsulLogins writes them;
// registrations and the steps of tasks read them.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "core/model/connect.hpp"

namespace core::client {

/// An allocation's ID, and what tells its logins apart.
using ConsulLoginKey = std::pair<std::string, std::string>;

inline ConsulLoginKey login_key(const std::string& alloc_id, const model::Service& service) {
  return {alloc_id, service.identity->name};
}
inline ConsulLoginKey login_key(const std::string& alloc_id, const model::Task& task) {
  return {alloc_id, "task " + task.name};
}

struct ConsulToken {
  std::string secret;       // empty: there is none yet
  std::string error{};      // why not, if that is known
  bool is_refused = false;  // by Consul, so that waiting will not help
};

class ConsulTokens {
 public:
  ConsulToken get(const ConsulLoginKey& key) const {
    const auto found = all_.find(key);
    return found == all_.end() ? ConsulToken{} : found->second;
  }
  void set(const ConsulLoginKey& key, ConsulToken token) { all_[key] = std::move(token); }
  void erase(const ConsulLoginKey& key) { all_.erase(key); }

  /// Tokens that nobody uses any more have yet to be given back.
  bool has_logouts = false;

 private:
  std::map<ConsulLoginKey, ConsulToken> all_;
};

}  // namespace core::client
