// The leader's management of root keys: it creates the first key, rotates keys, re-encrypts variables, rewraps keys and
// removes unused keys.
//
// A new region gets a key immediately. A region created by an older release gets one on first use (from core/api), so
// that no new data is written until then and the upgrade can be rolled back.
#pragma once

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// It has one key, so that no write of a root key undoes another.
class Keyring : public Reconciler {
 public:
  explicit Keyring(Leader& leader) : Reconciler(leader, {.gathering = {}, .retry = {5s, 5s}}) {}

  void begin(Now now, Effects& effects) override;

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;

  bool is_new_region_ = false;  // it had no cluster ID when this leader began
};

}  // namespace core::server
