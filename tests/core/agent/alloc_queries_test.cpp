// Tests when a server ends the blocking queries with which clients wait for their allocations.
#include <map>
#include <string>
#include <vector>

#include "core/wire/rpc/framing.hpp"
#include "tests/core/agent/servers.hpp"

namespace core::agent::alloc_queries {
namespace {

namespace rpc = wire::rpc;

/// Records when each call on an accepted connection gets its list of allocations.
class Lists final : public io_sim::Watcher {
 public:
  void handled(io_sim::NodeId /*node*/, io_sim::TrueTime at, const world::Event& /*event*/,
               const world::Effects& effects) override {
    for (const world::Effect& effect : effects) {
      const auto* const sent = base::get_if<world::SendStream>(&effect);
      if (sent == nullptr) continue;
      std::vector<rpc::Envelope> replies;
      EXPECT_TRUE(readers_.try_emplace(sent->stream, false).first->second.read(sent->bytes, replies).has_value());
      for (const rpc::Envelope& reply : replies)
        if (base::holds_alternative<rpc::NodeAllocs>(reply.body)) times.push_back(at);
    }
  }

  std::vector<io_sim::TrueTime> times;

 private:
  std::map<world::StreamId, rpc::FrameReader> readers_;
};

class AllocQueries : public Servers {
 protected:
  /// Opens a query of five minutes for each of `nodes` at once, and returns how many end in each ten seconds.
  std::map<std::int64_t, std::uint64_t> timeouts_of(std::uint64_t nodes) {
    start(1);
    world().watch(&lists_);
    rpc::Hello hello;
    hello.region = "global";
    hello.name = "clients";
    std::string bytes = rpc::protocol_byte + rpc::encode_frame({{}, false, hello});
    for (std::uint64_t node = 1; node <= nodes; ++node)
      bytes += rpc::encode_frame({{node}, false, rpc::NodeAllocsWanted{"node-" + std::to_string(node), "", 1, 5min}});
    const auto opened = world().now();
    world().intrude(0, {}, bytes);
    run(5min + 1s);
    EXPECT_EQ(lists_.times.size(), nodes) << "no query may last longer than its client has asked";
    std::map<std::int64_t, std::uint64_t> out;
    for (const auto at : lists_.times) ++out[(at - opened) / 10s];
    return out;
  }

 private:
  Lists lists_;
};

// Clients return together after a restart of the servers. If their queries also timed out together, a restore that
// follows would make them all fetch their allocations at once, whatever the server's pace.
TEST_F(AllocQueries, ThoseOfACrowdTimeOutOneAfterAnother) {
  constexpr std::uint64_t nodes = 1000;
  for (const auto& [interval, count] : timeouts_of(nodes))
    EXPECT_LE(count, nodes / 10) << "after " << interval * 10 << " s";
}

TEST_F(AllocQueries, ThoseOfAFewNodesLastAsLongAsTheyAsk) {
  EXPECT_EQ(timeouts_of(10), (std::map<std::int64_t, std::uint64_t>{{30, 10}}));
}

}  // namespace
}  // namespace core::agent::alloc_queries
