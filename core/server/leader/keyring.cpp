#include "core/server/leader/keyring.hpp"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "core/keyring/items.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/keyring/wrapping.hpp"
#include "core/server/leader/key_wrapping.hpp"

namespace core::server {
namespace {

using model::RootKeyState;
using KeyRef = state::Ref<model::RootKey>;

constexpr std::string_view keyring_key = "keys";
constexpr Duration until_levels_are_known = 1s;
constexpr Duration until_keys_are_unwrapped = 5s;
constexpr Duration peer_discovery_timeout = 1min;  // time for gossip to report peers before assuming an older release
constexpr std::size_t sealed_at_once = 64;

class MakeRsa final : public world::Work {
 public:
  MakeRsa(model::RootKey key, std::string secret) : key_(std::move(key)), secret_(std::move(secret)) {}
  void run() override { key_ = keyring::with_rsa(std::move(key_), secret_); }
  model::RootKey take() { return std::move(key_); }

 private:
  model::RootKey key_;
  std::string secret_;
};

struct KeyringNotes {
  std::optional<Instant> first_decision;
  std::shared_ptr<MakeRsa> rsa;

  std::string told_mismatch;  // the ID of an active key about whose provider the log has warned
};

Decision key_change(state::Command command, std::string message, const model::RootKey& key, const char* field = "id") {
  return {.commands = {std::move(command)},
          .notes = {{world::LogLevel::info, "nomad.keyring", std::move(message), {{field, key.key_id}}}}};
}

Decision key_stored(Now now, model::RootKey key) {
  return {.commands = {state::PutRows{{keyring::row_of(std::move(key))}, now.wall}}};
}

/// One decision about the root keys of a region that has an active one.
class KeySteps {
 public:
  KeySteps(Now now, Leader& leader, const KeyWrapping& wrapping, KeyRef active, KeyringNotes& notes)
      : now_(now),
        leader_(leader),
        state_(leader.state()),
        config_(leader.config().keyring),
        wrapping_(wrapping),
        notes_(notes),
        active_(std::move(active)),
        rest_{.again = now.instant + config_.interval} {
    state_.rows<state::RootKeys>("", [&](const KeyRef& key) {
      keys_.push_back(key);
      if (key->state == RootKeyState::prepublished && (next_ == nullptr || key->publish_time < next_->publish_time))
        next_ = key;
      return true;
    });
  }

  // The steps that call a provider come last, so that its failure holds up no other.
  Decision first() {
    for (const auto step : {&KeySteps::keep_one_active, &KeySteps::activate_next, &KeySteps::add_rsa,
                            &KeySteps::retire_old, &KeySteps::prepublish, &KeySteps::rewrap})
      if (std::optional<Decision> found = (this->*step)()) return std::move(*found);
    return std::move(rest_);
  }

 private:
  using Step = std::optional<Decision>;

  /// Returns null, and arranges another decision, if a provider has not decrypted the key yet.
  KeyRef usable(const KeyRef& key) {
    KeyRef out = keyring::usable_key(state_, key);
    if (out == nullptr) rest_.again = std::min(rest_.again, now_.instant + until_keys_are_unwrapped);
    return out;
  }

  // Concurrent rotations can leave two active keys. The newer one stays.
  Step keep_one_active() {
    state::PutRows retiring = keyring::rotation(state_, *active_, false, now_.wall);
    retiring.rows.pop_back();
    return retiring.rows.empty() ? Step() : Decision{.commands = {std::move(retiring)}};
  }

  Step activate_next() {
    if (next_ == nullptr || next_->publish_time > now_.wall || usable(next_) == nullptr) return {};
    return key_change(keyring::rotation(state_, *next_, false, now_.wall), "rotating root keys", *next_);
  }

  // The result is added to the root key's latest row, so concurrent changes are kept.
  Step add_rsa() {
    if (notes_.rsa != nullptr) {
      const model::RootKey made = std::exchange(notes_.rsa, nullptr)->take();
      if (const auto there = state_.row<state::RootKeys>(made.key_id)) {
        model::RootKey next = *there;
        next.wrapped_rsa = made.wrapped_rsa;
        next.public_rsa = made.public_rsa;
        return key_stored(now_, std::move(next));
      }
    }
    for (const KeyRef& key : keys_) {
      const auto wanted = config_.rsa && signs(*key) && key->wrapped_rsa.data.empty() ? usable(key) : nullptr;
      if (wanted == nullptr) continue;
      notes_.rsa = std::make_shared<MakeRsa>(*wanted, config_.secret.data);
      return Decision{.computation = world::Compute{.label = "RSA key", .work = notes_.rsa}};
    }
    return {};
  }

  Step retire_old() {
    for (const KeyRef& key : keys_) {
      if (signs(*key)) continue;
      if (key->state != RootKeyState::inactive) {
        if (usable(key) == nullptr || usable(active_) == nullptr) continue;
        if (Step resealed = reseal(*key)) return resealed;
        if (keyring::seals_variables(state_, key->key_id)) continue;  // some variables could not be decrypted
      }
      if (key->state == RootKeyState::rekeying) {
        model::RootKey done = *key;
        done.state = RootKeyState::inactive;
        return key_change(state::PutRows{{keyring::row_of(std::move(done))}, now_.wall},
                          "all variables were re-encrypted with the new key", *key, "old");
      }
      const bool is_old = now_.wall - key->create_time >= config_.rotation_threshold + config_.gc_threshold;
      if ((is_old || key->state == RootKeyState::deprecated) && !keyring::is_in_use(state_, *key))
        return key_change(state::DeleteRows{{keyring::row_of(*key)}, now_.wall}, "removing an unused root key", *key);
    }
    return {};
  }

