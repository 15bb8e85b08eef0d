#include "core/trust/server_hint.hpp"

#include "core/crypto/certificate.hpp"
#include "core/crypto/seal.hpp"
#include "core/trust/authority.hpp"

namespace core::trust {
namespace {

// No member's certificate has this name, so a member cannot pass its own off as a hint.
constexpr std::string_view hint_common_name = "Nomad server address";

}  // namespace

std::string server_hint(const state::State& state, const Address& rpc, std::string_view secret) {
  const model::CertificateAuthority& authority = trust_of(state)->authorities.back();
  crypto::CertificateRequest request;
  request.common_name = hint_common_name;
  request.subject = {{"OU", rpc.text()}};
  request.not_before = request.not_after = WallTime{0};
  request.secret = secret;
  request.key = crypto::generate_key(crypto::KeyKind::ecdsa, crypto::derive(secret, "", "hint", crypto::key_bytes));
  request.signer_certificate = authority.certificate;
  request.signer_key = authority.key;
  const auto certificate = crypto::issue_certificate(request);
  if (!certificate) return "";
  return credentials_of(state, {.certificate = *certificate, .generation = authority.generation}).certificate;
}

std::optional<Address> read_server_hint(const Credentials& own, const std::string& hint) {
  const auto subject = crypto::subject_of(hint);
  if (!subject || subject->common_name != hint_common_name) return std::nullopt;
  if (!crypto::chain_problem(hint, own.authorities).empty()) return std::nullopt;
  return Address::parse(subject->unit);
}

}  // namespace core::trust
