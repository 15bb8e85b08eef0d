#include "core/keyring/signer.hpp"

#include "core/crypto/seal.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/keyring/wrapping.hpp"

namespace core::keyring {
namespace {

constexpr std::size_t max_opened_keys = 16;  // the cache grows only on key rotation

}  // namespace

const crypto::SigningKey* Signer::open(const model::RootKey& root, const describe::Bytes& wrapped) {
  if (wrapped.data.empty() || root.wrapping_key.data.empty()) return nullptr;
  auto found = opened_.find(wrapped.data);
  if (found == opened_.end() || found->second.wrapping_key != root.wrapping_key.data) {
    if (opened_.size() >= max_opened_keys) opened_.clear();
    const auto der = crypto::unwrap_key(root.wrapping_key.data, wrapped.data);
    Opened opened{root.wrapping_key.data, der ? crypto::SigningKey::read(*der) : std::nullopt};
    found = opened_.insert_or_assign(wrapped.data, std::move(opened)).first;
  }
  const std::optional<crypto::SigningKey>& key = found->second.key;
  return key ? &*key : nullptr;
}

std::string Signer::sign(const state::State& state, const boost::json::object& claims) {
  const auto root = usable_key(state, active_key(state));
  const crypto::SigningKey* const key = root != nullptr ? open(*root, wrapped_signing_key(*root)) : nullptr;
  if (key == nullptr) return "";
  std::string token = crypto::sign_token(*key, root->key_id, claims);
  if (known_ != nullptr && !token.empty()) known_->add_valid(key->public_part(), token);
  return token;
}

bool Signer::has_signed(const model::RootKey& root, std::string_view text, const crypto::Token& token) {
  const auto verifies = [&](const crypto::PublicKey& key) {
    if (known_ != nullptr && known_->is_valid(key, text)) return true;
    if (!crypto::is_signed_by(token, key)) return false;
    if (known_ != nullptr) known_->add_valid(key, text);
    return true;
  };
  const auto is_by = [&](const char* algorithm, const describe::Bytes& stored, const describe::Bytes& wrapped) {
    if (!stored.data.empty()) return verifies({algorithm, stored.data});
    const crypto::SigningKey* const key = open(root, wrapped);
    return key != nullptr && verifies(key->public_part());
  };
  return is_by("RS256", root.public_rsa, root.wrapped_rsa) || is_by("EdDSA", root.public_signer, root.wrapped_signer);
}

}  // namespace core::keyring
