// The life of a managed cluster. It founds the first server, and plays an operator who looks at the cluster each
// second.
//
// The operator joins the machines that should be members, saves backups, and does what the product asks for. It repairs
// only what cannot heal by itself, so that it hides no bug from the rules.
#pragma once

#include "simulator/drive/managed/commands.hpp"
#include "simulator/drive/managed/exclusion_rules.hpp"
#include "simulator/worlds/cluster/fault_times.hpp"

namespace simulator {

class ManagedLife {
 public:
  /// Construct it before any other watcher of the world, which relies on Cluster::is_outside().
  ManagedLife(Cluster& cluster, core::Duration certificate_ttl, FaultTimes& faults, Story& story,
              io_sim::Choices& choices);

  // What a scenario asks for. Nothing happens if the operator is busy with the machine.

  /// The machine keeps running for a while, and is then reset. It joins again `away` later, or else when it is started.
  void remove(NodeId node, std::optional<core::Duration> away);
  void recover(NodeId node);
  void restore(NodeId node, bool reinstalls);
  void begin_drill(NodeId node);
  void end_drill(NodeId node);
  /// Starts `onto` with a copy of the other machine's disk.
  void clone(NodeId original, NodeId onto, bool has_same_id);
  /// Whether the machine is off, and belongs to no cluster.
  bool is_unused(NodeId node) const;

  /// The faults are over.
  void end();
  /// Lists the machines that are not in the cluster yet.
  void at_end(std::vector<checkers::Violation>& out) const;
  const std::optional<checkers::Violation>& violation() const { return scene_.violation; }
  const coverage::Coverage& coverage() const { return scene_.coverage; }

  /// Told of the key of each machine that the current generation has removed.
  std::function<void(const std::string& key_id)> on_revoked;

 private:
  struct Chore {
    bool is_busy = false;
    bool starts_over = false;              // it is being removed, to be reset and to join as a new member
    bool is_leaving = false;               // remove() has been called, and the machine is not reset yet
    std::optional<core::Duration> away{};  // of remove()
    std::optional<TrueTime> acts_at{};     // when the operator will get round to what it has noticed
  };

  void look();
  void care_for(NodeId node, const core::state::State& state);
  void finish_removal(NodeId node, const core::state::State& state);
  void remove_member(NodeId node, const core::model::ClusterMember& member);
  bool gets_round_to(NodeId node, core::Duration least, core::Duration most);
  ClusterCommands::Done occupy(NodeId node);
  void save_backup();
  const std::string& some_backup();
  bool has_lost_quorum() const;
  void recover_from_lost_quorum();
  void limit_damage();
  void stored(NodeId node);

  ManagedScene scene_;
  FaultTimes& faults_;
  ClusterCommands commands_{scene_};
  GenerationRule generations_{scene_};
  ReturnRule returns_{scene_, generations_};
  ExclusionRules exclusions_{scene_, returns_};
  std::vector<Chore> chores_;  // by node
  std::vector<std::string> backups_;
  TrueTime backup_at_;
  std::vector<std::string> voters_;  // IDs, as the current generation's last leader had them
  std::size_t known_generations_ = 1;
  TrueTime recovers_at_ = TrueTime::never();
  bool has_ended_ = false;
};

}  // namespace simulator
