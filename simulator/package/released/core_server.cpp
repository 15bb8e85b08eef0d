// Functions of core_server that only programs of earlier releases call.
#include <algorithm>
#include <utility>

#include "core/keyring/wrapping.hpp"
#include "core/server/leader/scheduling/blocked_evals.hpp"
#include "simulator/package/released/key_wrapper.hpp"

namespace core::server {
namespace {

constexpr Duration wrapping_pause = 5s;

}  // namespace

void BlockedEvals::flush() {
  by_job_.clear();
  changed_at_.clear();
}

bool KeyWrapper::has_provider() const { return KeyWrapping(leader_, "").provider().value_or(nullptr) != nullptr; }

void KeyWrapper::wrap(Now now, const std::function<model::RootKey()>& make, const Then& then, Effects& effects) {
  const auto begin = [&](const auto& store) { return KeyWrapping(leader_, last_error_).wrap(now, make(), store); };
  attempt(now, begin, then, effects);
}

void KeyWrapper::rewrap(Now now, const model::RootKey& key, const Then& then, Effects& effects) {
  const auto begin = [&](const auto& store) { return KeyWrapping(leader_, last_error_).rewrap(now, key, store); };
  attempt(now, begin, then, effects);
}

state::Ref<model::RootKey> KeyWrapper::find_outdated(Now now, const model::RootKey& active, Effects& effects) {
  const auto provider = KeyWrapping(leader_, "").provider();
  if (!provider) return nullptr;
  if (provider_id_of(active) != (*provider != nullptr ? (*provider)->id : "")) {
    if (std::exchange(mismatch_told_, active.key_id) != active.key_id)
      effects.world.emplace_back(provider_mismatch(active));
    return nullptr;
  }
  state::Ref<model::RootKey> out;
  leader_.state().rows<state::RootKeys>("", [&](const auto& key) {
    if (!is_wrapping_outdated(*key, active)) return true;
    out = keyring::usable_key(leader_.state(), key);
    if (out == nullptr) look_again(now);
    return out == nullptr;
  });
  return out;
}

// `then` needs the effects, so it runs as a call.
void KeyWrapper::attempt(Now now, base::FunctionRef<Decision(const KeyWrapping::Store&)> begin, const Then& then,
                         Effects& effects) {
  if (!is_ready(now)) return;
  const auto store = [then](Now, const model::RootKey& key) {
    return Decision{.call = [then, key](Now at, const Decision::Resume& resume, Effects& later) {
      resume(at, {}, later);
      then(at, key, later);
    }};
  };
  carry_out(now, begin(store), effects);
}

void KeyWrapper::carry_out(Now now, Decision decision, Effects& effects) {
  for (world::Logged& note : decision.notes) effects.world.emplace_back(std::move(note));
  is_calling_ = static_cast<bool>(decision.call);
  if (is_calling_)
    return decision.call(
        now, [this](Now at, Decision next, Effects& later) { carry_out(at, std::move(next), later); }, effects);
  last_error_ = decision.error;
  look_at_ = pause_ends_ = now.instant + (last_error_.empty() ? Duration{} : wrapping_pause);
}

void KeyWrapper::look_again(Now now) { look_at_ = std::min(look_at_, now.instant + wrapping_pause); }

void KeyWrapper::looked(Now now) { look_at_ = pause_ends_ > now.instant ? pause_ends_ : Instant::never(); }

}  // namespace core::server
