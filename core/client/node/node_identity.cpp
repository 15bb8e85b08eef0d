// The node's identity: a token that servers sign for it at its registration, and anew with heartbeats.
#include <optional>

#include "core/client/impl.hpp"
#include "core/crypto/token.hpp"

namespace core::client {
namespace {

constexpr std::int64_t second = 1'000'000'000;

std::optional<std::int64_t> claimed_number(const boost::json::object& claims, std::string_view name) {
  const boost::json::value* const found = claims.if_contains(name);
  return found != nullptr && found->is_int64() ? std::optional(found->get_int64()) : std::nullopt;
}

}  // namespace

void Client::Impl::on(Now now, const IdentityRenewalWanted&, Effects& effects) {
  log(effects, world::LogLevel::info, "the node's identity is renewed at an operator's wish");
  renewal_wanted_ = true;
  if (heartbeat_at_ != Instant::never()) heartbeat_at_ = now.instant;
}

bool Client::Impl::wants_identity(Now now) const {
  return !identity_counts_ || renewal_wanted_ || renew_identity_at_ <= now.instant;
}

void Client::Impl::restore_identity(Now now, std::string identity) {
  const auto token = crypto::parse_token(identity);
  if (!token) return;
  // Another node's is there when this one was made of a copied folder.
  const auto* const node = token->claims.if_contains("nomad_node_id");
  if (node == nullptr || *node != boost::json::value(node_.id)) return;
  const auto begins = claimed_number(token->claims, "iat");
  take_identity(now, std::move(identity), begins ? now.wall - WallTime{*begins * second} : Duration{});
}

void Client::Impl::identity_signed(Now now, const std::string& identity, Effects& effects) {
  if (identity.empty()) return;
  renewal_wanted_ = false;
  take_identity(now, identity, {});
  // If it is lost with the power, the servers sign another.
  if (store_.keeps()) store_.put_identity(identity_, effects.world);
}

void Client::Impl::take_identity(Now now, std::string identity, Duration age) {
  identity_ = std::move(identity);
  identity_counts_ = !identity_.empty();
  renew_identity_at_ = Instant::never();
  const auto token = crypto::parse_token(identity_);
  const auto ends = token ? claimed_number(token->claims, "exp") : std::nullopt;
  const auto begins = token ? claimed_number(token->claims, "iat") : std::nullopt;
  // Not by the moments themselves: the servers' clock may differ from this machine's.
  if (ends && begins) renew_identity_at_ = now.instant + (Duration{(*ends - *begins) * second} * 2 / 3 - age);
}

// A server of an older release takes it for a wrong secret.
bool Client::Impl::is_identity_refused(const std::string& error) {
  const bool is_said = error.find(wire::rpc::invalid_identity_text) != std::string::npos;
  const bool is_meant = identity_counts_ && error.find(wire::rpc::other_secret_text) != std::string::npos;
  if (is_said || is_meant) identity_counts_ = false;
  return is_said || is_meant;
}

}  // namespace core::client
