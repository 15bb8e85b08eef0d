// Simulates an intruder that connects to a server's RPC port and sends a job or a Raft message. It uses no TLS, a
// client's certificate (Raft message only) or another region's certificate (job only). The TRUST invariant requires the
// server to reject every attempt.
#include <fmt/format.h>

#include "core/wire/rpc/framing.hpp"
#include "simulator/drive/faults/director.hpp"
#include "simulator/rules/raft/trust.hpp"

namespace simulator {
namespace {

namespace rpc = core::wire::rpc;

// Builds a message from a fake leader with a very high term. Any server that accepts it becomes its follower.
rpc::RaftCarried false_leader(const std::string& from, const std::string& to) {
  core::raft::AppendEntries append;
  append.term = {checkers::intruders_term};
  return {from, to, append, ""};
}

rpc::ApiForward job_of_his() {
  rpc::ApiForward out;
  out.method = "PUT";
  out.target = "/v1/jobs";
  out.body = fmt::format(
      R"({{"Job":{{"ID":"{0}","Name":"{0}","Type":"batch","Datacenters":["*"],"TaskGroups":[{{"Name":"g","Tasks":)"
      R"([{{"Name":"t","Driver":"raw_exec","Config":{{"command":"x"}}}}]}}]}}}})",
      checkers::intruders_name);
  return out;
}

}  // namespace

void Director::act(const Doing&, const Intrude& intrude) {
  enum Way { plain_job, plain_raft, raft_as_client, job_as_stranger, ways };
  for (const NodeId node : choose(intrude.who, {}, true)) {
    const core::server::Server* const server = cluster_.server(node);
    if (server == nullptr) continue;
    const std::string& region = cluster_.region_name(cluster_.regions()[cluster_.region_of(node)]);
    std::string other = "nobody";
    for (NodeId peer = 0; peer < cluster_.servers(); ++peer)
      if (peer != node && cluster_.server(peer) != nullptr && cluster_.region_of(peer) == cluster_.region_of(node))
        other = cluster_.server(peer)->id();
    const auto way = static_cast<Way>(rng_.below(ways));
    const bool raft = way == plain_raft || way == raft_as_client;
    rpc::Hello hello;
    hello.region = region;
    hello.name = checkers::intruders_name;
    rpc::Envelope what;
    if (raft)
      what.body = false_leader(other, server->id());
    else
      what = {{1}, false, job_of_his()};
    std::vector<std::string> names;
    if (way == raft_as_client) names = {fmt::format("client.{}.nomad", region)};
    if (way == job_as_stranger) names = {"client.elsewhere.nomad"};
    tell(fmt::format("an intruder connects to {} {} and sends {}", cluster_.name(node),
                     names.empty() ? "without TLS" : "as " + names.front(), raft ? "a Raft message" : "a job"));
    cluster_.world().intrude(node, names,
                             rpc::protocol_byte + rpc::encode_frame({{}, false, hello}) + rpc::encode_frame(what));
  }
}

}  // namespace simulator
