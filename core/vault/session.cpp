#include "core/vault/session.hpp"
#include "core/base/backoff.hpp"

#include <algorithm>
#include <utility>

namespace core::vault {
namespace {

namespace json = boost::json;

constexpr base::Backoff session_backoff{5s, 60s};
constexpr Duration shortest_retry = 1s;
constexpr Duration clock_check_interval = 60s;  // interval between clock comparisons
constexpr Duration max_drift = 10s;             // tolerated clock drift per interval
constexpr std::int64_t tries_until_end = 4;
constexpr std::int64_t max_ttl_divisor = 3;  // log in again if a renewal gives less than 1/3 of the initial lease

// True if one clock advanced much more than the other, because the time was set or the machine was suspended.
bool clocks_differ(Now before, Now now) {
  if (!before.wall.is_set() || !now.wall.is_set()) return false;
  const Duration drift = (now.wall - before.wall) - (now.instant - before.instant);
  return drift > max_drift || drift < -max_drift;
}

}  // namespace

void Session::take_up(std::string token) {
  token_ = std::move(token);
  is_known_ = false;
  ends_ = Instant::never();
  // A token that may expire is checked only when the task starts again, because a new one would restart the task.
  due_ = wish_.may_expire ? Instant::never() : Instant{};
}

void Session::need(Now now) {
  if (!is_valid(now) && call_ == Call::none) set_due(now, {});
}

std::optional<world::CallHttp> Session::take_due(Now now, const Config& config) {
  if (call_ != Call::none) return std::nullopt;
  const bool was_suspended = clocks_differ(seen_, now);
  seen_ = now;
  clock_check_at_ = now.instant + clock_check_interval;
  if (due_ == Instant::never() || (due_ > now.instant && !was_suspended)) return std::nullopt;
  asked_at_ = now;
  if (!token_.empty() && !is_known_ && !is_refused_) {
    call_ = Call::look_up;
    return get(config, access(config), "auth/token/lookup-self");
  }
  if (is_valid(now) && is_renewable_ && !is_refused_) {
    call_ = Call::renewal;
    return put(config, access(config), "auth/token/renew-self", {});
  }
  waits_for_identity_ = jwt_.empty();
  if (waits_for_identity_) return std::nullopt;
  call_ = Call::login;
  json::object body{{"jwt", jwt_}};
  if (const std::string& role = wish_.role.empty() ? config.role : wish_.role; !role.empty()) body["role"] = role;
  return put(config, {.token = {}, .name_space = name_space(config)},
             escaped_path(cleaned_path("auth/" + config.auth_path + "/login")), body);
}

Session::News Session::answered(Now now, const world::HttpAnswered& answer, Rng& rng) {
  const Call call = std::exchange(call_, Call::none);
  if (auto failure = failure_of(answer)) return failed(now, call, std::move(*failure), rng);
  const json::object body = object_of(answer);
  if (call == Call::look_up) {
    const json::object& data = object_in(body, "data");
    const Duration left = seconds_of(number_in(data, "ttl"));
    if (left == Duration{} && number_in(data, "creation_ttl") > 0) return ends_now(now);
    take_lease(left, truth_in(data, "renewable"), rng);
    // Remember the token's initial TTL. A renewal that grants much less means that the token is near its maximum TTL.
    lease_ = std::max(left, seconds_of(number_in(data, "creation_ttl")));
    return {};
  }
  const json::object& auth = object_in(body, "auth");
  if (text_in(auth, "client_token").empty()) return failed(now, call, {.text = "the response contains no token"}, rng);
  if (call == Call::login) return logged_in(now, auth, rng);
  const Duration lease = seconds_of(number_in(auth, "lease_duration"));
  if (lease == Duration{}) return ends_now(now);
  const Duration first = lease_;
  take_lease(lease, truth_in(auth, "renewable"), rng);
  lease_ = first;
  // A much shorter lease means that the token is near its maximum TTL. In that case, log in again before the token
  // expires.
  is_refused_ = lease < first / max_ttl_divisor;
  return {};
}

// Handles a token whose TTL is reported as 0 because less than a second is left. Non-expiring tokens also have a TTL of
// 0, but this function is not called for them.
Session::News Session::ends_now(Now now) {
  is_refused_ = true;
  ends_ = now.instant;
  set_due(now, {});
  return {};
}

Session::News Session::logged_in(Now, const json::object& auth, Rng& rng) {
  std::string token = text_in(auth, "client_token");
  News news{
      .is_new = token != token_, .is_replacement = !token_.empty() && (is_renewable_ || !is_known_), .failure = {}};
  token_ = std::move(token);
  is_refused_ = false;
  take_lease(seconds_of(number_in(auth, "lease_duration")), truth_in(auth, "renewable"), rng);
  return news;
}

void Session::take_lease(Duration lease, bool is_renewable, Rng& rng) {
  failures_ = 0;
  is_known_ = true;
  is_renewable_ = is_renewable;
  lease_ = lease;
  // Vault reports a TTL of 0 for a token that never expires.
  ends_ = lease > Duration{} ? asked_at_.instant + lease : Instant::never();
  if (lease <= Duration{} || wish_.may_expire) {
    due_ = clock_check_at_ = Instant::never();
    return;
  }
  // Renew at half the TTL, as Nomad does, minus some jitter to spread out the renewals of many tasks.
  set_due(asked_at_, lease / 2 - rng.between(Duration{}, lease / 20));
}

Session::News Session::failed(Now now, Call call, Failure failure, Rng& rng) {
  if (call != Call::login && failure.is_refusal) {
    // The token is revoked, at its maximum TTL, or not allowed to renew itself, so log in again.
    is_refused_ = true;
    if (call == Call::look_up) ends_ = {};
    set_due(now, {});
    return {.failure = std::move(failure)};
  }
  // A failure to fetch keys is retried, because Vault gets the signing keys from the Nomad cluster, which may be
  // temporarily unavailable.
  if (failure.text.contains("fetching keys")) failure.is_refusal = false;
  retry(now, rng);
  const bool is_hopeless = failure.is_refusal && !is_valid(now);
  return {.failure = std::move(failure), .is_hopeless = is_hopeless};
}

void Session::retry(Now now, Rng& rng) {
  Duration wait = session_backoff.after(failures_++);
  if (is_valid(now) && ends_ != Instant::never())
    wait = std::clamp((ends_ - now.instant) / tries_until_end, shortest_retry, wait);
  set_due(now, rng.between(wait / 2, wait));
}

void Session::set_due(Now now, Duration after) {
  due_ = now.instant + after;
  clock_check_at_ = now.instant + clock_check_interval;
}

Instant Session::deadline() const {
  const bool waits = call_ != Call::none || waits_for_identity_ || due_ == Instant::never();
  return waits ? Instant::never() : std::min(due_, clock_check_at_);
}

}  // namespace core::vault
