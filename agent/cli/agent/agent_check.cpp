// `nomad check` reports an agent's health as an exit code for monitoring systems.

#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "core/base/text.hpp"
#include "core/describe/text.hpp"

namespace agent::cli {
namespace {

constexpr int passing = 0, warning = 1, critical = 2;

int is_critical(Call& call, const std::string& why) {
  call.output(why);
  return critical;
}

int check_client(Call& call, const Json& client, std::int64_t min_servers) {
  const auto ttl = core::describe::parse_duration(text(client, "heartbeat_ttl"));
  const auto last = core::describe::parse_duration(text(client, "last_heartbeat"));
  if (!ttl || !last) return is_critical(call, "the agent did not report heartbeat statistics");
  if (*last > *ttl)
    return is_critical(call,
                       fmt::format("last heartbeat was {} time ago, expected heartbeat ttl: {}",
                                   quoted(text(client, "last_heartbeat")), quoted(text(client, "heartbeat_ttl"))));
  const std::string servers = text(client, "known_servers");
  const std::int64_t known = servers.empty() ? 0 : std::ranges::count(servers, ',') + 1;
  if (known < min_servers)
    return is_critical(
        call, fmt::format("known servers: {}, is less than expected number of servers: {}", known, min_servers));
  return passing;
}

}  // namespace

int agent_check(Call& call) {
  std::int64_t min_peers = 0, min_servers = 1;
  call.flags.add("min-peers", min_peers, "Minimum number of other Raft peers for a server to be healthy.")
      .add("min-servers", min_servers, "Minimum number of known servers for a client to be healthy. Default 1.");
  if (!call.parse_flags_only()) return call.exit();
  const auto self = call.api().get("/v1/agent/self");
  if (!self) return is_critical(call, "unable to query agent info: " + self.error().text);
  const Json& stats = at(*self, "stats");
  if (has(stats, "nomad")) {
    const auto peers = core::base::parse_number<std::int64_t>(text(at(stats, {"raft", "num_peers"})));
    if (!peers) return is_critical(call, "unable to get known peers");
    if (*peers < min_peers)
      return is_critical(call,
                         fmt::format("known peers: {}, is less than expected number of peers: {}", *peers, min_peers));
    return passing;
  }
  return has(stats, "client") ? check_client(call, at(stats, "client"), min_servers) : warning;
}

}  // namespace agent::cli
