// Logs this client's services and tasks in to Consul and out again. The steps for each identity are:
//
//   sign the identity -> POST /v1/acl/login -> persist the token -> verify it with Consul -> publish in ConsulTokens
//
// Invariants:
// - A token is used only after it is persisted, so a restarted agent reuses it and eventually logs it out.
// - A token is logged out only after it is persisted as unused and its service is deregistered.
// - Failed calls are retried for as long as they are needed. A pending logout outlives its allocation.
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

  using Hooks = parts::Hooks<parts::Timer, ClientStarted, AllocChanged, AllocRemoved>;
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn&, const AllocChanged& changed) { changed_.insert(changed.alloc_id); }
  void on(Turn&, const AllocRemoved& removed) { changed_.insert(removed.alloc_id); }
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Attempt {
    Instant due{};  // time of the next attempt; never() while a call is pending or if no work is left
    std::uint32_t failures = 0;
    std::uint64_t version = 0;  // the call waits until this version of the token file is persisted
  };
  struct Login : Attempt {
    std::string identity{};  // the identity's name
    std::string task{};      // empty for a group service
    std::string service{};   // the service name as written in the job; empty for the task's own identity
    std::string secret{};
    Instant confirm_until = Instant::never();
    std::uint32_t errors = 0;  // number of error responses from Consul
    bool is_open = false;      // a call is pending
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
  std::map<std::string, Attempt> logouts_;  // pending logouts, by token secret
  std::set<std::string> changed_;           // IDs of changed allocations
  std::size_t open_calls_ = 0;
  std::uint64_t version_ = 0;  // version of the latest file contents
  std::uint64_t saved_version_ = 0;
  Instant save_at_{};  // earliest time of the next write; never() while a write is in progress
};

}  // namespace core::client
