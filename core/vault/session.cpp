#include "core/vault/session.hpp"

#include <algorithm>
#include <utility>

namespace core::vault {
namespace {

namespace json = boost::json;

constexpr Duration first_retry = 5s;
constexpr Duration longest_retry = 60s;
constexpr Duration shortest_retry = 1s;
constexpr Duration between_looks = 60s;  // at both clocks
constexpr Duration most_drift = 10s;     // of them in that time
constexpr std::int64_t tries_until_end = 4;
constexpr std::int64_t near_the_maximum = 3;  // a renewal gave less than that part of the first lease

// Whether one of them has gone much further since than the other: either was set, or the machine slept.
bool clocks_differ(Now before, Now now) {
  if (!before.wall.is_set() || !now.wall.is_set()) return false;
  const Duration drift = (now.wall - before.wall) - (now.instant - before.instant);
  return drift > most_drift || drift < -most_drift;
}

}  // namespace

void Session::take_up(std::string token) {
  token_ = std::move(token);
  is_known_ = false;
  ends_ = Instant::never();
  due_ = {};
}

void Session::need(Now now) {
  if (!is_valid(now) && call_ == Call::none) set_due(now, {});
}

std::optional<world::CallHttp> Session::take_due(Now now, const Config& config) {
  if (call_ != Call::none) return std::nullopt;
  const bool was_suspended = clocks_differ(seen_, now);
  seen_ = now;
  look_at_ = now.instant + between_looks;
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
    // What it was given at first is what a renewal is measured by.
    lease_ = std::max(left, seconds_of(number_in(data, "creation_ttl")));
    return {};
  }
  const json::object& auth = object_in(body, "auth");
  if (text_in(auth, "client_token").empty()) return failed(now, call, {.text = "the answer holds no token"}, rng);
  if (call == Call::login) return logged_in(now, auth, rng);
  const Duration lease = seconds_of(number_in(auth, "lease_duration"));
  if (lease == Duration{}) return ends_now(now);
  const Duration first = lease_;
  take_lease(lease, truth_in(auth, "renewable"), rng);
  lease_ = first;
  // Its longest life is near: the next token is asked for while this one is valid.
  is_refused_ = lease < first / near_the_maximum;
  return {};
}

// Less than a second is left of it. Of a token without an end Vault says 0, too, but that is never renewed.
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
  // Vault says 0 of a token without an end.
  ends_ = lease > Duration{} ? asked_at_.instant + lease : Instant::never();
  if (lease <= Duration{} || wish_.may_expire) {
    due_ = look_at_ = Instant::never();
    return;
  }
  // At half of it, as Nomad, and a little earlier, so that the tokens of many tasks are not renewed at once.
  set_due(asked_at_, lease / 2 - rng.between(Duration{}, lease / 20));
}

Session::News Session::failed(Now now, Call call, Failure failure, Rng& rng) {
  if (call != Call::login && failure.is_refusal) {
    // Revoked, at the end of its longest life, or not allowed to renew itself: the next request is a login.
    is_refused_ = true;
    if (call == Call::look_up) ends_ = {};
    set_due(now, {});
    return {.failure = std::move(failure)};
  }
  // Vault asks the cluster for the keys that its tokens are signed by, and the cluster may be away for a while.
  if (failure.text.contains("fetching keys")) failure.is_refusal = false;
  retry(now, rng);
  const bool is_hopeless = failure.is_refusal && !is_valid(now);
  return {.failure = std::move(failure), .is_hopeless = is_hopeless};
}

void Session::retry(Now now, Rng& rng) {
  Duration wait = std::min(longest_retry, first_retry * (std::int64_t{1} << std::min(failures_, 6U)));
  ++failures_;
  if (is_valid(now) && ends_ != Instant::never())
    wait = std::clamp((ends_ - now.instant) / tries_until_end, shortest_retry, wait);
  set_due(now, rng.between(wait / 2, wait));
}

void Session::set_due(Now now, Duration after) {
  due_ = now.instant + after;
  look_at_ = now.instant + between_looks;
}

Instant Session::deadline() const {
  const bool waits = call_ != Call::none || waits_for_identity_ || due_ == Instant::never();
  return waits ? Instant::never() : std::min(due_, look_at_);
}

}  // namespace core::vault
