// Saves a snapshot at an operator's request. Any server can save the state that it has applied.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "core/server/consensus/replica.hpp"

namespace core::server {

class Saving {
 public:
  Saving(Calls& calls, const Replica& replica) : calls_(calls), replica_(replica) {}

  using Hooks = parts::Hooks<SnapshotRequested>;
  void on(Turn& turn, const SnapshotRequested& request);

 private:
  static constexpr std::size_t max_waiting = 16;

  struct Save;

  void save_next(Turn& turn);
  void write_more(Turn& turn, const std::shared_ptr<Save>& save);
  void verify_more(Turn& turn, const std::shared_ptr<Save>& save);
  void answer(Turn& turn, const Save& save);
  void compute(Turn& turn, std::function<void()> work, std::function<void(Turn&)> then);

  Calls::Owner calls_;
  const Replica& replica_;
  std::vector<SnapshotRequested> waiting_;  // the requests that the next snapshot will answer
};

}  // namespace core::server
