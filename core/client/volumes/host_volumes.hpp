// The dynamic host volumes of this node, and the plugins that make them.
//
// Invariants: one operation at a time for a volume; a call is answered when its result is on the disk.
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

  /// Creates each stored volume again, which plugins must bear: a mount may be gone after a reboot. Meanwhile the node
  /// goes on offering it, or the servers would stop the system jobs that use it.
  void restore(const std::vector<model::DynamicHostVolume>& stored);
  /// Looks for plugins again.
  void fingerprint(Turn& turn);
  void call(world::HostToken token, wire::rpc::VolumeOperation operation, const model::DynamicHostVolume& volume);
  /// Starts and answers what can be.
  void advance(Turn& turn);

  /// No task may mount the volume now.
  bool is_busy(const std::string& volume_id) const { return queues_.contains(volume_id); }
  /// Adds volumes and plugin attributes to the node.
  void describe(model::Node& node) const;
  std::vector<model::DynamicHostVolume> stored() const;
  /// Whether describe() or is_busy() may say something else than at the last call.
  bool take_news() { return std::exchange(has_news_, false); }

 private:
  struct Operation {
    std::optional<world::HostToken> call;  // nothing: a restore
    wire::rpc::VolumeOperation kind;
    model::DynamicHostVolume volume;
    bool started = false;
    std::optional<std::uint64_t> record{};  // it has ended, and waits for this change to be saved
    std::string error{};
  };
  struct Known {
    model::DynamicHostVolume volume;
    bool usable = true;  // false: it could not be restored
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
  std::size_t running_ = 0;                              // programs of operations
  parts::Ticket listing_;                                // the last search for plugins
  std::map<std::string, std::string> versions_;          // by plugin ID
  bool has_news_ = false;
};

}  // namespace core::client
