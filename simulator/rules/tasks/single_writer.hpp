// WRITER: a task starts with a single-writer volume only if no running task of another allocation can write to that
// volume. For CSI volumes, nodes that were marked down are exempt, because only the storage provider can fence them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include "core/world/world.hpp"
#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"

namespace simulator::checkers {

class SingleWriter : public Rule {
 public:
  SingleWriter(const Cluster& cluster, coverage::Coverage& coverage) : cluster_(cluster), coverage_(coverage) {}
  std::optional<Violation> launching(NodeId node, TrueTime at, const io_sim::Launch& launch);

  std::optional<Violation> task_launching(const TaskLaunch& start) override {
    return start.alloc == nullptr ? std::nullopt : launching(start.node, start.at, start.launch);
  }

 private:
  struct Writer {
    NodeId host;
    std::string node_id;
    std::uint64_t placed_at = 0;  // Raft index
    bool is_alone = false;        // the access mode is single-writer
  };
  using Writers = std::map<core::world::TaskKey, Writer>;

  std::optional<std::string> started(NodeId node, const core::world::TaskKey& task);
  bool runs(const core::world::TaskKey& task, const Writer& writer) const;
  bool may_have_been_lost(const Writer& writer) const;

  const Cluster& cluster_;
  coverage::Coverage& coverage_;
  std::map<std::string, Writers> writers_;  // keyed by volume
};

}  // namespace simulator::checkers
