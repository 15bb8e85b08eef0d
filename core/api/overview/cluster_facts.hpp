// What the diagnosis of many jobs needs to know about the nodes. Each fact is computed when it is first needed, and
// once per request, so a healthy job costs nothing here.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/call.hpp"
#include "core/model/capacity.hpp"
#include "core/scheduler/fit_outlook.hpp"

namespace core::api {

/// Nodes that stopped sending heartbeats at about the same time, and that share a node pool or a datacenter.
struct Outage {
  std::string key;                        // for CauseFacts::shared_key
  std::vector<const model::Node*> nodes;  // in the order in which they were missed; never empty
};

/// Whether the node is down or disconnected. An ineligible node is not, because operators drain a node before a planned
/// shutdown.
bool is_missed(const model::Node& node);

class ClusterFacts {
 public:
  /// The largest value of each dimension among some nodes.
  struct Room {
    model::Capacity largest;
    model::Capacity most_free;
  };

  struct ReadyNode {
    const model::Node* node;
    model::Capacity free;
  };

  explicit ClusterFacts(const Call& call) : call_(call) {}

  bool may_read_nodes() const { return call_.identity.rights->on_nodes().may("read"); }

  /// The caller of the API may lack the right to see these nodes.
  const std::vector<Outage>& outages();
  /// These return null if there is no such outage.
  const Outage* outage_of(std::string_view node_id);
  const Outage* latest_outage_for(const model::Job& job);

  /// Of the ready nodes in the job's node pool and datacenters. Returns nullopt if there are none, or if the caller may
  /// not read nodes.
  std::optional<Room> room_for(const model::Job& job);
  /// Returns the ready nodes in the job's node pool and datacenters, or nullopt once the request has asked for too
  /// many.
  std::optional<std::vector<ReadyNode>> ready_nodes_for(const model::Job& job);
  /// Returns the draining, ineligible and impaired nodes in the job's node pool and datacenters, within the same limit.
  /// Returns none if the caller may not read nodes.
  std::vector<const model::Node*> withdrawn_nodes_for(const model::Job& job);
  /// Returns scheduler::find_misfit(), or nullopt once the request has tried too many nodes.
  std::optional<scheduler::Misfit> misfit_of(const model::Job& job, scheduler::Outlook outlook);
  bool has_tried_too_many_nodes() const;
  /// Says that the allocation's node stopped sending heartbeats, and how many others did so with it.
  std::string outage_text(const model::Allocation& alloc);
  using JobIds = std::set<std::pair<std::string_view, std::string_view>>;  // namespace and ID
  /// The jobs with an allocation that has not ended, and whose node is down, disconnected, gone, awaited or draining.
  const JobIds& jobs_on_unsettled_nodes();
  /// Whether an allocation of the job has not ended, and its node is down, disconnected, gone or awaited.
  bool has_unreachable_allocs(const model::Job& job);
  /// Whether any client has found Consul.
  bool has_consul();

 private:
  using Place = std::pair<std::string_view, std::string_view>;  // node pool and datacenter

  bool is_place_of(const model::Job& job, const Place& place) const;
  void add_outages(std::vector<const model::Node*> nodes);
  void measure_rooms();

  const Call& call_;
  std::optional<std::vector<Outage>> outages_;
  std::map<std::string_view, std::size_t> outage_of_node_;  // these two hold indexes into `outages_`
  std::map<Place, std::size_t> latest_outage_;
  std::optional<std::map<Place, Room>> rooms_;
  std::map<Place, std::vector<ReadyNode>> ready_nodes_;               // filled with `rooms_`
  std::map<Place, std::vector<const model::Node*>> withdrawn_nodes_;  // filled with `rooms_`
  std::size_t nodes_returned_ = 0;
  std::size_t nodes_tried_ = 0;
  std::optional<JobIds> unsettled_jobs_;
  std::optional<bool> has_consul_;
};

}  // namespace core::api
