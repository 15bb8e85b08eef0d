#include "simulator/drive/workload/readers.hpp"

#include <array>
#include <chrono>
#include <memory>
#include <string>

#include <fmt/format.h>

#include "simulator/rules/readers/readers.hpp"

namespace simulator {
namespace {

core::world::ApiRequested request_of_reader(const Cluster& cluster, std::string method, std::string target) {
  core::world::ApiRequested out{{}, std::move(method), std::move(target), {}, ""};
  if (!cluster.operator_token().empty()) out.headers["x-nomad-token"] = cluster.operator_token();
  return out;
}

// The events of the world own it.
struct EventSubscriber : std::enable_shared_from_this<EventSubscriber> {
  Cluster& cluster;
  NodeId server;
  TrueTime until;
  std::string selection;
  std::optional<core::world::RequestId> stream{};

  EventSubscriber(Cluster& in, NodeId at, TrueTime end, std::string query)
      : cluster(in), server(at), until(end), selection(std::move(query)) {}

  void keep_open() {
    constexpr std::uint64_t replayed_entries = 10;
    io_sim::World& world = cluster.world();
    if (world.now() >= until) return stream ? world.hang_up(server, *stream) : void();
    world.at(world.now() + std::chrono::seconds(3), [self = shared_from_this()] { self->keep_open(); });
    if (stream || !cluster.counts(server) || cluster.server(server) == nullptr) return;
    const std::uint64_t index = cluster.server(server)->state().index();
    if (index <= replayed_entries) return;
    const std::string target = fmt::format("/v1/event/stream?index={}&{}", index - replayed_entries, selection);
    stream = world.open(server, request_of_reader(cluster, "GET", target),
                        {[self = shared_from_this()](const auto& /*answer*/) { self->stream.reset(); },
                         [](const std::string& /*part*/) {}});
  }
};

void await_new_entry(Cluster& cluster, NodeId leader, core::raft::Index last, int looks,
                     const std::function<void()>& then) {
  const core::server::Server* const server = cluster.server(leader);
  if (looks == 0 || server == nullptr || server->raft() == nullptr || server->raft()->last_index() > last)
    return then();
  cluster.world().at(cluster.world().now() + std::chrono::microseconds(500),
                     [=, &cluster] { await_new_entry(cluster, leader, last, looks - 1, then); });
}

}  // namespace

void follow_events(Cluster& cluster, TrueTime from, TrueTime until, io_sim::Stream chance) {
  // Each is a small part of all events, because writing them is costly.
  constexpr std::array selections{"namespace=*&topic=Node&topic=Deployment", "namespace=*&topic=Job",
                                  "namespace=shop&topic=Job:gen-2&topic=Deployment:gen-1&topic=Node",
                                  "namespace=*&topic=Evaluation:gen-1", "namespace=default&topic=Allocation:gen-1"};
  for (NodeId server = 0; server < cluster.servers(); ++server) {
    if (cluster.region_of(server) != 0) continue;
    const char* const selection = selections[chance.below(selections.size())];
    cluster.world().at(
        from, [one = std::make_shared<EventSubscriber>(cluster, server, until, selection)] { one->keep_open(); });
  }
}

void during_forwarded_write(Cluster& cluster, std::size_t region, const std::function<void()>& then) {
  constexpr int max_looks = 100;
  const auto leader = cluster.leader(region);
  if (!leader) return then();
  const core::raft::Index last = cluster.server(*leader)->raft()->last_index();
  std::vector<NodeId> others;
  for (NodeId node = 0; node < cluster.size(); ++node)
    if (node != *leader && cluster.region_of(node) == region && cluster.counts(node)) others.push_back(node);
  if (others.empty()) return then();
  auto write = request_of_reader(cluster, "PUT",
                                 fmt::format("/v1/var/{}{}", readers::single_write_prefix, cluster.world().now().ns));
  write.body = R"({"Items":{"written":"once"}})";
  cluster.world().ask(others[last.value % others.size()], std::move(write), [](const auto& /*answer*/) {});
  await_new_entry(cluster, *leader, last, max_looks, then);
}

}  // namespace simulator
