// The leader's periodic garbage collection. garbage.hpp selects the objects, off the event loop unless the state is
// small.
#pragma once

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// It has one key, which is decided at the configured interval and not after writes.
class Collection : public Reconciler {
 public:
  explicit Collection(Leader& leader) : Reconciler(leader, {.gathering = {}}) {}

 private:
  void all_keys(VisitKey visit) override { visit("garbage"); }
  void keys_of(const state::Touched& /*row*/, VisitKey /*visit*/) override {}
  Decision decide(Now now, const std::string& key, Memory& memory) override;
};

}  // namespace core::server
