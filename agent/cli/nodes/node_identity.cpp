// Implements the `nomad node identity get` and `nomad node identity renew` commands.
#include <vector>

#include "agent/cli/commands.hpp"
#include "agent/cli/lookup.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {
namespace {

constexpr std::int64_t nanos_a_second = 1'000'000'000;

// Formats the claims as a table, with the standard claims before Nomad's own. All numeric claims are timestamps.
std::string format_claims(const Json& claims) {
  std::vector<Row> rows{{"Claim Key", "Claim Value"}};
  for (const bool is_own : {false, true})
    for (const auto& [name, value] : members(claims)) {
      if (name.starts_with("nomad") != is_own) continue;
      rows.push_back({name, value->is_number() ? format_time(number(*value) * nanos_a_second) : text(*value)});
    }
  return format_table(rows);
}

}  // namespace

int node_identity_get(Call& call) {
  call.formats();
  if (!call.parse_one("<node_id>")) return call.exit();
  const auto node = find_node(call, call.args[0]);
  if (!node) return node.error();
  const auto found = call.api().get("/v1/client/identity", {{"node_id", *node}});
  if (!found) return call.fail("Error requesting node identity: " + found.error().text);
  const Json& claims = at(*found, "Claims");
  return call.print(claims, format_claims(claims));
}

int node_identity_renew(Call& call) {
  if (!call.parse_one("<node_id>")) return call.exit();
  const auto node = find_node(call, call.args[0]);
  if (!node) return node.error();
  const Json body = boost::json::object{{"NodeID", *node}};
  const auto done = call.api().put("/v1/client/identity/renew", {}, &body);
  return done ? 0 : call.fail("Error requesting node identity renewal: " + done.error().text);
}

}  // namespace agent::cli
