#include "core/api/operator/root_key_steps.hpp"

#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/api/variables/variable_shape.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/keyring/transit.hpp"
#include "core/keyring/wrapping.hpp"

namespace core::api {
namespace {

constexpr Duration unwrapping_timeout = 2s;
// The provider's responses are kept in Request::fetched, as "root key ID STEP".
constexpr std::string_view wrapping_step = "root key ";

// Returns the ID of the key that this request is having wrapped, or a new ID.
std::string id_of_new_key(Call& call) {
  const auto found = call.request.fetched.lower_bound(std::string(wrapping_step));
  if (found == call.request.fetched.end() || !found->first.starts_with(wrapping_step)) return call.rng.uuid();
  return found->first.substr(wrapping_step.size(), found->first.rfind(' ') - wrapping_step.size());
}

}  // namespace

std::expected<model::RootKey, Outcome> new_root_key(Call& call) {
  const auto refused = [](const std::string& why) {
    return std::unexpected(Outcome{failure(500, "failed to create a root key: " + why)});
  };
  const std::vector<keyring::Provider> providers = call.view.key_providers();
  const auto provider = keyring::provider_for_new_keys(providers, call.state());
  if (!provider) return refused(provider.error());
  model::RootKey key = call.view.make_root_key(id_of_new_key(call), call.now.wall);
  if (*provider == nullptr) return key;
  std::vector<world::HttpAnswered> answers;
  const auto next_step = [&] { return fmt::format("{}{} {}", wrapping_step, key.key_id, answers.size()); };
  while (call.request.fetched.contains(next_step())) answers.push_back(call.request.fetched.at(next_step()));
  keyring::EncryptionStep step = keyring::verified_encryption(**provider, key.wrapping_key.data, answers);
  if (step.call) return std::unexpected(FetchDocument{std::move(*step.call), next_step()});
  if (!step.ciphertext) return refused(step.ciphertext.error());
  return keyring::wrapped_by(std::move(key), **provider, std::move(*step.ciphertext));
}

Outcome first_root_key(Call& call) {
  auto key = new_root_key(call);
  if (!key) return std::move(key.error());
  return Write{.command = state::PutRows{{keyring::row_of(std::move(*key))}, call.now.wall},
               .answer = [](std::uint64_t, const state::Applied&,
                            const state::State&) { return failure(500, "keyring has not been initialized yet"); },
               .then_again = true};
}

std::optional<Outcome> await_root_key(const Call& call, const std::string& key_id) {
  const auto key = call.state().row<state::RootKeys>(key_id);
  if (key == nullptr || keyring::usable_key(call.state(), key) != nullptr) return std::nullopt;
  if (!call.timed_out && keyring::unwrapping_error(call.state(), *key).empty())
    return Wait{{everything(state::Table::root_keys)}, call.now.instant + unwrapping_timeout};
  return failure(500, unavailable_key_text(call.state(), *key));
}

std::optional<Outcome> await_active_key(Call& call) {
  const auto active = keyring::active_key(call.state());
  if (active == nullptr) return first_root_key(call);
  return await_root_key(call, active->key_id);
}

std::string unavailable_key_text(const state::State& state, const model::RootKey& key) {
  std::string why = keyring::unwrapping_error(state, key);
  if (why.empty()) why = fmt::format("keyring provider \"{}\" has not answered yet", key.provider_id);
  return fmt::format("root key {} is not available on this server: {}", key.key_id, why);
}

}  // namespace core::api
