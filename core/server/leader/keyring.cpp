#include "core/server/leader/keyring.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/keyring/items.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/keyring/wrapping.hpp"

namespace core::server {
namespace {

using model::RootKeyState;
using model::VariableChange;

constexpr Duration until_levels_are_known = 1s;
constexpr Duration peer_discovery_timeout = 1min;  // time for gossip to report peers before assuming an older release
constexpr Duration after_refusal = 5s;
constexpr std::size_t sealed_at_once = 64;

bool is_about_root_keys(const std::vector<state::SnapshotEntry>& rows) {
  return !rows.empty() && base::holds_alternative<state::RootKeyRecord>(rows.front().record);
}

}  // namespace

class Keyring::MakeRsa final : public world::Work {
 public:
  MakeRsa(model::RootKey key, std::string secret) : key_(std::move(key)), secret_(std::move(secret)) {}
  void run() override { key_ = keyring::with_rsa(std::move(key_), secret_); }
  model::RootKey take() { return std::move(key_); }

 private:
  model::RootKey key_;
  std::string secret_;
};

void Keyring::begin(Now now, Effects&) {
  region_begins_ = leader_.state().cluster_id().empty();
  look_at_ = began_ = now.instant;
}

void Keyring::applied(Now now, const state::Command& command, const state::Applied& result, Effects&) {
  if (!result.error.empty()) return;
  const auto* const put = base::get_if<state::PutRows>(&command);
  if (put != nullptr && is_about_root_keys(put->rows)) look_at_ = now.instant;
}

void Keyring::wake(Now now, Effects& effects) {
  if (deadline() > now.instant) return;
  wrapper_.looked(now);
  look_at_ = now.instant + leader_.config().keyring.interval;
  look(now, effects);
}

Instant Keyring::deadline() const {
  return pending_proposals_ > 0 ? Instant::never() : std::min(look_at_, wrapper_.deadline());
}

state::Ref<model::RootKey> Keyring::usable(Now now, const state::Ref<model::RootKey>& key) {
  auto out = keyring::usable_key(leader_.state(), key);
  if (out == nullptr) wrapper_.look_again(now);
  return out;
}

void Keyring::propose(Now now, state::Command command, Effects& effects) {
  ++pending_proposals_;
  const auto then = [this](Now at, const Outcome& outcome, Effects&) {
    --pending_proposals_;
    look_at_ = at.instant + (outcome.is_applied() ? Duration{} : after_refusal);
  };
  leader_.propose(now, std::move(command), {.then = then}, effects);
}

// A region with a provider cannot be rolled back anyway, so any leader creates its first key.
void Keyring::create_first(Now now, Effects& effects) {
  if (!wrapper_.has_provider()) {
    if (!region_begins_) return;
    if (!leader_.knows(level_of_root_keys)) {
      region_begins_ = now.instant < began_ + peer_discovery_timeout;
      look_at_ = now.instant + until_levels_are_known;
      return;
    }
  } else if (!leader_.knows(keyring::level_of_providers) && now.instant < began_ + peer_discovery_timeout) {
    look_at_ = now.instant + until_levels_are_known;
    return;
  }
  region_begins_ = false;
  const auto make = [&] {
    return keyring::make_root_key(leader_.config().keyring.secret.data, leader_.rng().uuid(), now.wall);
  };
  const auto store = [this](Now at, model::RootKey key, Effects& later) {
    if (keyring::active_key(leader_.state()) != nullptr) return;  // a request has created one meanwhile
    log(later, world::LogLevel::info, "nomad.keyring", "initialized keyring", {{"id", key.key_id}});
    propose(at, state::PutRows{{keyring::row_of(std::move(key))}, at.wall}, later);
  };
  wrapper_.wrap(now, make, store, effects);
}

void Keyring::look(Now now, Effects& effects) {
  const auto active = keyring::active_key(leader_.state());
  if (active == nullptr) return create_first(now, effects);
  // Concurrent rotations can leave two active keys. Keep the newer one and mark the other inactive.
  if (state::PutRows retiring = keyring::rotation(leader_.state(), *active, false, now.wall);
      retiring.rows.size() > 1) {
    retiring.rows.pop_back();
    return propose(now, std::move(retiring), effects);
  }
  if (rotate(now, effects)) return;
  if (leader_.config().keyring.rsa) add_rsa(now, effects);
  std::vector<state::Ref<model::RootKey>> others;
  leader_.state().rows<state::RootKeys>("", [&](const auto& key) {
    if (key->state != RootKeyState::active && key->state != RootKeyState::prepublished) others.push_back(key);
    return true;
  });
  for (const auto& key : others) {
    if (key->state != RootKeyState::inactive) {
      if (usable(now, key) == nullptr || usable(now, active) == nullptr) continue;
      if (seal_anew(now, *key, effects)) return;
      if (keyring::seals_variables(leader_.state(), key->key_id)) continue;  // some variables could not be decrypted
    }
    if (key->state == RootKeyState::rekeying) {
      model::RootKey done = *key;
      done.state = RootKeyState::inactive;
      log(effects, world::LogLevel::info, "nomad.keyring", "all variables were re-encrypted with the new key",
          {{"old", done.key_id}});
      return propose(now, state::PutRows{{keyring::row_of(std::move(done))}, now.wall}, effects);
    }
    if (is_needed(now, *key)) continue;
    log(effects, world::LogLevel::info, "nomad.keyring", "removing an unused root key", {{"id", key->key_id}});
    return propose(now, state::DeleteRows{{keyring::row_of(*key)}, now.wall}, effects);
  }
  rewrap(now, *active, effects);
}

void Keyring::rewrap(Now now, const model::RootKey& active, Effects& effects) {
  const auto key = wrapper_.find_outdated(now, active, effects);
  if (key == nullptr) return;
  // Older backups hold this key unprotected, so it must not become the active key.
  if (key->state == RootKeyState::prepublished && !keyring::is_wrapped_by_provider(*key)) {
    log(effects, world::LogLevel::info, "nomad.keyring",
        "removing a prepublished root key that no provider has wrapped", {{"id", key->key_id}});
    return propose(now, state::DeleteRows{{keyring::row_of(keyring::without_material(*key))}, now.wall}, effects);
  }
  const auto store = [this](Now at, model::RootKey next, Effects& later) {
    propose(at, state::PutRows{{keyring::row_of(std::move(next))}, at.wall}, later);
  };
  wrapper_.rewrap(now, *key, store, effects);
}

// Starts generating an RSA key for an active or prepublished root key that lacks one. Only one is generated at a time.
// The result is added to the root key's latest row, so concurrent changes are kept.
void Keyring::add_rsa(Now now, Effects& effects) {
  if (making_) return;
  state::Ref<model::RootKey> wanted;
  leader_.state().rows<state::RootKeys>("", [&](const auto& key) {
    const bool signs = key->state == RootKeyState::active || key->state == RootKeyState::prepublished;
    if (signs && key->wrapped_rsa.data.empty()) wanted = usable(now, key);
    return wanted == nullptr;
  });
  if (wanted == nullptr) return;
  auto work = std::make_shared<MakeRsa>(*wanted, leader_.config().keyring.secret.data);
  const world::ComputeToken token = leader_.next_computation();
  effects.world.push_back(world::Compute{token, "RSA key", work});
  making_.emplace(token, std::move(work));
}

bool Keyring::computed(Now now, world::ComputeToken token, Effects& effects) {
  if (!making_ || making_->first != token) return false;
  const model::RootKey made = making_->second->take();
  making_.reset();
  const auto there = leader_.state().row<state::RootKeys>(made.key_id);
  // Discard the RSA key if its root key was deleted, or if writing it could undo a pending proposal. The next check
  // generates another if needed.
  if (there == nullptr || pending_proposals_ > 0) return true;
  model::RootKey next = *there;
  next.wrapped_rsa = made.wrapped_rsa;
  next.public_rsa = made.public_rsa;
  propose(now, state::PutRows{{keyring::row_of(std::move(next))}, now.wall}, effects);
  return true;
}

// Prepublishes or activates the next key when that is due, and returns true if it proposed a change. A key is published
// half a rotation period before it becomes active, so that public key caches have it in time.
bool Keyring::rotate(Now now, Effects& effects) {
  const auto active = keyring::active_key(leader_.state());
  state::Ref<model::RootKey> next;
  leader_.state().rows<state::RootKeys>("", [&](const auto& key) {
    if (key->state == RootKeyState::prepublished && (next == nullptr || key->publish_time < next->publish_time))
      next = key;
    return true;
  });
  if (next != nullptr) {
    if (next->publish_time > now.wall || usable(now, next) == nullptr) return false;
    log(effects, world::LogLevel::info, "nomad.keyring", "rotating root keys", {{"id", next->key_id}});
    propose(now, keyring::rotation(leader_.state(), *next, false, now.wall), effects);
    return true;
  }
  const Duration threshold = leader_.config().keyring.rotation_threshold;
  const WallTime since = std::max(active->create_time, active->publish_time);
  if (now.wall - since < threshold / 2) return false;
  const auto make = [&] {
    model::RootKey key = keyring::make_root_key(leader_.config().keyring.secret.data, leader_.rng().uuid(), now.wall);
    key.state = RootKeyState::prepublished;
    key.publish_time = std::max(since, now.wall + -threshold) + threshold;
    return key;
  };
  const auto store = [this](Now at, model::RootKey key, Effects& later) {
    propose(at, state::PutRows{{keyring::row_of(std::move(key))}, at.wall}, later);
  };
  wrapper_.wrap(now, make, store, effects);
  return pending_proposals_ > 0;
}

// Re-encrypts a batch of the variables that use `key`. Returns false if none is left that can be re-encrypted.
bool Keyring::seal_anew(Now now, const model::RootKey& key, Effects& effects) {
  const state::State& state = leader_.state();
  std::vector<model::Variable> sealed;
  std::size_t damaged = 0;
  state.rows<state::Variables>("", [&](const auto& variable) {
    if (variable->key_id != key.key_id) return true;
    const auto items = keyring::open_items(state, *variable);
    model::Variable next;
    next.namespace_ = variable->namespace_;
    next.path = variable->path;
    next.modify_index = variable->modify_index;
    if (items && keyring::seal_items(state, *items, leader_.rng(), next))
      sealed.push_back(std::move(next));
    else
      ++damaged;
    return sealed.size() < sealed_at_once;
  });
  if (damaged > 0 && sealed.empty())
    log(effects, world::LogLevel::error, "nomad.keyring", "failed to decrypt variables, so their root key is kept",
        {{"variables", std::to_string(damaged)}, {"key", key.key_id}});
  for (model::Variable& variable : sealed)
    propose(now, state::ChangeVariable{VariableChange::reseal, std::move(variable), now.wall}, effects);
  return !sealed.empty();
}

bool Keyring::is_needed(Now now, const model::RootKey& key) const {
  const KeyringConfig& config = leader_.config().keyring;
  const bool is_wanted_gone = key.state == RootKeyState::deprecated;
  if (!is_wanted_gone && now.wall - key.create_time < config.rotation_threshold + config.gc_threshold) return true;
  return keyring::is_in_use(leader_.state(), key);
}

}  // namespace core::server
