// The rules for machines that must stay out of a managed cluster.
//
// COPY: a copied disk is refused if it has another machine ID, or can reach its original. Otherwise at most one of the
// two still runs after a minute. A server at a new address may be an older copy, so it does not vote before a leader or
// all other voters could check its log.
// MEMBERS: a minute after a server's removal, the leader accepts no gossip key that the removed server has ever had.
#pragma once

#include "simulator/drive/managed/return_rule.hpp"

namespace simulator {

class ExclusionRules final : public io_sim::Watcher {
 public:
  ExclusionRules(ManagedScene& scene, ReturnRule& returns);

  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;

  /// Call after the first start of `copy`.
  void copied(NodeId original, NodeId copy, bool has_same_id);
  /// The current generation has removed the server with this key.
  void removed(const std::string& name, const std::string& key_id);
  /// Call about once a second.
  void look();

 private:
  struct Copy {
    NodeId original = 0;
    NodeId node = 0;
    std::string key_id;
    bool must_be_refused = true;
    TrueTime both_run_since;
  };
  struct Removed {
    std::string name;
    std::string key_id;
    std::size_t generations = 0;  // a restore may undo the removal
    TrueTime at;
    std::set<std::string> gossip_keys{};
    bool was_left_behind = false;
  };

  /// One life of a server at a new address.
  struct Moved {
    std::uint64_t life = 0;
    core::raft::Term first_term;
    bool has_known_leader = false;
    std::set<std::string> reached{};  // IDs of the servers that it could have heard, and its own
  };

  bool has_key(NodeId node, const std::string& key_id) const;
  void judge(Copy& copy);
  void judge(Removed& removed);

  ManagedScene& scene_;
  ReturnRule& returns_;
  std::vector<Copy> copies_;
  std::vector<Removed> removed_;
  std::map<NodeId, Moved> moved_;
};

}  // namespace simulator
