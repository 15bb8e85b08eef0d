// Sets the node's cloud attributes and links from the instance metadata service, at startup and on reload. Does nothing
// unless the configuration names a cloud.
//
// The result is persisted and restored, because the servers stop system tasks on a node that loses an attribute, and
// tasks and templates read them. Only a complete new result replaces it. Failed requests are retried without end.
//
// Startup waits a few seconds for the service, so that the first placements see the attributes. It does not wait if the
// restored result is from this boot, which is when tasks may be running.
#pragma once

#include <memory>
#include <string>

#include "core/client/calls.hpp"
#include "core/client/node/local_node.hpp"
#include "core/client/node/startup.hpp"
#include "core/client/store.hpp"
#include "core/cloud/fingerprint.hpp"

namespace core::client {

class CloudAttributes {
 public:
  CloudAttributes(const Config& config, Calls& calls, const Store& store, LocalNode& node, Startup& startup)
      : config_(config), store_(store), node_(node), startup_(startup), requests_(calls), writes_(calls) {}

  using Hooks = parts::Hooks<parts::Timer, HostKnown, LookAtHostAgain>;
  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const LookAtHostAgain&);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  /// Returns true if the saved attributes are from this boot.
  bool restore(Turn& turn);
  void begin(Turn& turn);
  void ask(Turn& turn);
  void answered(Turn& turn, const world::HttpAnswered& answer);
  void apply(Turn& turn, cloud::InstanceFacts facts);
  void save(Turn& turn);
  Instant save_deadline() const;
  void release_start();

  const Config& config_;
  const Store& store_;
  LocalNode& node_;
  Startup& startup_;
  Calls::Owner requests_;
  Calls::Owner writes_;
  bool is_enabled_ = false;
  std::string boot_id_;
  cloud::InstanceFacts facts_;                       // what this part has set on the node
  std::unique_ptr<cloud::Fingerprint> fingerprint_;  // the one in progress
  std::string saved_;                                // the file's contents
  Duration pause_{};                                 // before the last retry; zero if no request has failed
  Instant retry_at_ = Instant::never();
  Instant save_at_ = Instant::never();
  Instant holds_start_until_ = Instant::never();
};

}  // namespace core::client
