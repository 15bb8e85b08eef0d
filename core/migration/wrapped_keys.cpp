#include "core/migration/wrapped_keys.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/crypto/seal.hpp"
#include "core/crypto/signature.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/keyring/transit.hpp"
#include "core/keyring/wrapping.hpp"
#include "core/migration/msgpack_tree.hpp"

namespace core::migration {
namespace {

namespace json = boost::json;

// This provider stores the wrapping key next to the wrapped key.
constexpr std::string_view plain_provider = keyring::aead_provider;
constexpr const char* corrupt_key = "the key material is corrupt";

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

// Stores Nomad's two secrets in our format. `rsa` may be empty. The wrapping key is derived from `origin`, so that no
// key is used with two ciphers.
std::expected<void, std::string> take_secrets(model::RootKey& key, std::string_view origin, const std::string& secret,
                                              const std::string& rsa) {
  if (secret.size() != crypto::key_bytes || (!rsa.empty() && !crypto::public_key(rsa)))
    return std::unexpected(corrupt_key);
  const std::string wrapping_key = crypto::derive(origin, key.key_id, "imported wrapping key", crypto::key_bytes);
  key = keyring::wrapped_in_state(std::move(key));
  key.wrapping_key = {wrapping_key};
  key.wrapped_key = {crypto::wrap_key(wrapping_key, secret)};
  key.wrapped_signer = {crypto::wrap_key(wrapping_key, crypto::ed25519_key(secret))};
  key.wrapped_rsa = {rsa.empty() ? "" : crypto::wrap_key(wrapping_key, rsa)};
  return {};
}

std::string_view ciphertext_of(const json::value& wrapped, std::string_view blob) {
  return string_of(member_of(wrapped, blob), "Ciphertext");
}

bool is_plain(const json::value& wrapped) {
  const std::string_view provider = string_of(wrapped, "Provider");
  return provider.empty() || provider == plain_provider;
}

std::expected<void, std::string> unwrap_plain(model::RootKey& key, const json::value& wrapped) {
  const std::string_view outer = string_of(wrapped, "KeyEncryptionKey");
  if (outer.size() != crypto::key_bytes) return std::unexpected("its wrapping key is missing");
  const auto secret = crypto::open(outer, ciphertext_of(wrapped, "WrappedDataEncryptionKey"), "");
  const std::string_view sealed_rsa = ciphertext_of(wrapped, "WrappedRSAKey");
  const auto rsa = crypto::open(outer, sealed_rsa, "");
  if (!secret || (!sealed_rsa.empty() && !rsa)) return std::unexpected(corrupt_key);
  return take_secrets(key, outer, *secret, rsa.value_or(""));
}

}  // namespace

std::expected<void, std::string> unwrap_into(model::RootKey& key, const json::value& wrapped) {
  if (!wrapped.is_array() || wrapped.get_array().empty())
    return std::unexpected("the key material is missing: the archive is redacted, or the key is older than Nomad 1.9");
  for (const json::value& one : wrapped.get_array())
    if (is_plain(one)) return unwrap_plain(key, one);
  const json::value& last = wrapped.get_array().back();
  if (string_of(last, "Provider") == keyring::transit_provider)
    return std::unexpected(fmt::format("only its keyring provider \"{}\" can unwrap it: pass -keyring-config",
                                       string_of(last, "ProviderID").substr(0, 64)));
  return std::unexpected(
      fmt::format("only its keyring provider \"{}\" can unwrap it", string_of(last, "Provider").substr(0, 64)));
}

const keyring::Provider* provider_of(const json::value& wrapped, const KeyService& service) {
  if (!wrapped.is_array() || std::ranges::any_of(wrapped.get_array(), is_plain)) return nullptr;
  for (const json::value& one : wrapped.get_array())
    if (const auto* const found = keyring::find_provider(service.providers, string_of(one, "ProviderID")))
      if (found->kind == keyring::transit_provider) return found;
  return nullptr;
}

std::expected<std::string, std::string> rewrap_into(model::RootKey& key, const json::value& wrapped,
                                                    const keyring::Provider& provider, const KeyService& service) {
  const json::value& own = *std::ranges::find(wrapped.get_array(), provider.id,
                                              [](const json::value& one) { return string_of(one, "ProviderID"); });
  auto secret = service.decrypt(provider, ciphertext_of(own, "WrappedDataEncryptionKey"));
  if (!secret) return secret;
  const std::string_view sealed_rsa = ciphertext_of(own, "WrappedRSAKey");
  auto rsa = sealed_rsa.empty() ? std::string() : service.decrypt(provider, sealed_rsa);
  if (!rsa) return rsa;
  if (auto taken = take_secrets(key, *secret, *secret, *rsa); !taken) return std::unexpected(std::move(taken.error()));
  std::string wrapping_key = key.wrapping_key.data;
  auto ciphertext = service.encrypt(provider, wrapping_key);
  if (!ciphertext) return ciphertext;
  key = keyring::wrapped_by(std::move(key), provider, std::move(*ciphertext));
  return wrapping_key;
}

std::expected<json::value, std::string> rewrapped_for_nomad(const model::RootKey& key,
                                                            const keyring::Provider& provider,
                                                            const KeyService& service) {
  json::object out{{"Provider", provider.kind}, {"ProviderID", provider.id}};
  for (const auto& [name, wrapped] :
       {std::pair{"WrappedDataEncryptionKey", &key.wrapped_key}, std::pair{"WrappedRSAKey", &key.wrapped_rsa}}) {
    json::object& blob = out[name].emplace_object();
    if (wrapped->data.empty()) continue;
    const auto secret = crypto::unwrap_key(key.wrapping_key.data, wrapped->data);
    const auto ciphertext = secret ? service.encrypt(provider, *secret) : std::unexpected(corrupt_key);
    if (!ciphertext) return std::unexpected(ciphertext.error());
    blob["Ciphertext"] = *ciphertext;
    blob["KeyInfo"].emplace_object()["KeyId"] = fmt::format("v{}", keyring::transit_key_version(*ciphertext));
  }
  json::array all;
  all.emplace_back(std::move(out));
  return all;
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
