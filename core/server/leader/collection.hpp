// The leader's periodic garbage collection. garbage.hpp selects the objects, off the event loop unless the state is
// small.
#pragma once

#include <memory>

#include "core/server/leader/duty.hpp"

namespace core::server {

class Collection : public Duty {
 public:
  explicit Collection(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects&) override { look_at_ = now.instant + leader_.config().garbage.interval; }
  void wake(Now now, Effects& effects) override;
  bool computed(Now now, world::ComputeToken token, Effects& effects) override;
  Instant deadline() const override { return search_ != nullptr ? Instant::never() : look_at_; }

 private:
  class Search;
  void remove(Now now, state::DeleteEvals garbage, Effects& effects);

  Leader& leader_;
  Instant look_at_ = Instant::never();
  std::shared_ptr<Search> search_;  // set while it runs
  world::ComputeToken token_{};     // of `search_`
};

}  // namespace core::server
