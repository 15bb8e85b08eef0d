#include "core/api/acl/client_assertion.hpp"

#include <utility>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "core/api/operator/root_key_steps.hpp"
#include "core/base/base64.hpp"
#include "core/crypto/pem.hpp"
#include "core/keyring/identities.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/keyring/wrapping.hpp"

namespace core::api {
namespace {

constexpr Duration assertion_ttl = 5min;
constexpr Duration rsa_root_key_timeout = 10s;
constexpr std::int64_t nanoseconds_per_second = 1'000'000'000;

/// An RSA key, and the header by which the provider finds its public part.
struct AssertionKey {
  crypto::SigningKey key;
  std::string header;
  std::string id;
};

std::string private_key_mistake(const model::ClientAssertionKey& key) {
  if (key.pem_key.empty() && key.pem_key_file.empty()) return "missing PemKey or PemKeyFile";
  if (!key.pem_key.empty() && !key.pem_key_file.empty()) return "require only one of PemKey or PemKeyFile";
  const int names = (key.pem_cert.empty() ? 0 : 1) + (key.pem_cert_file.empty() ? 0 : 1) + (key.key_id.empty() ? 0 : 1);
  for (const auto& [field, path] : {std::pair{"PemKeyFile", &key.pem_key_file}, {"PemCertFile", &key.pem_cert_file}})
    if (!path->empty() && (!path->starts_with('/') || path->contains('\0')))
      return fmt::format("invalid {}: must be absolute; got: {}", field, *path);
  if (names == 0) return "missing PemCert, PemCertFile, or KeyID";
  if (names > 1) return "require only one of PemCert, PemCertFile, or KeyID";
  if (!key.key_id.empty())
    return key.key_id_header == "kid" ? "" : "invalid KeyIDHeader; key header for key ID must be \"kid\"";
  if (key.key_id_header == "x5t" || key.key_id_header == "x5t#S256") return "";
  return "invalid KeyIDHeader; certificate-derived key header must be one of: \"x5t#S256\", \"x5t\"";
}

// RFC 7518, section 3.2: the secret is at least as long as the hash.
std::string client_secret_mistake(const std::string& algorithm, const std::string& secret) {
  if (secret.empty()) return "OIDCClientSecret is required for `client_secret` KeySource";
  const std::size_t shortest = crypto::sign_with_secret(algorithm, secret, "").size();
  if (shortest == 0)
    return fmt::format("unsupported algorithm \"{}\" for client secret: use HS256, HS384 or HS512", algorithm);
  if (secret.size() >= shortest) return "";
  return fmt::format("invalid secret length for algorithm: \"{}\" must be at least {} bytes long", algorithm, shortest);
}

// Reads the operator's key and certificate. The messages never contain any of a file's contents.
class OperatorKey {
 public:
  OperatorKey(const Call& call, std::uint16_t status, std::string_view prefix)
      : call_(call), status_(status), prefix_(prefix) {}

  std::expected<AssertionKey, Outcome> read(const model::ClientAssertionKey& given) const {
    const char* const key_field = given.pem_key_file.empty() ? "PemKey" : "PemKeyFile";
    auto pem = text_of(key_field, given.pem_key, given.pem_key_file);
    if (!pem) return std::unexpected(std::move(pem.error()));
    auto key = crypto::private_key_of_pem(*pem);
    if (!key || key->public_part().algorithm != "RS256")
      return refused(fmt::format("error parsing {}: expected an unencrypted RSA private key in PEM form", key_field));
    auto id = given.key_id.empty() ? thumbprint(given) : given.key_id;
    if (!id) return std::unexpected(std::move(id.error()));
    return AssertionKey{std::move(*key), given.key_id_header, std::move(*id)};
  }

 private:
  std::unexpected<Outcome> refused(const std::string& why) const {
    return std::unexpected(Outcome{failure(status_, fmt::format("{}: {}", prefix_, why))});
  }

  std::expected<std::string, Outcome> text_of(const char* field, const std::string& text,
                                              const std::string& path) const {
    if (path.empty()) return text;
    const auto file = call_.request.host_files.find(path);
    if (file == call_.request.host_files.end()) return std::unexpected(ReadHostFile{path});
    if (!file->second) return refused(fmt::format("error reading {}: {}", field, file->second.error()));
    return *file->second;
  }

  std::expected<std::string, Outcome> thumbprint(const model::ClientAssertionKey& given) const {
    const char* const field = given.pem_cert_file.empty() ? "PemCert" : "PemCertFile";
    auto pem = text_of(field, given.pem_cert, given.pem_cert_file);
    if (!pem) return pem;
    const auto certificate = crypto::certificate_of_pem(*pem);
    if (!certificate) return refused(fmt::format("failed to decode {} PEM block", field));
    const std::int64_t now = call_.now.wall.unix_ns / nanoseconds_per_second;
    if (now < certificate->not_before || now > certificate->not_after)
      return refused("certificate has expired or is not yet valid");
    return base::to_base64url(given.key_id_header == "x5t" ? certificate->sha1 : certificate->sha256);
  }

