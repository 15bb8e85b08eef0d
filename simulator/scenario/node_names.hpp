// The names of a cluster's nodes: those that its groups state, and "server-N" or "client-N" for the others.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/scenario/reading.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/scenario/yaml.hpp"

namespace simulator {

/// All names that some seed may give to a node. The cluster must outlive this object.
class NodeNames {
 public:
  explicit NodeNames(const ClusterPlan& cluster);

  bool contains(std::string_view name) const { return nodes_.contains(name); }
  bool is_server(std::string_view name) const;
  /// The name of the server that gossip calls `member` ("NAME.REGION"), or an empty string.
  std::string server_of_member(std::string_view member) const;
  std::vector<std::string_view> all() const;
  /// For error messages: "server-1 to server-3, nas, client-2 to client-5".
  const std::string& summary() const { return summary_; }
  /// A name that two nodes may have, or an empty string.
  const std::string& duplicate() const { return duplicate_; }

 private:
  struct Node {
    const NodeGroup* group = nullptr;
    bool is_server = false;
    bool is_numbered = false;
  };
  void add(const std::vector<const NodeGroup*>& groups, bool are_servers);

  const ClusterPlan& cluster_;
  std::map<std::string, Node, std::less<>> nodes_;
  std::string summary_;
  std::string duplicate_;
};

/// Checks the group's names, and takes its count from a list of names.
void check_group(NodeGroup& group, const yaml::Value& value, Reading& reading);
/// No two nodes have the same name or address.
void check_node_identities(const ClusterPlan& cluster, Reading& reading);
/// Replaces "NAME.REGION" with the server's name in all selectors.
void resolve_member_names(Scenario& scenario);

}  // namespace simulator