  // Re-encrypts a batch of the variables that use `key`, if any is left that can be re-encrypted.
  Step reseal(const model::RootKey& key) {
    Decision out;
    std::size_t damaged = 0;
    state_.rows<state::Variables>("", [&](const auto& variable) {
      if (variable->key_id != key.key_id) return true;
      const auto items = keyring::open_items(state_, *variable);
      model::Variable next;
      next.namespace_ = variable->namespace_;
      next.path = variable->path;
      next.modify_index = variable->modify_index;
      if (items && keyring::seal_items(state_, *items, leader_.rng(), next))
        out.commands.emplace_back(state::ChangeVariable{model::VariableChange::reseal, std::move(next), now_.wall});
      else
        ++damaged;
      return out.commands.size() < sealed_at_once;
    });
    if (out.acts()) return out;
    if (damaged > 0)
      rest_.notes.push_back({world::LogLevel::error,
                             "nomad.keyring",
                             "failed to decrypt variables, so their root key is kept",
                             {{"variables", std::to_string(damaged)}, {"key", key.key_id}}});
    return {};
  }

  // A key is published half a rotation period before it becomes active, so that public key caches have it in time.
  Step prepublish() {
    const Duration threshold = config_.rotation_threshold;
    const WallTime since = std::max(active_->create_time, active_->publish_time);
    if (next_ != nullptr || now_.wall - since < threshold / 2) return {};
    model::RootKey key = keyring::make_root_key(config_.secret.data, leader_.rng().uuid(), now_.wall);
    key.state = RootKeyState::prepublished;
    key.publish_time = std::max(since, now_.wall + -threshold) + threshold;
    return wrapping_.wrap(now_, std::move(key), key_stored);
  }

  Step rewrap() {
    const auto provider = wrapping_.provider();
    if (!provider) return {};
    if (provider_id_of(*active_) != (*provider != nullptr ? (*provider)->id : "")) {
      if (std::exchange(notes_.told_mismatch, active_->key_id) != active_->key_id)
        rest_.notes.push_back(provider_mismatch(*active_));
      return {};
    }
    for (const KeyRef& stored : keys_) {
      const KeyRef key = is_wrapping_outdated(*stored, *active_) ? usable(stored) : nullptr;
      if (key == nullptr) continue;
      if (key->state != RootKeyState::prepublished || keyring::is_wrapped_by_provider(*key))
        return wrapping_.rewrap(now_, *key, key_stored);
      // Older backups hold this key unprotected, so it must not become the active key.
      return key_change(state::DeleteRows{{keyring::row_of(keyring::without_material(*key))}, now_.wall},
                        "removing a prepublished root key that no provider has wrapped", *key);
    }
    return {};
  }

  static bool signs(const model::RootKey& key) {
    return key.state == RootKeyState::active || key.state == RootKeyState::prepublished;
  }

  Now now_;
  Leader& leader_;
  const state::State& state_;
  const KeyringConfig& config_;
  const KeyWrapping& wrapping_;
  KeyringNotes& notes_;
  KeyRef active_;
  Decision rest_;  // if no step has anything to do
  std::vector<KeyRef> keys_;
  KeyRef next_;  // the first prepublished key
};

Decision first_key(Now now, Leader& leader, const KeyWrapping& wrapping) {
  model::RootKey made = keyring::make_root_key(leader.config().keyring.secret.data, leader.rng().uuid(), now.wall);
  return wrapping.wrap(now, std::move(made), [&leader](Now at, const model::RootKey& key) -> Decision {
    if (keyring::active_key(leader.state()) != nullptr) return {};  // a request has created one meanwhile
    return key_change(state::PutRows{{keyring::row_of(key)}, at.wall}, "initialized keyring", key);
  });
}

}  // namespace

void Keyring::begin(Now now, Effects& effects) {
  is_new_region_ = state().cluster_id().empty();
  Reconciler::begin(now, effects);
}

void Keyring::all_keys(VisitKey visit) { visit(keyring_key); }

// Keys age and fall out of use without a write to them, which the configured interval notices.
void Keyring::keys_of(const state::Touched& row, VisitKey visit) {
  if (row.table == state::Table::root_keys) visit(keyring_key);
}

Decision Keyring::decide(Now now, const std::string& key, Memory& memory) {
  auto& notes = memory.as<KeyringNotes>();
  if (!notes.first_decision) notes.first_decision = now.instant;
  Decision out{.again = now.instant + leader().config().keyring.interval};
  const KeyWrapping wrapping(leader(), failure_of(key).error);
  // A region with a provider cannot be rolled back anyway, so any leader creates its first key.
  const bool has_provider = wrapping.provider().value_or(nullptr) != nullptr;
  if (auto active = keyring::active_key(state())) {
    out = KeySteps(now, leader(), wrapping, std::move(active), notes).first();
  } else if (has_provider || is_new_region_) {
    const bool is_known = leader().knows(has_provider ? keyring::level_of_providers : level_of_root_keys);
    if (!is_known && now.instant < *notes.first_decision + peer_discovery_timeout)
      out.again = now.instant + until_levels_are_known;
    else if (is_known || has_provider)
      out = first_key(now, leader(), wrapping);
    else
      is_new_region_ = false;
  }
  return out;
}

}  // namespace core::server
