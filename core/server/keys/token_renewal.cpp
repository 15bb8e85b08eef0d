#include "core/server/keys/token_renewal.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/object.hpp>

#include "core/keyring/transit.hpp"
#include "core/keyring/wrapping.hpp"
#include "core/vault/request.hpp"

namespace core::server {
namespace {

constexpr Duration renewal_retry = 5s;
constexpr Duration refused_renewal_retry = 1min;  // an operator may still correct the token's policy
constexpr Duration shortest_renewal_interval = 1s;
constexpr std::uint16_t not_renewable = 400;  // Vault's answer for a root token, for example

}  // namespace

TokenRenewal::TokenRenewal(const Config& config, Calls& calls) : calls_(calls) {
  for (const keyring::Provider& provider : config.keyring.providers)
    if (provider.kind == keyring::transit_provider && provider.renews_token && !provider.token.empty())
      renewals_.push_back({&provider});
}

void TokenRenewal::wake(Turn& turn) {
  for (Renewal& renewal : renewals_) {
    if (renewal.due > turn.now.instant) continue;
    renewal.due = Instant::never();
    world::CallHttp call = keyring::renewal_call(*renewal.provider);
    call.token = {open_call<world::HttpAnswered>(
        calls_, [&renewal](Turn& later, const world::HttpAnswered& answer) { answered(later, renewal, answer); })};
    turn.out.emplace_back(std::move(call));
  }
}

Instant TokenRenewal::deadline() const {
  Instant out = Instant::never();
  for (const Renewal& renewal : renewals_) out = std::min(out, renewal.due);
  return out;
}

void TokenRenewal::answered(Turn& turn, Renewal& renewal, const world::HttpAnswered& answer) {
  const auto tell = [&](world::LogLevel level, const char* message, const std::string& why) {
    if (std::exchange(renewal.told, why) != why)
      turn.log(level, "nomad.keyring", message, {{"provider", renewal.provider->id}, {"error", why}});
  };
  if (const auto failure = vault::failure_of(answer)) {
    if (failure->status == not_renewable)
      return tell(world::LogLevel::info, "the Vault token is not renewable", failure->text);
    renewal.due = turn.now.instant + (failure->is_refusal ? refused_renewal_retry : renewal_retry);
    return tell(world::LogLevel::warn, "failed to renew the Vault token", failure->text);
  }
  const boost::json::object body = vault::object_of(answer);
  const Duration lease = vault::seconds_of(vault::number_in(vault::object_in(body, "auth"), "lease_duration"));
  if (lease < renewal.lease / 2)
    tell(world::LogLevel::warn, "the Vault token will expire", "it is reaching its maximum TTL: use a periodic token");
  else
    renewal.told.clear();
  renewal.lease = std::max(renewal.lease, lease);
  // A lease of zero belongs to a token that never expires, or that has less than a second left.
  if (lease > Duration{}) renewal.due = turn.now.instant + std::max(shortest_renewal_interval, lease / 2);
}

}  // namespace core::server
