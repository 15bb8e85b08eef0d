// The leader's periodic garbage collection. garbage.hpp selects the objects.
#pragma once

#include "core/server/duty.hpp"

namespace core::server {

class Collection {
 public:
  explicit Collection(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects&) { look_at_ = now.instant + leader_.config().garbage.interval; }
  void wake(Now now, Effects& effects);
  Instant deadline() const { return look_at_; }

 private:
  Leader& leader_;
  Instant look_at_ = Instant::never();
};

}  // namespace core::server
