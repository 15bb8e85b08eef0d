#include "core/keyring/items.hpp"

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "core/crypto/seal.hpp"
#include "core/describe/loose_json.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/keyring/wrapping.hpp"

namespace core::keyring {
namespace {

std::string context_of(const model::Variable& variable, const std::string& key_id) {
  return key_id + '\0' + variable.namespace_ + '\0' + variable.path;
}

}  // namespace

bool seal_items(const state::State& state, const Items& items, Rng& rng, model::Variable& variable) {
  const auto root = usable_key(state, active_key(state));
  const auto key = root != nullptr ? sealing_key(*root) : std::nullopt;
  if (!key) return false;
  boost::json::object object;
  for (const auto& [name, value] : items) object[name] = value;
  const std::string text = boost::json::serialize(object);
  const std::string context = context_of(variable, root->key_id);
  // The nonce also depends on the plaintext, so different plaintexts get different nonces even if the RNG repeats.
  const std::string chance = rng.uuid();
  const std::string nonce = crypto::hmac_sha256(*key, chance + context + text).substr(0, crypto::nonce_bytes);
  variable.data = {crypto::seal(*key, nonce, text, context)};
  variable.key_id = root->key_id;
  return true;
}

std::optional<Items> open_items(const state::State& state, const model::Variable& variable) {
  if (variable.data.data.empty()) return Items{};  // a variable that is only used as a lock has no items
  const auto root = usable_key(state, state.row<state::RootKeys>(variable.key_id));
  const auto key = root != nullptr ? sealing_key(*root) : std::nullopt;
  const auto text = key ? crypto::open(*key, variable.data.data, context_of(variable, variable.key_id)) : std::nullopt;
  if (!text) return std::nullopt;
  const boost::json::value value = describe::parse_or_null(*text);
  if (!value.is_object()) return std::nullopt;
  Items out;
  for (const auto& [name, item] : value.get_object())
    if (item.is_string()) out.emplace(name, item.get_string());
  return out;
}

}  // namespace core::keyring
