#include "core/trust/authority.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "core/base/address.hpp"
#include "core/base/base64.hpp"
#include "core/base/text.hpp"
#include "core/crypto/certificate.hpp"
#include "core/crypto/seal.hpp"
#include "core/describe/text.hpp"
#include "core/trust/generation.hpp"

namespace core::trust {
namespace {

constexpr WallTime start_of_year(int year) {
  return WallTime{0} + std::chrono::sys_days(std::chrono::year(year) / 1 / 1).time_since_epoch();
}

constexpr std::chrono::days authority_lifetime{20 * 365};
constexpr std::size_t max_authorities = 10;  // and so the length of a chain; GnuTLS accepts 16

// Certificates are valid from long ago, so that no wrong clock finds one "not yet valid".
crypto::CertificateRequest request_until(WallTime end, std::string_view secret) {
  crypto::CertificateRequest out;
  out.not_before = start_of_year(2000);
  out.not_after = end;
  out.secret = secret;
  out.is_for_agents = true;
  return out;
}

}  // namespace

std::string role_name(bool is_server, const std::string& region) {
  return fmt::format("{}.{}.nomad", is_server ? "server" : "client", region);
}

std::string key_id_of(std::string_view public_key) { return base::hex_of_bytes(crypto::sha256(public_key)); }

std::string server_name_problem(const std::string& name) {
  constexpr std::size_t max_name_length = 253;
  if (const auto address = Address::parse(name, 0)) return address->port == 0 ? "" : "it must not have a port";
  const std::string host = base::lower_case(name.starts_with("*.") ? name.substr(2) : name);
  const auto is_label = [](std::string_view label) {
    return !label.empty() && label.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos;
  };
  const bool is_name = name.size() <= max_name_length && host.find_first_not_of("0123456789.") != std::string::npos &&
                       std::ranges::all_of(base::split(host, ".", base::EmptyParts::keep), is_label);
  return is_name ? "" : "it is neither a DNS name nor an IP address";
}

std::string clock_problem(WallTime now) {
  if (start_of_year(2026) <= now && now < start_of_year(2100)) return "";
  return fmt::format("this machine's clock shows {}; set it correctly first", describe::wall_time_text(now));
}

void add_authority(model::ClusterTrust& trust, std::string_view secret, WallTime now) {
  model::CertificateAuthority none;
  model::CertificateAuthority& last = trust.authorities.empty() ? none : trust.authorities.back();
  model::CertificateAuthority next{
      .generation = last.generation + 1,
      .key = crypto::generate_key(crypto::KeyKind::ecdsa, crypto::derive(secret, "", "ca key", crypto::key_bytes)),
      .create_time = std::max(now, last.create_time)};
  auto request = request_until(next.create_time, secret);
  request.extra_days = authority_lifetime;
  request.common_name = "Nomad Cluster CA " + crypto::serial_number(secret);
  request.is_authority = true;
  request.key = next.key;
  next.certificate = crypto::issue_certificate(request).value_or("");
  check(!next.certificate.empty(), "a new key can sign");
  request.signer_certificate = last.certificate;
  request.signer_key = std::exchange(last.key, "");
  if (!request.signer_key.empty()) next.cross_certificate = crypto::issue_certificate(request).value_or("");
  trust.authorities.push_back(std::move(next));
  if (trust.authorities.size() > max_authorities) trust.authorities.erase(trust.authorities.begin());
  trust.readmits = false;
}

void retire_old_authorities(model::ClusterTrust& trust) {
  const std::uint64_t newest = trust.authorities.back().generation;
  for (model::CertificateAuthority& authority : trust.authorities) authority.retired = authority.generation < newest;
  std::erase_if(trust.revoked, [&](const model::RevokedKey& key) { return key.generation < newest; });
}

std::expected<void, std::string> certify(const model::ClusterTrust& trust, model::ClusterMember& member,
                                         std::string_view secret, WallTime now) {
  const model::CertificateAuthority& authority = trust.authorities.back();
  // A leader whose clock is behind never shortens a certificate.
  auto request = request_until(std::max(now + trust.certificate_ttl, member.expiration_time), secret);
  request.common_name = role_name(member.server, trust.region);
  request.subject = {{"O", generation_text(trust.generation)}, {"OU", member.name}};
  request.dns_names = {request.common_name, "localhost"};
  // Nobody checks the address that a client claims, so only a server's is certified.
  for (const std::string& text : {std::string("127.0.0.1"), member.server ? member.http_address : ""})
    if (const auto address = Address::parse(text, 0)) request.ip_addresses.push_back(address->ip);
  if (member.server)
    for (const std::string& name : trust.server_names) {
      const auto address = Address::parse(name, 0);
      address ? request.ip_addresses.push_back(address->ip) : request.dns_names.push_back(name);
    }
  request.public_key = base::from_base64(member.public_key).value_or("");
  request.signer_certificate = authority.certificate;
  request.signer_key = authority.key;
  auto certificate = crypto::issue_certificate(request);
  if (!certificate) return std::unexpected(certificate.error());
  member.certificate = std::move(*certificate);
  member.generation = authority.generation;
  member.expiration_time = request.not_after;
  // After a third to a half of its life, so that renewals spread out.
  const int jitter = static_cast<unsigned char>(crypto::sha256(member.certificate).front());
  member.renew_time = member.expiration_time + -(trust.certificate_ttl / 2 + trust.certificate_ttl / 6 / 256 * jitter);
  return {};
}

state::Ref<model::ClusterMember> server_named(const state::State& state, std::string_view name) {
  if (const auto trust = trust_of(state))
    for (const std::string& key_id : trust->servers)
      if (auto server = state.row<state::ClusterMembers>(key_id); server != nullptr && server->name == name)
        return server;
  return nullptr;
}

bool is_excluded(const state::State& state, std::string_view gossip_name) {
  const auto trust = trust_of(state);
  if (trust == nullptr) return false;
  const auto server = server_named(state, machine_name(gossip_name, trust->region));
  return server == nullptr || server->leaving;
}

model::AclToken give_token(model::ClusterMember& server, const std::string& accessor_id, const std::string& secret_id,
                           WallTime now) {
  model::AclToken token;
  token.accessor_id = server.accessor_id = accessor_id;
  token.secret_id = secret_id;
  token.name = "root on " + server.name;
  token.type = model::management_token;
  token.create_time = now;
  return token;
}

}  // namespace core::trust
