#include "simulator/tools/debug/api_read.hpp"

#include <algorithm>
#include <chrono>
#include <exception>

#include <fmt/format.h>

#include "core/server/server.hpp"
#include "simulator/report/story.hpp"

namespace simulator::debug {
namespace {

constexpr std::chrono::seconds read_timeout{60};
constexpr std::chrono::milliseconds stream_window{100};  // in which a stream sends what it already has

// Takes the response from the agent's effects, because the world's callers do not see the headers of a stream.
class ResponseCollector final : public io_sim::Watcher {
 public:
  ResponseCollector(NodeId node, core::world::RequestId request) : node_(node), request_(request) {}

  void handled(NodeId node, TrueTime at, const core::world::Event& /*event*/,
               const core::world::Effects& effects) override {
    if (node != node_) return;
    for (const core::world::Effect& effect : effects) {
      const auto* const head = core::base::get_if<core::world::ApiAnswered>(&effect);
      if (head != nullptr && head->request == request_) {
        response = {head->status, head->headers, head->body, head->more};
        head_at = at;
      }
      const auto* const part = core::base::get_if<core::world::ApiStreamed>(&effect);
      if (part != nullptr && part->request == request_) {
        response.body += part->bytes;
        response.is_open = part->more || part->is_cut;
      }
    }
  }

  ApiResponse response;
  std::optional<TrueTime> head_at;

 private:
  NodeId node_;
  core::world::RequestId request_;
};

std::uint64_t applied_index(const Cluster& cluster, NodeId node) {
  const NodeId asked = cluster.is_server(node) ? node : cluster.leader(cluster.region_of(node)).value_or(0);
  const core::server::Server* const server = cluster.server(asked);
  return server == nullptr ? 0 : server->state().index();
}

}  // namespace

std::expected<NodeId, std::string> choose_agent(const Cluster& cluster, const std::string& name) {
  const io_sim::World& world = cluster.world();
  const auto runs = [&](NodeId node) { return world.is_up(node) && !world.is_paused(node); };
  const std::string now = time_text(world.now());
  if (name.empty()) {
    if (const auto leader = cluster.leader(); leader && runs(*leader)) return *leader;
    for (NodeId node = 0; node < cluster.size(); ++node)
      if (runs(node)) return node;
    return std::unexpected("no agent is running at " + now);
  }
  const auto node = cluster.find(name);
  if (!node) return std::unexpected("this run has no agent " + name);
  if (runs(*node)) return *node;
  return std::unexpected(fmt::format("{} is {} at {}", name, world.is_up(*node) ? "paused" : "down", now));
}

bool step_unjudged(io_sim::World& world) {
  try {
    return world.step();
  } catch (const std::exception&) {
    return true;
  }
}

ApiResponse read_api(Cluster& cluster, const UserRequest& request, bool is_endless) {
  const auto node = choose_agent(cluster, request.agent);
  if (!node) return simulator_error(502, node.error());
  io_sim::World& world = cluster.world();
  // A read takes virtual time, and changes the random choices. With frozen disks the servers commit nothing new, so the
  // response cannot show an allocation or a leader that the run itself will never have. Requests for a client's files
  // need its disk, which may be a server's.
  if (!request.target.starts_with("/v1/client/"))
    for (NodeId server = 0; server < cluster.servers(); ++server) world.disk(server).faults().is_frozen = true;
  const TrueTime sent = world.now();
  const std::uint64_t index = applied_index(cluster, *node);
  bool has_ended = false;
  ResponseCollector collector(*node,
                              world.open(*node, {{}, request.method, request.target, request.headers, request.body},
                                         {[&](const auto& /*response*/) { has_ended = true; }}));
  world.watch(&collector);
  const auto deadline = [&]() -> TrueTime {
    return is_endless && collector.head_at ? *collector.head_at + stream_window : sent + read_timeout;
  };
  while (!has_ended && world.next() <= deadline()) step_unjudged(world);
  ApiResponse out = std::move(collector.response);
  if (!collector.head_at || (out.is_open && !is_endless))
    out = simulator_error(has_ended ? 502 : 504,
                          fmt::format("{} {}", cluster.name(*node),
                                      has_ended ? "closed the connection before the end of its response"
                                                : fmt::format("did not respond within {} s", read_timeout.count())));
  out.sent_ns = sent.ns;
  out.took_ns = (world.now() - sent).count();
  out.index = index;
  return out;
}

}  // namespace simulator::debug