  const Call& call_;
  std::uint16_t status_;
  std::string_view prefix_;
};

// The provider finds the public part at /.well-known/jwks.json.
std::expected<AssertionKey, Outcome> root_assertion_key(Call& call) {
  if (auto first = await_active_key(call)) return std::unexpected(std::move(*first));
  const auto root = keyring::usable_key(call.state(), keyring::active_key(call.state()));
  const Instant timeout = call.first_asked + rsa_root_key_timeout;
  if (root->wrapped_rsa.data.empty() && !call.timed_out && call.now.instant < timeout)
    return std::unexpected(Wait{{everything(state::Table::root_keys)}, timeout});
  const auto der = root->wrapped_rsa.data.empty() ? std::nullopt : keyring::signing_key(*root);
  auto key = der ? crypto::SigningKey::read(*der) : std::nullopt;
  if (!key) return std::unexpected(Outcome{failure(500, "the active root key has no RSA key yet")});
  return AssertionKey{std::move(*key), "kid", root->key_id};
}

}  // namespace

void add_assertion_defaults(model::AuthMethodConfig& config) {
  if (!config.oidc_client_assertion) return;
  model::ClientAssertion& assertion = *config.oidc_client_assertion;
  if (assertion.audience.empty()) assertion.audience = {config.oidc_discovery_url};
  if (assertion.key_algorithm.empty())
    assertion.key_algorithm = assertion.key_source == "client_secret" ? "HS256" : "RS256";
  if (auto& key = assertion.private_key; key && key->key_id_header.empty()) {
    if (!key->key_id.empty()) key->key_id_header = "kid";
    if (!key->pem_cert.empty() || !key->pem_cert_file.empty()) key->key_id_header = "x5t#S256";
  }
}

std::string assertion_mistake(const model::AuthMethodConfig& config) {
  const model::ClientAssertion& assertion = *config.oidc_client_assertion;
  if (assertion.audience.empty() || assertion.audience.front().empty()) return "missing Audience";
  for (const char* const name : {"kid", "alg"})
    if (assertion.extra_headers.contains(name)) return fmt::format("\"{}\" not allowed in ExtraHeaders", name);
  const std::string& algorithm = assertion.key_algorithm;
  if (assertion.key_source == "nomad") return "";
  if (assertion.key_source == "client_secret") return client_secret_mistake(algorithm, config.oidc_client_secret);
  if (assertion.key_source != "private_key") return fmt::format("invalid KeySource \"{}\"", assertion.key_source);
  if (!assertion.private_key) return "PrivateKey is required for `private_key` KeySource";
  if (const std::string why = private_key_mistake(*assertion.private_key); !why.empty())
    return "invalid PrivateKey: " + why;
  if (algorithm == "RS256" || algorithm == "RS384" || algorithm == "RS512") return "";
  return fmt::format("unsupported algorithm \"{}\" for RSA key: use RS256, RS384 or RS512", algorithm);
}

std::optional<Outcome> check_assertion_key(const Call& call, const model::AuthMethodConfig& config) {
  const model::ClientAssertion& assertion = *config.oidc_client_assertion;
  if (assertion.key_source != "private_key") return std::nullopt;
  auto key = OperatorKey(call, 400, "invalid OIDCClientAssertion").read(*assertion.private_key);
  if (key) return std::nullopt;
  return std::move(key.error());
}

std::expected<std::string, Outcome> sign_assertion(Call& call, const model::AuthMethodConfig& config) {
  constexpr std::string_view failed = "failed to build client_assertion jwt";
  // An imported method was not validated here.
  if (const std::string why = assertion_mistake(config); !why.empty())
    return std::unexpected(Outcome{failure(500, fmt::format("{}: {}", failed, why))});
  const model::ClientAssertion& assertion = *config.oidc_client_assertion;
  const bool is_root = assertion.key_source == "nomad";
  const std::string algorithm = is_root ? "RS256" : assertion.key_algorithm;
  boost::json::object header;
  for (const auto& [name, value] : assertion.extra_headers) header[name] = value;
  header["alg"] = algorithm;
  header["typ"] = "JWT";
  std::optional<crypto::SigningKey> rsa;
  if (assertion.key_source != "client_secret") {
    auto key = is_root ? root_assertion_key(call) : OperatorKey(call, 500, failed).read(*assertion.private_key);
    if (!key) return std::unexpected(std::move(key.error()));
    header[key->header] = key->id;
    rsa = std::move(key->key);
  }
  boost::json::object claims;
  keyring::add_common_claims(claims,
                             {.subject = config.oidc_client_id,
                              .audience = assertion.audience,
                              .ttl = assertion_ttl,
                              .issuer = config.oidc_client_id,
                              .token_id = call.rng.uuid()},
                             call.now.wall);
  claims["nbf"] = call.now.wall.unix_ns / nanoseconds_per_second - 1;  // the provider's clock may be a little behind
  const std::string text =
      base::to_base64url(boost::json::serialize(header)) + '.' + base::to_base64url(boost::json::serialize(claims));
  const std::string signature =
      rsa ? rsa->sign_with_rsa(algorithm, text) : crypto::sign_with_secret(algorithm, config.oidc_client_secret, text);
  if (signature.empty())
    return std::unexpected(Outcome{failure(500, fmt::format("{}: the key cannot sign with {}", failed, algorithm))});
  return text + '.' + base::to_base64url(signature);
}

}  // namespace core::api
