#include "core/server/leader/key_wrapper.hpp"

#include <algorithm>
#include <utility>

#include "core/keyring/transit.hpp"
#include "core/keyring/wrapping.hpp"

namespace core::server {
namespace {

constexpr Duration wrapping_pause = 5s;

// Returns the ID of the provider that wraps the key, or "" if the wrapping key is in the state.
std::string_view wrapper_of(const model::RootKey& key) {
  return keyring::is_wrapped_by_provider(key) ? std::string_view(key.provider_id) : "";
}

}  // namespace

bool KeyWrapper::has_provider() const {
  return keyring::provider_for_new_keys(leader_.config().keyring.providers, leader_.state()).value_or(nullptr) !=
         nullptr;
}

void KeyWrapper::wrap(Now now, const std::function<model::RootKey()>& make, const Then& then, Effects& effects) {
  if (!is_ready(now)) return;
  const auto provider = keyring::provider_for_new_keys(leader_.config().keyring.providers, leader_.state());
  if (!provider) return fail(now, provider.error(), effects);
  if (*provider == nullptr) return then(now, make(), effects);
  // The leader's proposals lose the fields that older servers do not know, and the key would be lost with them.
  if (!leader_.knows(keyring::level_of_providers))
    return fail(now, "not all servers of the region support keyring providers", effects);
  const model::RootKey key = make();
  const auto encrypted = [key, then, by = *provider](Now at, std::string ciphertext, Effects& later) {
    then(at, keyring::wrapped_by(key, *by, std::move(ciphertext)), later);
  };
  encrypt(now, **provider, key.wrapping_key.data, {}, encrypted, effects);
}

state::Ref<model::RootKey> KeyWrapper::find_outdated(Now now, const model::RootKey& active, Effects& effects) {
  const auto provider = keyring::provider_for_new_keys(leader_.config().keyring.providers, leader_.state());
  if (!provider) return nullptr;
  const std::string wanted = *provider != nullptr ? (*provider)->id : "";
  if (wrapper_of(active) != wanted) {
    if (std::exchange(mismatch_told_, active.key_id) != active.key_id)
      log(effects, world::LogLevel::warn, "nomad.keyring",
          "the active root key is not wrapped by the active keyring provider: once all servers have the same keyring "
          "blocks, run \"nomad operator root keyring rotate -now -full\"",
          {{"key_id", active.key_id}});
    return nullptr;
  }
  const std::uint64_t version = keyring::transit_key_version(active.encrypted_wrapping_key);
  state::Ref<model::RootKey> out;
  leader_.state().rows<state::RootKeys>("", [&](const auto& key) {
    const bool is_current =
        wrapper_of(*key) == wanted && keyring::transit_key_version(key->encrypted_wrapping_key) >= version;
    if (is_current || key->wrapped_key.data.empty()) return true;  // a redacted key has nothing to wrap
    out = keyring::usable_key(leader_.state(), key);
    if (out == nullptr) look_again(now);
    return out == nullptr;
  });
  return out;
}

void KeyWrapper::rewrap(Now now, const model::RootKey& key, const Then& then, Effects& effects) {
  if (!is_ready(now)) return;
  const keyring::Provider* const provider =
      keyring::provider_for_new_keys(leader_.config().keyring.providers, leader_.state()).value_or(nullptr);
  // The row is read again, because it may have changed or gone while the provider was asked.
  const auto finish = [this, provider, then, id = key.key_id](Now at, std::string ciphertext, Effects& later) {
    const auto stored = keyring::usable_key(leader_.state(), leader_.state().row<state::RootKeys>(id));
    if (stored == nullptr) return;
    model::RootKey next = provider != nullptr ? keyring::wrapped_by(*stored, *provider, std::move(ciphertext))
                                              : keyring::wrapped_in_state(*stored);
    ++next.rewraps;
    log(later, world::LogLevel::info, "nomad.keyring", "rewrapping a root key",
        {{"key_id", id}, {"provider", provider != nullptr ? provider->id : next.provider}});
    then(at, std::move(next), later);
  };
  if (provider == nullptr) return finish(now, "", effects);
  encrypt(now, *provider, key.wrapping_key.data, {}, finish, effects);
}

void KeyWrapper::encrypt(Now now, const keyring::Provider& provider, std::string plaintext,
                         std::vector<world::HttpAnswered> answers, Encrypted then, Effects& effects) {
  keyring::EncryptionStep step = keyring::verified_encryption(provider, plaintext, answers);
  is_calling_ = step.call.has_value();
  if (step.call) {
    const auto answered = [this, &provider, plaintext = std::move(plaintext), answers = std::move(answers),
                           then = std::move(then)](Now at, const world::HttpAnswered& answer, Effects& later) {
      std::vector<world::HttpAnswered> all = answers;
      all.push_back(answer);
      encrypt(at, provider, plaintext, std::move(all), then, later);
    };
    return leader_.call_http(*step.call, answered, effects);
  }
  if (!step.ciphertext) return fail(now, step.ciphertext.error(), effects);
  last_error_.clear();
  look_at_ = now.instant;
  then(now, std::move(*step.ciphertext), effects);
}

void KeyWrapper::fail(Now now, const std::string& error, Effects& effects) {
  look_at_ = pause_ends_ = now.instant + wrapping_pause;
  if (std::exchange(last_error_, error) != error)
    log(effects, world::LogLevel::error, "nomad.keyring", "failed to wrap a root key, and will retry",
        {{"error", error}});
}

void KeyWrapper::look_again(Now now) { look_at_ = std::min(look_at_, now.instant + wrapping_pause); }

void KeyWrapper::looked(Now now) { look_at_ = pause_ends_ > now.instant ? pause_ends_ : Instant::never(); }

}  // namespace core::server
