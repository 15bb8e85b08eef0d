#include "core/migration/wrapped_keys.hpp"

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/crypto/seal.hpp"
#include "core/crypto/signature.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/migration/msgpack_tree.hpp"

namespace core::migration {
namespace {

namespace json = boost::json;

// This provider stores the wrapping key next to the wrapped key.
constexpr std::string_view plain_provider = "aead";

// The nonce is derived from the plaintext, so it is deterministic and unique per plaintext.
std::string sealed_by(std::string_view key, const std::string& text, std::string_view context) {
  return crypto::seal(key, crypto::hmac_sha256(key, "export " + text).substr(0, crypto::nonce_bytes), text, context);
}

json::value blob_of(std::string_view key, const std::string& secret, const std::string& key_id) {
  json::object out;
  out["Ciphertext"] = sealed_by(key, secret, "");
  out["KeyInfo"].emplace_object()["KeyId"] = key_id;
  return out;
}

std::expected<void, std::string> unwrap_plain(model::RootKey& key, const json::value& wrapped) {
  const std::string_view outer = string_of(wrapped, "KeyEncryptionKey");
  if (outer.size() != crypto::key_bytes) return std::unexpected("its wrapping key is missing");
  const auto secret = crypto::open(outer, string_of(member_of(wrapped, "WrappedDataEncryptionKey"), "Ciphertext"), "");
  const std::string_view sealed_rsa = string_of(member_of(wrapped, "WrappedRSAKey"), "Ciphertext");
  const auto rsa = crypto::open(outer, sealed_rsa, "");
  if (!secret || secret->size() != crypto::key_bytes || (!sealed_rsa.empty() && !(rsa && crypto::public_key(*rsa))))
    return std::unexpected("the key material is corrupt");
  // Derive a new key, so that no key is used with two ciphers.
  const std::string wrapping_key = crypto::derive(outer, key.key_id, "imported wrapping key", crypto::key_bytes);
  key.provider = plain_provider;
  key.wrapping_key = {wrapping_key};
  key.wrapped_key = {crypto::wrap_key(wrapping_key, *secret)};
  key.wrapped_signer = {crypto::wrap_key(wrapping_key, crypto::ed25519_key(*secret))};
  key.wrapped_rsa = {rsa ? crypto::wrap_key(wrapping_key, *rsa) : ""};
  return {};
}

}  // namespace

std::expected<void, std::string> unwrap_into(model::RootKey& key, const json::value& wrapped) {
  if (!wrapped.is_array() || wrapped.get_array().empty())
    return std::unexpected("the key material is missing: the archive is redacted, or the key is older than Nomad 1.9");
  std::string_view provider;
  for (const json::value& one : wrapped.get_array()) {
    provider = string_of(one, "Provider");
    if (provider.empty() || provider == plain_provider) return unwrap_plain(key, one);
  }
  return std::unexpected(fmt::format("only its keyring provider \"{}\" can unwrap it", provider.substr(0, 64)));
}

std::optional<json::value> wrapped_for_nomad(const model::RootKey& key) {
  const auto secret = keyring::sealing_key(key);
  if (!secret) return std::nullopt;
  const std::string outer =
      crypto::derive(key.wrapping_key.data, key.key_id, "exported wrapping key", crypto::key_bytes);
  json::object out{{"Provider", plain_provider}, {"ProviderID", plain_provider}, {"KeyEncryptionKey", outer}};
  out["WrappedDataEncryptionKey"] = blob_of(outer, *secret, key.key_id);
  const auto rsa = key.wrapped_rsa.data.empty() ? std::nullopt : keyring::signing_key(key);
  out["WrappedRSAKey"] = rsa ? blob_of(outer, *rsa, key.key_id) : json::value(json::object());
  json::array all;
  all.emplace_back(std::move(out));
  return all;
}

std::optional<keyring::Items> open_as_nomad(const model::RootKey& key, const Bytes& sealed) {
  const auto secret = keyring::sealing_key(key);
  const auto text = secret ? crypto::open(*secret, sealed.data, key.key_id) : std::nullopt;
  if (!text) return std::nullopt;
  boost::system::error_code error;
  const json::value parsed = json::parse(*text, error);
  if (error || !(parsed.is_object() || parsed.is_null())) return std::nullopt;
  keyring::Items out;
  if (const json::object* const members = parsed.if_object())
    for (const auto& member : *members) out.emplace(member.key(), string_of(parsed, member.key()));
  return out;
}

std::optional<Bytes> seal_as_nomad(const model::RootKey& key, const keyring::Items& items) {
  const auto secret = keyring::sealing_key(key);
  if (!secret) return std::nullopt;
  json::object members;
  for (const auto& [name, value] : items) members[name] = value;
  return Bytes{sealed_by(*secret, json::serialize(members), key.key_id)};
}

}  // namespace core::migration
