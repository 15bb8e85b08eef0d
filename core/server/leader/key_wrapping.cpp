#include "core/server/leader/key_wrapping.hpp"

#include "core/keyring/transit.hpp"
#include "core/keyring/wrapping.hpp"

namespace core::server {

std::string_view provider_id_of(const model::RootKey& key) {
  return keyring::is_wrapped_by_provider(key) ? std::string_view(key.provider_id) : "";
}

bool is_wrapping_outdated(const model::RootKey& key, const model::RootKey& active) {
  if (key.wrapped_key.data.empty()) return false;  // a redacted key has nothing to wrap
  return provider_id_of(key) != provider_id_of(active) ||
         keyring::transit_key_version(key.encrypted_wrapping_key) <
             keyring::transit_key_version(active.encrypted_wrapping_key);
}

world::Logged provider_mismatch(const model::RootKey& active) {
  return {world::LogLevel::warn,
          "nomad.keyring",
          "the active root key is not wrapped by the active keyring provider: once all servers have the same keyring "
          "blocks, run \"nomad operator root keyring rotate -now -full\"",
          {{"key_id", active.key_id}}};
}

std::expected<const keyring::Provider*, std::string> KeyWrapping::provider() const {
  return keyring::provider_for_new_keys(leader_->config().keyring.providers, leader_->state());
}

Decision KeyWrapping::wrap(Now now, model::RootKey key, const Store& store) const {
  const auto by = provider();
  if (!by) return failed(by.error());
  if (*by == nullptr) return store(now, std::move(key));
  // The leader's proposals lose the fields that older servers do not know, and the key would be lost with them.
  if (!leader_->knows(keyring::level_of_providers))
    return failed("not all servers of the region support keyring providers");
  return encrypt(now, **by, key.wrapping_key.data, {}, [key, by, store](Now at, std::string ciphertext) {
    return store(at, keyring::wrapped_by(key, **by, std::move(ciphertext)));
  });
}

Decision KeyWrapping::rewrap(Now now, const model::RootKey& key, const Store& store) const {
  const keyring::Provider* const by = provider().value_or(nullptr);
  // The row is read again, because it may have changed or gone while the provider was asked.
  const auto finish = [leader = leader_, by, store, id = key.key_id](Now at, std::string ciphertext) -> Decision {
    const auto stored = keyring::usable_key(leader->state(), leader->state().row<state::RootKeys>(id));
    if (stored == nullptr) return {};
    model::RootKey next =
        by != nullptr ? keyring::wrapped_by(*stored, *by, std::move(ciphertext)) : keyring::wrapped_in_state(*stored);
    ++next.rewraps;
    const std::string name = by != nullptr ? by->id : next.provider;
    Decision out = store(at, std::move(next));
    out.notes.push_back(
        {world::LogLevel::info, "nomad.keyring", "rewrapping a root key", {{"key_id", id}, {"provider", name}}});
    return out;
  };
  return by == nullptr ? finish(now, "") : encrypt(now, *by, key.wrapping_key.data, {}, finish);
}

Decision KeyWrapping::encrypt(Now now, const keyring::Provider& by, const std::string& plaintext,
                              const std::vector<world::HttpAnswered>& answers, const Encrypted& then) const {
  keyring::EncryptionStep step = keyring::verified_encryption(by, plaintext, answers);
  if (!step.call) return step.ciphertext ? then(now, std::move(*step.ciphertext)) : failed(step.ciphertext.error());
  const auto answered = [*this, &by, plaintext, answers, then](Now at, const world::HttpAnswered& answer) {
    std::vector<world::HttpAnswered> all = answers;
    all.push_back(answer);
    return encrypt(at, by, plaintext, all, then);
  };
  return {
      .call = [leader = leader_, answered, call = *step.call](Now, const Decision::Resume& resume, Effects& effects) {
        const auto resumed = [answered, resume](Now at, const world::HttpAnswered& answer, Effects& later) {
          resume(at, answered(at, answer), later);
        };
        leader->call_http(call, resumed, effects);
      }};
}

Decision KeyWrapping::failed(const std::string& error) const {
  if (error == last_error_) return {.error = error};
  return {
      .error = error,
      .notes = {
          {world::LogLevel::error, "nomad.keyring", "failed to wrap a root key, and will retry", {{"error", error}}}}};
}

}  // namespace core::server
