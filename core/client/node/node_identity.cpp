#include "core/client/node/node_identity.hpp"

#include <optional>

#include "core/crypto/token.hpp"

namespace core::client {
namespace {

constexpr std::int64_t second = 1'000'000'000;

std::optional<std::int64_t> claimed_number(const boost::json::object& claims, std::string_view name) {
  const boost::json::value* const found = claims.if_contains(name);
  return found != nullptr && found->is_int64() ? std::optional(found->get_int64()) : std::nullopt;
}

}  // namespace

void NodeIdentity::on(Turn& turn, const IdentityRenewalWanted&) {
  turn.log(world::LogLevel::info, "renewing node identity on operator request");
  renewal_requested_ = true;
}

void NodeIdentity::on(Turn& turn, const ClientStarted& started) {
  const auto parsed = crypto::parse_token(started.stored->identity);
  if (!parsed) return;
  // Ignore an identity that was issued to another node, as happens when a data directory is copied.
  const auto* const node = parsed->claims.if_contains("nomad_node_id");
  if (node == nullptr || *node != boost::json::value(node_.get().id)) return;
  const auto begins = claimed_number(parsed->claims, "iat");
  take(turn.now, started.stored->identity, begins ? turn.now.wall - WallTime{*begins * second} : Duration{});
}

void NodeIdentity::signed_by_server(Turn& turn, const std::string& token) {
  if (token.empty()) return;
  renewal_requested_ = false;
  take(turn.now, token, {});
  // A failed write is harmless, because the servers can sign a new identity.
  if (store_.keeps()) store_.write(turn, calls_, store_.put_identity(token_), [](Turn&, const std::string&) {});
}

void NodeIdentity::take(Now now, std::string token, Duration age) {
  token_ = std::move(token);
  is_accepted_ = !token_.empty();
  renew_at_ = Instant::never();
  const auto parsed = crypto::parse_token(token_);
  const auto ends = parsed ? claimed_number(parsed->claims, "exp") : std::nullopt;
  const auto begins = parsed ? claimed_number(parsed->claims, "iat") : std::nullopt;
  // Use the token's lifetime instead of its absolute times, because the servers' clock may differ from ours.
  if (ends && begins) renew_at_ = now.instant + (Duration{(*ends - *begins) * second} * 2 / 3 - age);
}

// Servers that do not support node identities reject the token with `wrong_secret`.
bool NodeIdentity::note_refusal(wire::rpc::FailureCode code) {
  using enum wire::rpc::FailureCode;
  const bool is_refused = code == invalid_identity || (is_accepted_ && code == wrong_secret);
  if (is_refused) is_accepted_ = false;
  return is_refused;
}

}  // namespace core::client
