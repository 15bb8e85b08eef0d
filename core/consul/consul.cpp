#include "core/consul/consul.hpp"

#include <algorithm>

#include "core/consul/self.hpp"

namespace core::consul {
namespace {

constexpr Duration round_period = 15s;   // interval between full syncs, which repair state that Consul lost
constexpr Duration idle_period = 5min;   // sync interval when there are no services to register
constexpr Duration watched_period = 1s;  // poll interval while the check results are watched
constexpr Duration first_retry = 1s;     // initial retry delay; grows with each failure
constexpr Duration longest_retry = 15s;  // maximum retry delay if Consul is needed or explicitly configured
constexpr Duration longest_quiet_retry = 60s;

}  // namespace

void Consul::want(Now now, const std::string& owner, std::vector<Registration> services) {
  if (registry_.want(owner, std::move(services)) && is_there_ && !registry_.under_way()) ask_at_ = now.instant;
}

void Consul::watch_results(Now now, bool watched) {
  if (watched && is_there_) ask_at_ = std::min(ask_at_, now.instant + watched_period);
  watched_ = watched;
}

void Consul::wake(Now now, world::Effects& effects) {
  questions_.put_due(now, connection_, effects);
  if (ask_at_ > now.instant || self_call_ || registry_.under_way()) return;
  ask_at_ = Instant::never();
  if (is_there_ && round_at_ > now.instant && !registry_.needs_round())
    registry_.begin_to_look(connection_, effects);
  else if (is_there_)
    begin_round(now, effects);
  else
    self_call_ = connection_.get("/v1/agent/self", effects);
}

void Consul::begin_round(Now now, world::Effects& effects) {
  round_at_ = now.instant + (registry_.wants_any() ? round_period : idle_period);
  registry_.begin(connection_, effects);
}

void Consul::plan_round(Now now) {
  ask_at_ = watched_ ? std::min(round_at_, now.instant + watched_period) : round_at_;
  if (registry_.needs_round()) ask_at_ = now.instant;
}

Consul::News Consul::handle(Now now, const world::HttpAnswered& answer, world::Effects& effects) {
  News news;
  if (self_call_ == answer.token) {
    self_call_.reset();
    found(now, answer, news, effects);
    return news;
  }
  if (auto heard = questions_.answered(now, answer, rng_)) {
    news.heard = std::move(*heard);
    return news;
  }
  switch (registry_.answered(answer, connection_, effects)) {
    case Registry::Answer::not_ours:
    case Registry::Answer::going_on:
      break;
    case Registry::Answer::done:
      news.results = true;
      plan_round(now);
      break;
    case Registry::Answer::failed:
      lost(now, registry_.error(), effects);
      break;
  }
  return news;
}

void Consul::found(Now now, const world::HttpAnswered& answer, News& news, world::Effects& effects) {
  if (const std::string why = failure_of(answer); !why.empty()) return lost(now, why, effects);
  auto attributes = attributes_of(answer.body, speaks_tls(connection_.config()));
  if (attributes.empty()) return lost(now, "the server at this address is not a Consul agent", effects);
  is_there_ = true;
  failures_ = 0;
  ask_at_ = round_at_ = now.instant;
  if (std::exchange(told_lost_, false) || attributes_.empty())
    effects.push_back(
        world::Logged{connection_.asker() == Asker::agent ? world::LogLevel::info : world::LogLevel::debug,
                      "consul",
                      "Consul is available",
                      {{"version", attributes["consul.version"]}}});
  if (attributes_ == attributes) return;
  attributes_ = std::move(attributes);
  news.attributes = attributes_;
}

void Consul::lost(Now now, const std::string& why, world::Effects& effects) {
  is_there_ = false;
  ++failures_;
  // Only workload services indicate that Consul is needed. Every agent tries to register its own services, whether or
  // not Consul is installed.
  const bool offers = connection_.asker() == Asker::client && registry_.wants_any();
  const bool matters = connection_.config().expected || offers || !attributes_.empty();
  const Duration longest = matters ? longest_retry : longest_quiet_retry;
  const Duration wait = std::min<Duration>(first_retry * failures_ * failures_, longest);
  ask_at_ = now.instant + rng_.between(wait, wait + wait / 4);
  if (told_lost_) return;
  told_lost_ = matters;
  effects.push_back(world::Logged{matters ? world::LogLevel::warn : world::LogLevel::debug,
                                  "consul",
                                  "Consul is unavailable",
                                  {{"address", connection_.config().url}, {"error", why}}});
}

Instant Consul::deadline() const {
  const Instant asks = self_call_ || registry_.under_way() ? Instant::never() : ask_at_;
  return std::min(asks, questions_.deadline());
}

}  // namespace core::consul
