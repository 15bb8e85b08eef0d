// Manages this node's dynamic host volumes and their plugins.
//
// Invariants: each volume has at most one running operation; a call gets its response only after the result is
// persisted.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>
#include "core/client/calls.hpp"
#include "core/client/volumes/programs.hpp"
#include "core/client/volumes/records.hpp"

namespace core::client {

class HostVolumes {
 public:
  HostVolumes(const VolumeSettings& settings, Calls& calls, VolumeRecords& records)
      : settings_(settings), records_(records), calls_(calls) {}

  /// Runs the create operation again for the stored volumes, because a reboot may have removed their mounts. Plugins
  /// must be idempotent. The node keeps advertising the volumes meanwhile, so that the servers do not stop system jobs
  /// that use them.
  void restore(const std::vector<model::DynamicHostVolume>& stored);
  /// Lists the plugins in the plugin directory and queries their versions.
  void fingerprint(Turn& turn);
  void call(world::HostToken token, wire::rpc::VolumeOperation operation, const model::DynamicHostVolume& volume);
  /// Starts queued operations and sends the responses for finished operations.
  void advance(Turn& turn);

  /// True while an operation is pending. Tasks must not mount the volume then.
  bool is_busy(const std::string& volume_id) const { return queues_.contains(volume_id); }
  /// Adds volumes and plugin attributes to the node.
  void describe(model::Node& node) const;
  std::vector<model::DynamicHostVolume> stored() const;
  /// True if the result of describe() or is_busy() may have changed since the last call.
  bool take_news() { return std::exchange(has_news_, false); }

 private:
  struct Operation {
    std::optional<world::HostToken> call;  // unset for a restore
    wire::rpc::VolumeOperation kind;
    model::DynamicHostVolume volume;
    bool started = false;
    // set when the operation finishes; the response waits until this change number is persisted
    std::optional<std::uint64_t> record{};
    std::string error{};
  };
  struct Known {
    model::DynamicHostVolume volume;
    bool usable = true;  // false if the restore failed
  };
  void start(Turn& turn, Operation& operation);
  void finish(Operation& operation, std::string error);
  void plugins_listed(Turn& turn, const world::ProgramRan& ran);
  void plugin_fingerprinted(Turn& turn, const std::string& plugin_id, const world::ProgramRan& ran);
  void operation_ran(Turn& turn, const std::string& volume_id, const world::ProgramRan& ran);

  const VolumeSettings& settings_;
  VolumeRecords& records_;
  Calls::Owner calls_;
  std::map<std::string, Known> volumes_;                 // by ID
  std::map<std::string, std::deque<Operation>> queues_;  // by volume ID
  std::size_t running_ = 0;                              // number of running operations
  parts::Ticket listing_;                                // the last search for plugins
  std::map<std::string, std::string> versions_;          // by plugin ID
  bool has_news_ = false;
};

}  // namespace core::client
