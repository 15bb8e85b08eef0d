// Starts the client: reads the state directory, fingerprints the host and persists the node IDs. Emits HostKnown, then
// ClientStarted.
//
// Invariants: the IDs are persisted before they are sent to a server. An unreadable state directory aborts startup
// (Effects::broken).
#pragma once

#include <memory>
#include <variant>

#include "core/client/network/cni_host.hpp"
#include "core/client/node/local_node.hpp"
#include "core/client/store.hpp"

namespace core::client {

class Startup {
 public:
  Startup(const Config& config, Calls& calls, const Store& store, LocalNode& node, const CniHost& cni)
      : config_(config), store_(store), node_(node), cni_(cni), calls_(calls) {}

  /// Call once, before the first event.
  void begin(Turn& turn);
  /// Lets a part prepare the host before startup continues. Call hold() on HostKnown and release() when done. Until
  /// then ClientStarted is not emitted, so no allocation is restored and the node does not register.
  void hold() { ++holds_; }
  void release();
  bool is_done() const { return base::holds_alternative<Done>(state_); }
  using Hooks = parts::Hooks<parts::Timer>;
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Reading {  // waits for the stored state and the fingerprint
    std::shared_ptr<const StoredState> stored;
    std::shared_ptr<const world::HostFingerprinted> host;
  };
  struct StoringIds {
    ClientStarted then;
    Instant retry_at = Instant::never();
  };
  struct Ready {
    ClientStarted then;
  };
  struct Done {};

  void state_read(Turn& turn, const world::DirectoryRead& read);
  void make_node_when_ready(Turn& turn);
  void store_ids(Turn& turn, StoreChange change);
  void ids_stored(Turn& turn, const std::string& error);

  const Config& config_;
  const Store& store_;
  LocalNode& node_;
  const CniHost& cni_;
  Calls::Owner calls_;
  std::variant<Reading, StoringIds, Ready, Done> state_;
  int holds_ = 0;
};

}  // namespace core::client
