// The leader's management of root keys: it creates the first key, rotates keys, re-encrypts variables, rewraps keys and
// removes unused keys.
//
// A new region gets a key immediately. A region created by an older release gets one on first use (from core/api), so
// that no new data is written until then and the upgrade can be rolled back.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <utility>

#include "core/server/leader/duty.hpp"
#include "core/server/leader/key_wrapper.hpp"

namespace core::server {

class Keyring : public Duty {
 public:
  explicit Keyring(Leader& leader) : leader_(leader), wrapper_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  /// Returns false if the computation does not belong to this duty.
  bool computed(Now now, world::ComputeToken token, Effects& effects) override;
  Instant deadline() const override;

 private:
  void look(Now now, Effects& effects);
  void create_first(Now now, Effects& effects);
  bool rotate(Now now, Effects& effects);
  void add_rsa(Now now, Effects& effects);
  void rewrap(Now now, const model::RootKey& active, Effects& effects);
  /// Returns keyring::usable_key(), and arranges another look if that is null.
  state::Ref<model::RootKey> usable(Now now, const state::Ref<model::RootKey>& key);
  bool seal_anew(Now now, const model::RootKey& key, Effects& effects);
  bool is_needed(Now now, const model::RootKey& key) const;
  void propose(Now now, state::Command command, Effects& effects);

  Leader& leader_;
  KeyWrapper wrapper_;
  Instant look_at_ = Instant::never();
  bool region_begins_ = false;
  Instant began_;
  std::size_t pending_proposals_ = 0;
  class MakeRsa;
  std::optional<std::pair<world::ComputeToken, std::shared_ptr<MakeRsa>>> making_;
};

}  // namespace core::server
