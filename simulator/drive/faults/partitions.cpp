// The network: cuts of every form, links that are worse than the others, and their end.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "simulator/drive/faults/director.hpp"

namespace simulator {

void Director::act(const Doing& doing, const Partition& partition) {
  const auto sides = choose_sides(partition.sides);
  io_sim::Network& network = cluster_.world().network();
  // Each cut is its own: where two lie over each other, the end of one does not open the other.
  std::vector<io_sim::CutId> cuts;
  if (partition.sides.form == Sides::Form::sides) {
    for (std::size_t a = 0; a < sides.size(); ++a)
      for (std::size_t b = 0; b < sides.size(); ++b)
        if (a != b && (!partition.sides.one_way || a < b) && !sides[a].empty() && !sides[b].empty())
          cuts.push_back(network.cut_between(sides[a], sides[b]));
  } else {
    for (const auto& [from, to] : ways_between(partition.sides, sides))
      cuts.push_back(network.cut_between({from}, {to}));
  }
  if (cuts.empty()) return;
  std::string text;
  using Form = Sides::Form;
  if (partition.sides.form != Form::sides) {
    text = fmt::format("{} can talk to {} only", names(sides.front()),
                       partition.sides.form == Form::ring     ? "their neighbours"
                       : partition.sides.form == Form::bridge ? "their own half and the bridge node"
                       : partition.sides.form == Form::star   ? "one central node"
                                                              : "some");
  } else {
    text = partition.sides.one_way ? "nothing gets through from" : "a partition separates";
    for (std::size_t i = 0; i < sides.size(); ++i)
      text += fmt::format("{} {}",
                          i == 0                    ? ""
                          : partition.sides.one_way ? " to"
                                                    : " from",
                          sides[i].empty() ? "nobody" : names(sides[i]));
  }
  tell(text);
  undo(doing, [this, cuts] {
    for (const io_sim::CutId cut : cuts) cluster_.world().network().heal(cut);
    tell("the partition heals");
  });
}

// Sets the loss of all links, or restores it if `share` is empty. Returns the previous setting.
std::optional<double> Director::set_loss(std::optional<double> share) {
  io_sim::Network& network = cluster_.world().network();
  const auto change = [&](Pair way, double loss) {
    io_sim::Link link = network.link(way.first, way.second);
    link.loss = loss;
    network.set_link(way.first, way.second, std::move(link));
  };
  for (const auto& [way, loss] : std::exchange(replaced_losses_, {})) change(way, loss);
  network.everywhere().loss = share.value_or(usual_loss_);
  for (NodeId from = 0; share && from < cluster_.size(); ++from)
    for (NodeId to = 0; to < cluster_.size(); ++to) {
      const io_sim::Link& link = network.link(from, to);
      if (&link == &network.everywhere()) continue;
      const Pair way{from, to};
      replaced_losses_[way] = link.loss;
      change(way, worse_.contains(way) ? std::max(*share, link.loss) : *share);
    }
  return std::exchange(loss_, share);
}

void Director::act(const Doing&, const Heal&) {
  if (cluster_.world().network().cuts() > 0) tell("the network heals");
  cluster_.world().network().heal_all();
  set_loss(std::nullopt);
  mend_all();
}

void Director::act(const Doing& doing, const Loss& loss) {
  const double share = draw(rng_, loss.share);
  set_loss(share);
  tell(fmt::format("the network loses {:.1f} % of the packets", share * 100));
  undo(doing, [this] {
    set_loss(std::nullopt);
    tell("packet loss is back to normal");
  });
}

void Director::act(const Doing&, const ForgetConnections& fault) {
  const std::vector<NodeId> who = those_up(fault.who);
  if (!who.empty()) tell(fmt::format("a firewall forgets the connections of {}", names(who)));
  for (const NodeId node : who)
    for (NodeId other = 0; other < cluster_.size(); ++other) cluster_.world().forget_connections(node, other);
}

void Director::act(const Doing&, const NewAddress& change) {
  for (const NodeId node : those_up(change.who)) {
    cluster_.give_new_address(node);
    tell(fmt::format("{} is restarted at the new address {}", cluster_.name(node), cluster_.plan(node).ip));
    cluster_.world().kill(node);
    if (change.late) delay_network(node, draw(rng_, *change.late));
    cluster_.world().start(node);
  }
}

void Director::delay_network(NodeId node, core::Duration delay) {
  io_sim::World& world = cluster_.world();
  std::vector<NodeId> others;
  for (NodeId other = 0; other < cluster_.size(); ++other)
    if (other != node) others.push_back(other);
  const std::array cuts{world.network().cut_between({node}, others), world.network().cut_between(others, {node})};
  world.host(node).set_network_up(false);
  world.at(world.now() + delay, [this, &world, node, cuts] {
    for (const io_sim::CutId cut : cuts) world.network().heal(cut);
    world.host(node).set_network_up(true);
    tell(fmt::format("the network of {} comes up", cluster_.name(node)));
  });
}

// What a link was like before the first of those that made it worse.
void Director::worsen(Pair way, io_sim::Link link) {
  io_sim::Network& network = cluster_.world().network();
  Worse& worse = worse_.try_emplace(way, Worse{network.link(way.first, way.second), 0}).first->second;
  ++worse.times;
  network.set_link(way.first, way.second, std::move(link));
}

void Director::mend(Pair way) {
  const auto found = worse_.find(way);
  if (found == worse_.end() || --found->second.times > 0) return;
  cluster_.world().network().set_link(way.first, way.second, found->second.before);
  worse_.erase(found);
}

void Director::mend_all() {
  for (const auto& [way, worse] : std::exchange(worse_, {}))
    cluster_.world().network().set_link(way.first, way.second, worse.before);
}

void Director::act(const Doing& doing, const Flaky& flaky) {
  io_sim::Network& network = cluster_.world().network();
  const auto sides = choose_sides(flaky.sides);
  const std::vector<Pair> ways = ways_between(flaky.sides, sides);
  if (ways.empty()) return;
  const auto share = [&](const std::optional<Share>& of) { return of ? std::optional(draw(rng_, *of)) : std::nullopt; };
  const auto loss = share(flaky.loss);
  const auto duplication = share(flaky.duplication);
  const auto reordering = share(flaky.reordering);
  // A "loss" step is suspended while links are saved or restored, so that either fault can end first.
  const auto suspended = set_loss(std::nullopt);
  for (const auto& [from, to] : ways) {
    io_sim::Link link = network.link(from, to);
    if (loss) link.loss = *loss;
    if (duplication) link.duplication = *duplication;
    if (reordering) link.reordering = *reordering;
    if (flaky.latency) link.latency = *flaky.latency;
    if (flaky.bandwidth) link.bytes_per_second = flaky.bandwidth->bytes_per_second;
    if (flaky.mtu) link.mtu = *flaky.mtu;
    if (flaky.largest_packet) link.largest_packet = *flaky.largest_packet;
    worsen({from, to}, std::move(link));
  }
  set_loss(suspended);
  std::vector<NodeId> all;
  for (const auto& side : sides) all.insert(all.end(), side.begin(), side.end());
  tell(fmt::format("links between {} are flaky", names(all)));
  undo(doing, [this, ways] {
    const auto active = set_loss(std::nullopt);
    for (const Pair& way : ways) mend(way);
    set_loss(active);
    tell("the links are back to normal");
  });
}

}  // namespace simulator
