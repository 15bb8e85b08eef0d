#include "core/agent/discovery/server_search.hpp"

#include "core/trust/server_hint.hpp"

namespace core::agent {
namespace {

constexpr Duration leaderless_join_interval = 5s;
constexpr Duration between_join_warnings = 30s;
constexpr Duration hint_interval = 100ms;  // anybody may send one, and verifying it takes milliseconds

}  // namespace

void ServerSearch::on(Turn& turn, const NoServerAnswers&) {
  if (!admissions_.own()) return;
  lost_at_ = turn.now.instant;
  add_servers(turn);
}

void ServerSearch::on(Turn& turn, const Routed<api::TakeServerHint>& routed) {
  const auto answer = [&](api::Answer what) { replies_.answer(turn, routed.request.caller, std::move(what)); };
  if (!admissions_.own() || !client_) return answer(api::failure(400, "this agent is no client of a managed cluster"));
  if (turn.now.instant < next_hint_at_) return answer(api::failure(429, "too many hints"));
  next_hint_at_ = turn.now.instant + hint_interval;
  const auto address = trust::read_server_hint(*admissions_.own(), routed.what.hint);
  if (!address) return answer(api::failure(403, "the hint is not signed by this cluster's CA"));
  hinted_ = address;
  // The sender may be the leader of an older generation, which stops when it sees this machine's certificate.
  if (admissions_.certified().number != 0) rpc_.open(turn, *address);
  if (lost_at_ && client_->status().last_heartbeat <= *lost_at_) add_servers(turn);
  answer({});
}

void ServerSearch::add_servers(Turn& turn) {
  client::ServersSet set;
  for (const std::string& text : client_->status().servers)
    if (const auto address = Address::parse(text)) set.servers.push_back(*address);
  const std::size_t known = set.servers.size();
  const auto add = [&](const std::optional<Address>& address) {
    if (address && std::ranges::count(set.servers, *address) == 0) set.servers.push_back(*address);
  };
  const trust::Credentials& own = *admissions_.own();
  for (const trust::TrustedServer& server : own.servers)
    if (server.key_id != own.key_id) add(Address::parse(server.rpc_address));
  add(std::exchange(hinted_, std::nullopt));
  if (set.servers.size() > known) client_.feed(turn, std::move(set));
}

bool ServerSearch::settle(Turn& turn) {
  if (!admissions_.own() || !server_) return false;
  if (is_joining_ || admissions_.own()->servers.size() < 2 || server_.leader_address())
    join_at_ = Instant::never();
  else
    join_at_ = std::min(join_at_, turn.now.instant + leaderless_join_interval);
  return false;
}

void ServerSearch::wake(Turn& turn) {
  if (join_at_ <= turn.now.instant) join_servers(turn);
}

void ServerSearch::join_servers(Turn& turn) {
  join_at_ = Instant::never();
  if (!admissions_.own() || !server_) return;
  std::vector<std::string> others;
  for (const trust::TrustedServer& server : admissions_.own()->servers)
    if (server.key_id != admissions_.own()->key_id) others.push_back(server.serf_address);
  if (others.empty()) return;
  is_joining_ = true;
  joiner_.join(turn, others, [this](Turn& later, int count, const std::string& error) {
    is_joining_ = false;
    if (count > 0 || server_.leader_address() || later.now.instant < warn_at_) return;
    warn_at_ = later.now.instant + between_join_warnings;
    later.log(world::LogLevel::warn, "agent.joiner",
              "no other server answers. If they have all moved, run `nomad server join IP` with the address of one",
              {{"error", error}});
  });
}

}  // namespace core::agent
