// Marks the node as impaired while its state directory takes no writes. No task can start then, so the servers place
// nothing on the node. Running tasks are left alone.
//
// A write that fails or hangs only starts a probe, and the probe decides. While the node is impaired, the probe is
// repeated. An idle client does not probe.
#pragma once

#include <string>

#include "core/client/node/local_node.hpp"
#include "core/client/store.hpp"

namespace core::client {

class DiskWatch {
 public:
  DiskWatch(Calls& calls, const Store& store, LocalNode& node) : store_(store), node_(node), probe_(calls) {}

  using Hooks = parts::Hooks<parts::Timer, ClientStarted>;
  void on(Turn&, const ClientStarted&) { has_started_ = true; }
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  bool is_impaired() const { return !node_.get().impairment.empty(); }
  void set_impairment(Turn& turn, const std::string& reason);

  const Store& store_;
  LocalNode& node_;
  Calls::Owner probe_;
  bool has_started_ = false;
  std::uint64_t failures_seen_ = 0;  // Store::Progress::failed at the end of the last probe
  Instant next_probe_;               // the earliest time for it
};

}  // namespace core::client
