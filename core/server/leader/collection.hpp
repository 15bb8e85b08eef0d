// The leader's periodic garbage collection. garbage.hpp selects the objects.
#pragma once

#include "core/server/leader/duty.hpp"

namespace core::server {

class Collection : public Duty {
 public:
  explicit Collection(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects&) override { look_at_ = now.instant + leader_.config().garbage.interval; }
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return look_at_; }

 private:
  Leader& leader_;
  Instant look_at_ = Instant::never();
};

}  // namespace core::server
