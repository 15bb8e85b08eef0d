#include "core/agent/requests/server_requests.hpp"
#include "core/base/base64.hpp"
#include "core/server/archive/restored_jobs.hpp"

#include <memory>
#include <utility>

#include <boost/json/serialize.hpp>

namespace core::agent {
namespace {

gossip::KeyOperation operation_of(api::GossipKeys::Operation operation) {
  switch (operation) {
    case api::GossipKeys::Operation::install:
      return gossip::KeyOperation::install;
    case api::GossipKeys::Operation::use:
      return gossip::KeyOperation::use;
    case api::GossipKeys::Operation::remove:
      return gossip::KeyOperation::remove;
    case api::GossipKeys::Operation::list:
      break;
  }
  return gossip::KeyOperation::list;
}

// As in Nomad, there is no body, unless the operator has something to decide.
api::Answer restore_answer(const server::Committed& done) {
  api::Answer out{200, {{"X-Nomad-Index", std::to_string(done.index)}}, ""};
  if (done.applied.touched.empty()) return out;
  out.headers["Content-Type"] = "application/json";
  out.body = boost::json::serialize(server::restore_report(done.applied.touched));
  return out;
}

}  // namespace

template <class Answer, class Question, class Reply>
void ServerRequests::ask(Turn& turn, const Caller& caller, Calls::Owner& owner, parts::Wait wait, Question question,
                         Reply reply) {
  server_.ask<Answer>(turn, owner, std::move(wait), std::move(question),
                      [this, caller, reply = std::move(reply)](Turn& later, OrRefused<Answer>& answer) {
                        if (answer) return replies_.answer(later, caller, reply(*answer));
                        replies_.fail(later, caller, answer.error().bad_request ? 400 : 500, answer.error().error);
                      });
}

void ServerRequests::on(Turn& turn, const Routed<api::ForceLeave>& routed) {
  server_.feed(turn, server::ForceLeaveRequested{routed.what.node, routed.what.prune});
  replies_.answer(turn, routed.request.caller, {});
}

void ServerRequests::on(Turn& turn, const Routed<api::SetSchedulers>& routed) {
  server_.feed(turn, server::SettingsChanged{.schedulers = std::move(routed.what.workers)});
  replies_.answer(turn, routed.request.caller, std::move(routed.what.answer));
}

// No timeout is needed here, because the gossip query has its own.
void ServerRequests::on(Turn& turn, const Routed<api::GossipKeys>& routed) {
  api::GossipKeys& what = routed.what;
  const Caller& caller = routed.request.caller;
  ask<server::KeysDone>(
      turn, caller, replies_.calls_for(caller), parts::Wait::without_limit("responses to a gossip keyring query"),
      server::KeysRequested{{}, operation_of(what.operation), std::move(what.key), what.relay_factor},
      [reply = std::move(what.answer)](server::KeysDone& done) {
        return reply({done.tally.nodes, std::move(done.tally.messages), std::move(done.tally.keys)}, done.error);
      });
}

void ServerRequests::on(Turn& turn, const Routed<api::RemovePeer>& routed) {
  ask<server::Committed>(turn, routed.request.caller, calls_, parts::Wait::without_limit("the removal of a Raft peer"),
                         server::RemovePeerRequested{{}, routed.what.id, routed.what.address},
                         [](const server::Committed&) { return api::Answer{}; });
}

void ServerRequests::on(Turn& turn, const Routed<api::TransferLeadership>& routed) {
  ask<server::Committed>(turn, routed.request.caller, calls_, parts::Wait::without_limit("the leadership transfer"),
                         server::TransferRequested{{}, routed.what.id, routed.what.address},
                         [reply = std::move(routed.what.answer)](const server::Committed&) { return reply(); });
}

void ServerRequests::on(Turn& turn, const Routed<api::SaveSnapshot>& routed) {
  const Caller& caller = routed.request.caller;
  const bool is_paced =
      caller.is_another_agent() ? routed.request.request.headers.contains(paced_header) : !caller.is_local();
  server_.ask<server::SnapshotSaved>(
      turn, replies_.calls_for(caller), {"the snapshot to be saved", longest_archive_call},
      server::SnapshotRequested{.in_pieces = true},
      [this, caller, is_paced, head = routed.what.answer("")](Turn& later, OrRefused<server::SnapshotSaved>& saved) {
        if (!saved) return replies_.fail(later, caller, 500, saved.error().error);
        api::Answer answer = head;
        answer.headers["Digest"] = "sha-256=" + base::to_base64(saved->pieces->sha256);
        if (is_paced && saved->pieces->bytes.size() > first_archive_part_bytes)
          return archives_.send(later, caller, std::move(answer), saved->pieces);
        answer.body = saved->pieces->bytes.whole();
        replies_.answer(later, caller, std::move(answer));
      });
}

void ServerRequests::on(Turn& turn, const Routed<api::RestoreArchive>& routed) {
  const Caller& caller = routed.request.caller;
  if (routed.request.offers_body_parts()) return archives_.receive(turn, caller);
  if (routed.request.request.body_follows) return replies_.answer(turn, caller, {100, {}, ""});
  restore(turn, caller, {.archive = std::make_shared<const std::string>(std::move(routed.what.archive))});
}

void ServerRequests::on(Turn& turn, const CallerSent& sent) {
  if (auto archive = archives_.take(turn, sent)) restore(turn, sent.caller, {.pieces = std::move(archive)});
}

void ServerRequests::restore(Turn& turn, const Caller& caller, server::RestoreRequested request) {
  ask<server::Committed>(turn, caller, calls_, parts::Wait::without_limit("the snapshot to be restored"),
                         std::move(request), &restore_answer);
}

}  // namespace core::agent
