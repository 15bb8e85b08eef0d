// What operators look at: Raft's peers, the saved states (http-api.md §7, §8).
#include <optional>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/api/routes.hpp"
#include "core/describe/json.hpp"
#include "core/server/archive/archive.hpp"
#include "core/server/leader/garbage.hpp"

namespace core::api {

namespace json = boost::json;

Outcome raft_configuration(Call& call) {
  json::array servers;
  for (const RaftPeer& peer : call.view.raft_peers())
    servers.push_back(json::object{{"ID", peer.id},
                                   {"Node", peer.node},
                                   {"Address", peer.address},
                                   {"Leader", peer.leader},
                                   {"Voter", peer.voter},
                                   {"RaftProtocol", "3"}});
  return json_answer(call,
                     json::object{{"Servers", std::move(servers)}, {"Index", call.view.raft_configuration_index()}});
}

Outcome raft_remove_peer(Call& call) {
  const std::string id = call.query.get("id");
  const std::string address = call.query.get("address");
  if (id.empty() && address.empty())
    return failure(400, "Must specify either ?id with the server's ID or ?address with IP:port of peer to remove");
  if (!id.empty() && !address.empty()) return failure(400, "Must specify only one of ?id or ?address");
  return RemovePeer{id, address};
}

Outcome raft_transfer_leadership(Call& call) {
  const std::string id = call.query.get("id");
  const std::string address = call.query.get("address");
  if (id.empty() && address.empty())
    return failure(400, "Must specify either ?id with the server's ID or ?address with IP:port of the new leader");
  if (!id.empty() && !address.empty()) return failure(400, "Must specify only one of ?id or ?address");
  RaftPeer from;
  std::optional<RaftPeer> to;
  for (const RaftPeer& peer : call.view.raft_peers()) {
    if (peer.leader) from = peer;
    if ((!id.empty() && peer.id == id) || (!address.empty() && peer.address == address)) to = peer;
  }
  if (!to)
    return failure(
        404, fmt::format("no Raft peer has the {} \"{}\"", id.empty() ? "address" : "id", id.empty() ? address : id));
  const auto shown = [](const RaftPeer& peer) { return json::object{{"ID", peer.id}, {"Address", peer.address}}; };
  const json::object body{{"From", shown(from)}, {"To", shown(*to)}, {"Noop", to->leader}, {"Err", nullptr}};
  if (to->leader) return json_answer(call, body);
  const bool pretty = call.query.pretty();
  return TransferLeadership{to->id, "", [body, pretty] { return json_answer(body, pretty); }};
}

// Not of a leader that is none any more: what others have acknowledged since would be missing.
Outcome snapshot_save(Call& call) {
  if (!call.query.flag("stale") && !call.request.verified)
    return call.view.is_raft_leader() ? Outcome{VerifyLeader{}} : Outcome{ToLeader{}};
  const std::string contact = std::to_string(last_contact_ms(call.view));
  const std::string known = knows_leader(call.view) ? "true" : "false";
  return SaveSnapshot{[contact, known](std::string archive) {
    std::string digest = "sha-256=" + describe::to_base64(server::sha256(archive));
    return Answer{200,
                  {{"Content-Type", "application/octet-stream"},
                   {"Digest", std::move(digest)},
                   {"X-Nomad-LastContact", contact},
                   {"X-Nomad-KnownLeader", known}},
                  std::move(archive)};
  }};
}

Outcome snapshot_restore(Call& call) {
  if (call.request.body.empty() && !call.request.body_follows)
    return failure(400, "the request body is empty, expected a snapshot archive");
  return RestoreArchive{call.request.body};
}

// Summaries are counted anew with each change of an allocation: there is nothing that could differ.
Outcome system_reconcile(Call&) { return Answer{}; }

// Everything that has ended, however lately, in as many entries of the log as that takes.
Outcome system_collect(Call& call) {
  auto garbage = server::garbage_of(call.state(), call.now.wall, server::at_once);
  const bool is_full = server::size_of(garbage) >= server::max_garbage_an_entry;
  Write write{std::move(garbage), [](std::uint64_t, const state::Applied& applied, const state::State&) {
                return applied.error.empty() ? Answer{} : failure(500, applied.error);
              }};
  write.then_again = is_full;
  return write;
}

// As Nomad's open edition answers: there is none, and none can be installed.
Outcome license(Call& call) {
  return call.request.method == "GET" ? Answer{204, {}, ""} : failure(501, "Nomad Enterprise only endpoint");
}

}  // namespace core::api
