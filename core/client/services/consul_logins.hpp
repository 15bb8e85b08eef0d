// Logs the services and tasks of this client's allocations in at Consul, and out again. For each identity:
//
//   the servers sign it -> POST /v1/acl/login -> the token is stored -> Consul's agent knows it -> ConsulTokens has it
//
// Invariants:
// - A token is used only when it is on the disk, so a next life of the agent uses the same one, and gives it back.
// - It is given back only when the disk says that nobody needs it, and Consul has been told to remove its service.
// - What fails is tried again for as long as it is wanted. A logout outlives its allocation.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "core/client/alloc/allocations.hpp"
#include "core/client/servers/server_link.hpp"
#include "core/client/services/consul_link.hpp"

namespace core::client {

class ConsulLogins {
 public:
  ConsulLogins(const Config& config, Calls& calls, const Store& store, const ServerLink& servers, ConsulLink& link,
               const Allocations& allocs)
      : config_(config), store_(store), servers_(servers), link_(link), allocs_(allocs), calls_(calls) {}

  void on(Turn& turn, const ClientStarted& started);
  void on(Turn&, const AllocChanged& changed) { changed_.insert(changed.alloc_id); }
  void on(Turn&, const AllocRemoved& removed) { changed_.insert(removed.alloc_id); }
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Attempt {
    Instant due{};  // never: a call is open, or nothing is left to do
    std::uint32_t failures = 0;
    std::uint64_t version = 0;  // of the file, which has to be on the disk first
  };
  struct Login : Attempt {
    std::string identity{};  // its name
    std::string task{};      // empty: it is of a service of the group
    std::string service{};   // as the job has its name; empty: it is the task's own
    std::string secret{};
    Instant confirm_until = Instant::never();
    std::uint32_t errors = 0;  // that Consul has answered with
    bool is_open = false;      // a call for it
    bool is_wanted = true;
  };

  void follow(const std::string& alloc_id);
  void retire_unwanted(Turn& turn);
  Instant due_of(const Attempt& attempt) const;
  bool may_log_out() const;
  void sign(Turn& turn, const ConsulLoginKey& key);
  void log_in(Turn& turn, const ConsulLoginKey& key, const std::string& jwt, const std::string& service);
  void logged_in(Turn& turn, const ConsulLoginKey& key, const world::HttpAnswered& answer);
  void confirm(Turn& turn, const ConsulLoginKey& key);
  void log_out(Turn& turn, const std::string& secret);
  void save(Turn& turn);
  Login& begin_call(const ConsulLoginKey& key);
  Login& end_call(const ConsulLoginKey& key);
  void failed(Turn& turn, const ConsulLoginKey& key, std::string why, bool is_refused);
  void publish(Turn& turn, const ConsulLoginKey& key, ConsulToken token);
  void tell_tasks(Turn& turn, const std::string& alloc_id) const;

  const Config& config_;
  const Store& store_;
  const ServerLink& servers_;
  ConsulLink& link_;
  const Allocations& allocs_;
  Calls::Owner calls_;
  std::map<ConsulLoginKey, Login> logins_;
  std::map<std::string, Attempt> logouts_;  // by secret
  std::set<std::string> changed_;           // allocations
  std::size_t open_calls_ = 0;
  std::uint64_t version_ = 0;  // of what the file is to hold
  std::uint64_t saved_version_ = 0;
  Instant save_at_{};  // never: a write is under way
};

}  // namespace core::client
