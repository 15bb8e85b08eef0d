// Keeps changing the membership of a managed cluster: tokens are created, used and revoked, machines are removed and
// join again, the CA is replaced, and old snapshots are restored.
//
// MEMBERS: no spent, revoked or client's token and no revoked key gains what it may not. After the faults, every other
// machine shows a valid certificate of the newest CA.
#pragma once

#include <deque>
#include <set>
#include "simulator/drive/managed/life.hpp"
#include "simulator/worlds/cluster/operator.hpp"

namespace simulator {

class Enrolments final : public io_sim::Watcher {
 public:
  Enrolments(Cluster& cluster, ManagedLife& life, Operator& user, io_sim::Choices& choices);

  void end() { has_ended_ = true; }
  const std::optional<std::string>& failure() const { return failure_; }
  /// Lists what has not recovered yet.
  void at_end(std::vector<checkers::Violation>& out) const;

  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;

 private:
  struct Token {
    std::string secret;
    std::set<std::string> keys{};  // that it has admitted; it allows one
    bool is_revoked = false;
  };
  /// A member that has no agent, and only misuses its key.
  struct Stranger {
    std::string key;
    core::trust::Credentials credentials;
  };

  std::string new_key();
  void step();
  void create_token(const std::function<void(Token*)>& then);
  void join(Token& token, const std::string& key, const core::model::ClusterMember& machine,
            const std::function<void(std::optional<core::trust::Credentials>)>& then);
  void try_token(Token& token);
  void remove(const core::trust::Credentials& member);
  void note_revoked(const std::string& key_id);
  void remove_machine();
  void intrude(const Stranger& stranger);

  Cluster& cluster_;
  ManagedLife& life_;
  Operator& user_;
  io_sim::Stream chance_;
  std::uint64_t keys_ = 0;
  std::deque<Token> tokens_;
  std::vector<Stranger> strangers_;
  std::map<std::string, std::uint64_t> revoked_;  // by key ID: a log index at which it was revoked
  std::string snapshot_;
  std::size_t generations_ = 1;  // a restore may undo the revocations of earlier ones
  bool has_ended_ = false;
  std::optional<std::string> failure_;
};

}  // namespace simulator
