// Manages one task's Vault token: logs in with the task's workload identity, renews the token before it expires, and
// logs in again when it can no longer be renewed.
//
//     Session session({.role = "web", .name_space = "", .may_expire = false});
//     session.set_identity(jwt);                      // whenever the servers sign a new identity
//     session.need(now);                              // the task is about to start
//     if (auto call = session.take_due(now, config))  // assign a work token and send it
//       auto news = session.answered(now, answer, rng);
//
// Leases are measured from the time of the request, so a token never expires earlier than estimated. While the token is
// valid, failed renewals are retried more often as its expiry approaches.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/rng.hpp"
#include "core/vault/request.hpp"

namespace core::vault {

class Session {
 public:
  struct Wish {
    std::string role;         // defaults to the configured role, then to the auth method's default
    std::string name_space;   // defaults to the configured namespace
    bool may_expire = false;  // the token is not renewed
  };
  explicit Session(Wish wish) : wish_(std::move(wish)) {}

  /// Sets the workload identity for logins. No login is attempted without one.
  void set_identity(std::string jwt) {
    jwt_ = std::move(jwt);
    waits_for_identity_ = false;
  }
  /// Adopts a token from before an agent restart and looks up its remaining TTL in Vault.
  void take_up(std::string token);
  /// Call when a valid token is needed. Logs in immediately if the token is missing or expired.
  void need(Now now);

  /// Returns the request that is due, or nullopt. The caller assigns its work token. At most one request is in flight.
  std::optional<world::CallHttp> take_due(Now now, const Config& config);
  struct News {
    bool is_new = false;  // token() has changed
    /// True if the new token replaces one that could no longer be renewed, so the token's users must be notified. False
    /// if the previous token was never renewable.
    bool is_replacement = false;
    std::optional<Failure> failure;
    /// Vault rejected the login and there is no valid token.
    bool is_hopeless = false;
  };
  News answered(Now now, const world::HttpAnswered& answer, Rng& rng);
  /// Call when the pending request has been cancelled.
  void forget_call() { call_ = Call::none; }

  /// Empty until a token is obtained.
  const std::string& token() const { return token_; }
  bool is_valid(Now now) const { return !token_.empty() && is_known_ && now.instant < ends_; }
  Access access(const Config& config) const { return {token_, name_space(config)}; }
  Instant deadline() const;

 private:
  enum class Call { none, login, renewal, look_up };

  std::string name_space(const Config& config) const {
    return wish_.name_space.empty() ? config.name_space : wish_.name_space;
  }
  void set_due(Now now, Duration after);
  void take_lease(Duration lease, bool is_renewable, Rng& rng);
  void retry(Now now, Rng& rng);
  News ends_now(Now now);
  News logged_in(Now now, const boost::json::object& auth, Rng& rng);
  News failed(Now now, Call call, Failure failure, Rng& rng);

  Wish wish_;
  std::string jwt_;
  bool waits_for_identity_ = false;
  std::string token_;
  bool is_known_ = false;      // the token's TTL is known
  bool is_renewable_ = false;  // the TTL can be extended
  bool is_refused_ = false;    // the last renewal was rejected or reached the maximum TTL
  Duration lease_{};           // the initial lease duration
  Instant ends_{};
  Call call_ = Call::none;
  Now asked_at_;
  Instant due_ = Instant::never();  // time of the next request
  // The wall and monotonic clocks are compared periodically, because the monotonic clock stops while the machine is
  // suspended.
  Instant clock_check_at_ = Instant::never();
  Now seen_;
  std::uint32_t failures_ = 0;  // consecutive failures
};

}  // namespace core::vault
