#include "core/server/keys/unwrapping.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "core/base/backoff.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/keyring/transit.hpp"
#include "core/keyring/wrapping.hpp"
#include "core/state/watch.hpp"

namespace core::server {
namespace {

constexpr std::size_t max_open_decryptions = 16;
constexpr base::Backoff unwrap_backoff{500ms, 8s};

bool unwraps(model::RootKey key, std::string wrapping_key) {
  key.wrapping_key = {std::move(wrapping_key)};
  return keyring::sealing_key(key).has_value();
}

}  // namespace

void KeyUnwrapping::on(Turn& turn, const Consensus::Applied&) {
  if (replica_->state().table_index(state::Table::root_keys) != seen_index_) follow_state(turn);
}

void KeyUnwrapping::follow_state(Turn& turn) {
  const state::State& state = replica_->state();
  seen_index_ = state.table_index(state::Table::root_keys);
  const bool had_keys = !keys_.empty();
  const auto is_gone = [&](const auto& entry) {
    const auto key = state.row<state::RootKeys>(entry.first);
    return key == nullptr || !keyring::is_wrapped_by_provider(*key);
  };
  std::erase_if(waiting_, is_gone);
  std::erase_if(keys_, is_gone);
  state.rows<state::RootKeys>("", [&](const auto& key) {
    if (keyring::is_wrapped_by_provider(*key) && keys_[key->key_id].wrapping_key.empty()) begin(turn, *key);
    return true;
  });
  if (had_keys || !keys_.empty()) publish(turn);
}

void KeyUnwrapping::begin(Turn& turn, const model::RootKey& key) {
  const auto found = waiting_.find(key.key_id);
  if (found != waiting_.end() && found->second.ciphertext == key.encrypted_wrapping_key) return;
  waiting_.erase(key.key_id);
  // The server that has made a key can derive it again, and so uses it without delay.
  std::string own = keyring::make_root_key(config_.keyring.secret.data, key.key_id, {}).wrapping_key.data;
  if (unwraps(key, own))
    keys_[key.key_id] = {std::move(own), ""};
  else if (const auto* const provider = keyring::find_provider(config_.keyring.providers, key.provider_id))
    waiting_[key.key_id] = {provider, key.encrypted_wrapping_key, turn.now.instant};
  else
    note_error(turn, key.key_id, fmt::format("keyring provider \"{}\" is not configured", key.provider_id));
}

void KeyUnwrapping::wake(Turn& turn) {
  while (deadline() <= turn.now.instant) {
    auto& [key_id, attempts] = *std::ranges::min_element(waiting_, {}, [](const auto& one) { return one.second.due; });
    attempts.due = Instant::never();
    ++open_calls_;
    world::CallHttp call = keyring::decrypt_call(*attempts.provider, attempts.ciphertext);
    call.token = {open_call<world::HttpAnswered>(
        calls_, [this, id = key_id, ciphertext = attempts.ciphertext](Turn& later, const world::HttpAnswered& answer) {
          answered(later, id, ciphertext, answer);
        })};
    turn.out.emplace_back(std::move(call));
  }
}

Instant KeyUnwrapping::deadline() const {
  Instant out = Instant::never();
  if (open_calls_ < max_open_decryptions)
    for (const auto& [key_id, attempts] : waiting_) out = std::min(out, attempts.due);
  return out;
}

void KeyUnwrapping::answered(Turn& turn, const std::string& key_id, const std::string& ciphertext,
                             const world::HttpAnswered& answer) {
  --open_calls_;
  const auto found = waiting_.find(key_id);
  const auto key = replica_->state().row<state::RootKeys>(key_id);
  if (found == waiting_.end() || found->second.ciphertext != ciphertext || key == nullptr) return;
  Attempts& attempts = found->second;
  auto wrapping_key = keyring::plaintext_in(*attempts.provider, answer);
  if (wrapping_key && unwraps(*key, *wrapping_key)) {
    turn.log(attempts.failures > 0 ? world::LogLevel::info : world::LogLevel::debug, "nomad.keyring",
             "unwrapped root key", {{"key_id", key_id}, {"provider", attempts.provider->id}});
    keys_[key_id] = {std::move(*wrapping_key), ""};
    waiting_.erase(found);
    return publish(turn);
  }
  attempts.due = turn.now.instant + unwrap_backoff.after(attempts.failures++);
  if (note_error(turn, key_id, wrapping_key ? "the stored key is corrupt" : wrapping_key.error())) publish(turn);
}

bool KeyUnwrapping::note_error(Turn& turn, const std::string& key_id, std::string error) {
  std::string& known = keys_[key_id].error;
  if (known == error) return false;
  known = std::move(error);
  turn.log(world::LogLevel::error, "nomad.keyring", "root key cannot be decrypted",
           {{"key_id", key_id}, {"error", known}});
  return true;
}

// Requests that wait for a key watch the table of root keys.
void KeyUnwrapping::publish(Turn& turn) {
  replica_->attach(keys_.empty() ? nullptr : std::make_shared<const model::UnwrappedKeys>(keys_));
  turn.effects.touched.push_back(state::watch::all(state::Table::root_keys));
}

}  // namespace core::server
