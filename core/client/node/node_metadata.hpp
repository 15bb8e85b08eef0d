// Owns the node metadata (metadata.hpp). An operator's change is applied and acknowledged only after it is persisted.
#pragma once

#include <optional>
#include <vector>

#include "core/client/node/local_node.hpp"
#include "core/client/node/metadata.hpp"
#include "core/client/store.hpp"

namespace core::client {

class NodeMetadata {
 public:
  NodeMetadata(const Config& config, Calls& calls, const Store& store, LocalNode& node)
      : config_(config), store_(store), node_(node), calls_(calls) {}

  using Hooks = parts::Hooks<ClientStarted, MetadataChanged>;
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const MetadataChanged& change);
  /// Call when the metadata in the configuration has changed.
  void reload(Turn& turn);
  const Metadata& get() const { return metadata_; }

 private:
  void write_next(Turn& turn);
  void written(Turn& turn, const std::string& error);
  void publish(Turn& turn);

  const Config& config_;
  const Store& store_;
  LocalNode& node_;
  Calls::Owner calls_;
  Metadata metadata_;
  bool has_started_ = false;
  std::vector<MetadataChanged> changes_;  // queued changes; the first is being written
};

}  // namespace core::client
