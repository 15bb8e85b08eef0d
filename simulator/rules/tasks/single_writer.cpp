#include "simulator/rules/tasks/single_writer.hpp"

#include <fmt/format.h>
#include "core/model/volume_use.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

std::optional<Violation> SingleWriter::launching(NodeId node, TrueTime at, const io_sim::Launch& launch) {
  auto wrong = launch.mounts.empty() ? std::nullopt : started(node, launch.key);
  if (!wrong) return std::nullopt;
  return Violation{"WRITER", at, std::move(*wrong), node};
}

std::optional<std::string> SingleWriter::started(NodeId node, const core::world::TaskKey& task) {
  const core::client::Client* const client = cluster_.agent(node)->client();
  const core::model::Allocation* const alloc = client == nullptr ? nullptr : client->alloc(task.alloc_id);
  if (alloc == nullptr) return std::nullopt;
  for (const bool is_csi : {false, true})
    for (const auto& [source, request] : core::model::volume_uses(*alloc, is_csi ? "csi" : "host")) {
      const auto on_host = client->node().host_volumes.find(source);
      if (request->read_only ||
          (!is_csi && (on_host == client->node().host_volumes.end() || on_host->second.id.empty())))
        continue;
      const Writer writer{node, alloc->node_id, alloc->create_index,
                          is_csi ? request->access_mode != "multi-node-multi-writer"
                                 : request->access_mode == "single-node-single-writer"};
      Writers& writers = writers_[is_csi ? fmt::format("{}/{}/{}", cluster_.region_of(node), alloc->namespace_, source)
                                         : on_host->second.id];
      for (const auto& [other_task, other] : writers) {
        if (other_task.alloc_id == alloc->id || (!writer.is_alone && !other.is_alone)) continue;
        if (is_csi)
          coverage_.reached("a CSI volume went to another writer");
        else
          coverage_.reached("a host volume went to another writer");
        if (judged(runs(other_task, other)) &&
            !excused("a lost node", is_csi && (may_have_been_lost(other) || may_have_been_lost(writer))))
          return fmt::format("{} starts on {} with the volume {}, which allocation {} on {} still writes to",
                             alloc->name, cluster_.name(node), source, other_task.alloc_id, cluster_.name(other.host));
      }
      writers.insert_or_assign(task, writer);
    }
  return std::nullopt;
}

bool SingleWriter::runs(const core::world::TaskKey& task, const Writer& writer) const {
  const auto& tasks = cluster_.world().host(writer.host).tasks();
  const auto found = tasks.find(task);
  return found != tasks.end() && !found->second.ended;
}

bool SingleWriter::may_have_been_lost(const Writer& writer) const {
  const auto leader = cluster_.established_leader(cluster_.region_of(writer.host));
  const auto node = leader ? cluster_.agent(*leader)->server()->state().node(writer.node_id) : nullptr;
  return node == nullptr || node->last_missed_heartbeat_index > writer.placed_at;
}

}  // namespace simulator::checkers
