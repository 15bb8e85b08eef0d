// The commands of a managed cluster, which drive/managed carries out.
#include "simulator/drive/faults/director.hpp"
#include "simulator/drive/managed/life.hpp"

namespace simulator {

// The commands also run on machines that are down.
std::optional<NodeId> Director::one_server(const Selectors& selectors, bool must_be_unused) {
  std::vector<NodeId> who = choose(selectors, {}, true);
  if (who.empty()) who = choose(selectors, {}, false);
  std::erase_if(
      who, [&](NodeId node) { return !cluster_.is_server(node) || (must_be_unused && !managed_->is_unused(node)); });
  return who.empty() ? std::nullopt : std::optional(who[rng_.below(who.size())]);
}

void Director::clone_member(const Clone& clone) {
  std::vector<NodeId> from = choose(clone.who, {}, false);
  if (from.empty()) from = choose(clone.who, {}, true);
  if (from.empty()) return;
  const NodeId original = from[rng_.below(from.size())];
  std::vector<NodeId> onto = choose(clone.onto, {original}, true);
  if (onto.empty()) return;
  const auto unused = std::ranges::find_if(onto, [&](NodeId node) { return managed_->is_unused(node); });
  managed_->clone(original, unused != onto.end() ? *unused : onto.front(), clone.same_machine_id);
}

void Director::act(const Doing& doing, const ClusterLeave& leave) {
  const std::vector<NodeId> who = choose(leave.who, {}, true);
  if (who.empty()) return;
  const NodeId node = who[rng_.below(who.size())];
  managed_->remove(node, doing.lasts ? std::optional(draw(rng_, *doing.lasts)) : std::nullopt);
}

void Director::act(const Doing& /*doing*/, const ClusterRecover& recover) {
  if (const auto node = one_server(recover.who, false)) managed_->recover(*node);
}

void Director::act(const Doing& doing, const ClusterRestore& restore) {
  const auto node = one_server(restore.who, restore.new_cluster);
  if (!node) return;
  if (!restore.new_cluster) return managed_->restore(*node, restore.reinstalled);
  managed_->begin_drill(*node);
  undo(doing, [this, node] { managed_->end_drill(*node); });
}

}  // namespace simulator
