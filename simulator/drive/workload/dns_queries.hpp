// Sends generated queries to each client that has DNS enabled. Most come from its tasks, and some from other processes
// and other machines. The rule DNS judges the answers.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator {

class DnsQueries {
 public:
  DnsQueries(Cluster& cluster, io_sim::Choices& choices);

 private:
  struct Name {
    std::string namespace_;
    std::string service;
    std::string tag;
    friend auto operator<=>(const Name&, const Name&) = default;
  };
  void schedule(NodeId node);
  void ask(NodeId node);
  std::vector<std::string> draw_labels(NodeId node);

  Cluster& cluster_;
  std::map<NodeId, io_sim::Stream> chance_;
  std::set<Name> names_{{"default", "no-such-service", ""}};  // and all that a leader has had
};

}  // namespace simulator
