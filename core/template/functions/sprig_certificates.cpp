// Implements sprig's functions for generating private keys and certificates.
#include <algorithm>

#include <fmt/format.h>

#include "core/base/address.hpp"
#include "core/crypto/seal.hpp"
#include "core/template/base64.hpp"
#include "core/template/certificate.hpp"
#include "core/template/functions/sprig.hpp"

namespace core::templates::sprig {
namespace {

constexpr Type certificate_type{Type::Kind::record, "sprig.certificate"};
constexpr std::uint64_t key_steps = 500'000;  // cost of an RSA-2048 key; RSA-4096 takes ten times as long
constexpr std::uint64_t signature_steps = 100'000;

Value certificate_value(std::string certificate, std::string key) {
  return {certificate_type,
          Record{.fields = {{"Cert", Value(std::move(certificate))}, {"Key", Value(std::move(key))}}}};
}

Result private_key(Arguments arguments, Context& context) {
  const std::string& name = arguments[0].text();
  if (name == "dsa") return Fault("DSA keys are not supported: use rsa, ecdsa or ed25519");
  const bool is_rsa = name.empty() || name == "rsa";
  if (!is_rsa && name != "ecdsa" && name != "ed25519") return Value("Unknown type " + name);
  if (!context.spend(is_rsa ? 10 * key_steps : signature_steps)) return Context::too_much();
  const KeyKind kind = is_rsa ? KeyKind::rsa_4096 : name == "ecdsa" ? KeyKind::ecdsa : KeyKind::ed25519;
  return Value(generate_key(kind, context.draw(crypto::key_bytes, name)));
}

Result custom_certificate(Arguments arguments, Context& context) {
  if (!context.spend(signature_steps)) return Context::too_much();
  const auto certificate = decode_base64(arguments[0].text(), Alphabet::standard);
  const auto key = decode_base64(arguments[1].text(), Alphabet::standard);
  if (!certificate) return Fault("unable to decode base64 certificate");
  if (!key) return Fault("unable to decode base64 private key");
  if (!is_certificate(*certificate)) return Fault("unable to decode certificate");
  if (!is_private_key(*key)) return Fault("error parsing private key: not a PEM-encoded private key");
  return certificate_value(*certificate, *key);
}

std::expected<void, std::string> add_names(CertificateRequest& request, const Value& addresses, const Value& names,
                                           const Context& context) {
  for (const Value& one : addresses.list()) {
    const std::string written = text_of(one, context);
    const auto address = Address::parse(written.contains(':') ? '[' + written + ']' : written, 1);
    if (!address) return Fault("error parsing ip: " + written);
    request.ip_addresses.push_back(address->ip);
  }
  for (const Value& one : names.list()) {
    if (!one.is_text())
      return Fault(fmt::format("error processing alternate dns name: {} is not a string", text_of(one, context)));
    request.dns_names.push_back(one.text());
  }
  return {};
}

enum class Issued { authority, self_signed, by_authority };

// Issues a certificate. The arguments are, in order: the common name, the IP addresses and DNS names (both omitted for
// a CA), the validity in days, the signing CA (if any) and the private key (if `has_key`).
template <Issued issued, bool has_key>
Result issue(Arguments arguments, Context& context) {
  constexpr std::int64_t max_days = 73'000;  // 200 years, because nanosecond timestamps overflow in 2262
  if (!context.spend(has_key ? signature_steps : key_steps)) return Context::too_much();
  CertificateRequest request;
  request.common_name = arguments[0].text();
  request.is_authority = issued == Issued::authority;
  if (!request.is_authority)
    if (const auto added = add_names(request, arguments[1], arguments[2], context); !added) return Fault(added.error());
  const std::int64_t days = std::clamp(arguments[request.is_authority ? 1 : 3].integer(), -max_days, max_days);
  request.not_before = context.request.now.is_set() ? context.request.now : WallTime{0};
  request.not_after = request.not_before + Duration(std::chrono::days(days));
  if (issued == Issued::by_authority) {
    request.signer_certificate = arguments[4].record().find("Cert")->text();
    request.signer_key = arguments[4].record().find("Key")->text();
  }
  request.key = has_key ? arguments.back().text()
                        : generate_key(KeyKind::rsa_2048, context.draw(crypto::key_bytes, request.common_name));
  request.secret =
      context.draw(crypto::key_bytes, fmt::format("{} {}", request.not_before.unix_ns, request.common_name));
  auto certificate = issue_certificate(request);
  if (!certificate) return Fault(certificate.error());
  return certificate_value(std::move(*certificate), std::move(request.key));
}

}  // namespace

void add_certificates(Functions& out) {
  using enum Issued;
  const Type* const list = &types::list;
  const Type* const signer = &certificate_type;
  add(out, "genPrivateKey", {{text}, nullptr, private_key});
  add(out, "buildCustomCert", {{text, text}, nullptr, custom_certificate});
  add(out, "genCA", {{text, integer}, nullptr, issue<authority, false>});
  add(out, "genCAWithKey", {{text, integer, text}, nullptr, issue<authority, true>});
  add(out, "genSelfSignedCert", {{text, list, list, integer}, nullptr, issue<self_signed, false>});
  add(out, "genSelfSignedCertWithKey", {{text, list, list, integer, text}, nullptr, issue<self_signed, true>});
  add(out, "genSignedCert", {{text, list, list, integer, signer}, nullptr, issue<by_authority, false>});
  add(out, "genSignedCertWithKey", {{text, list, list, integer, signer, text}, nullptr, issue<by_authority, true>});
}

}  // namespace core::templates::sprig
