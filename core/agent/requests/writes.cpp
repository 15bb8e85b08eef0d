#include "core/agent/requests/writes.hpp"

#include "core/state/rows.hpp"

#include <memory>
#include <utility>

namespace core::agent {
namespace {

constexpr std::uint32_t max_writes = 32;    // attempts per request when writes conflict
constexpr Duration transfer_pause = 100ms;  // retry delay during a leadership transfer
constexpr std::size_t max_waiting_for_row = 256;
// This timeout matters when the leader's own disk hangs. If the leader loses quorum, Raft rejects the read much
// earlier.
constexpr Duration read_timeout = 1min;

// The state stores these rows without checking them, so a handler must have seen every earlier write of its row.
// Otherwise an update could bring back a token that was just deleted. Roles and root keys are reserved as a whole
// table, because names must be unique and only one key may be active.
std::optional<std::pair<state::Table, std::string>> row_to_reserve(const state::Command& command) {
  const auto* const put = base::get_if<state::PutRows>(&command);
  const auto* const deleted = base::get_if<state::DeleteRows>(&command);
  const auto* const rows = put != nullptr ? &put->rows : deleted != nullptr ? &deleted->rows : nullptr;
  if (rows == nullptr || rows->empty()) return std::nullopt;
  auto row = state::row_of(rows->front().record);
  using enum state::Table;
  if (row.first == acl_roles || row.first == root_keys) return std::pair(row.first, std::string());
  if (row.first == acl_tokens || row.first == auth_methods || row.first == binding_rules) return row;
  return std::nullopt;
}

}  // namespace

void Writes::on(Turn& turn, const Routed<api::Write>& routed) {
  struct Open {
    ApiRequest request;
    api::Write write;  // its command has been moved into `question`
  };
  const auto row = row_to_reserve(routed.what.command);
  if (row && !reserved_.try_emplace(*row).second) {
    std::vector<ApiRequest>& waiting = reserved_.at(*row);
    if (waiting.size() < max_waiting_for_row) return waiting.push_back(std::move(routed.request));
    return replies_.fail(turn, routed.request.caller, 429, "too many concurrent writes of this object");
  }
  server::WriteRequested question{{}, std::make_shared<const state::Command>(std::move(routed.what.command))};
  routed.what.command = state::Command(state::DeleteEvals{});  // cheaper to move than what is left of a job
  ++open_writes_;
  server_.ask<server::Committed>(
      turn, calls_, parts::Wait::without_limit("a Raft commit"), std::move(question),
      [this, row, open = std::make_shared<Open>(Open{std::move(routed.request), std::move(routed.what)})](
          Turn& later, OrRefused<server::Committed>& done) {
        --open_writes_;
        std::vector<ApiRequest> waiting;
        if (row) waiting = std::move(reserved_.extract(*row).mapped());
        if (done)
          committed(later, open->request, open->write, *done);
        else
          refused(later, open->request, done.error());
        for (ApiRequest& request : waiting) later.route(std::move(request));
      });
}

void Writes::committed(Turn& turn, ApiRequest& request, const api::Write& write, const server::Committed& done) {
  const std::string& error = done.applied.error;
  const bool may_repeat = (write.again_when_refused || write.then_again) && ++request.writes < max_writes;
  if (error.empty()) request.audit_facts = write.audit_facts;
  if (write.next != nullptr) {
    request.request.next = write.next;
    request.request.step_result = {};
    if (!error.empty()) request.request.step_result = std::unexpected(error);
    return turn.route(std::move(request));
  }
  if (may_repeat && (write.then_again || !error.empty())) return turn.route(std::move(request));
  turn.carry_out(request, write.answer(done.index, done.applied, done.earlier ? *done.earlier : server_->state()));
}

void Writes::refused(Turn& turn, ApiRequest& request, const server::Refused& refusal) {
  if (refusal.code == wire::rpc::FailureCode::leadership_transfer && held_.can_hold(turn.now, request))
    return held_.retry_after(turn.now, std::move(request), transfer_pause);
  replies_.fail(turn, request.caller, refusal.bad_request ? 400 : 500, refusal.error);
}

void Writes::on(Turn& turn, const Routed<api::VerifyLeader>& routed) {
  if (open_writes_ + reads_.size() >= max_waiting_requests)
    return replies_.fail(turn, routed.request.caller, 429, "too many consistent reads");
  const std::uint64_t id = ++last_read_;
  Read& read = reads_.emplace(id, Read{std::move(routed.request), Calls::Owner(table_)}).first->second;
  server_.ask<server::ReadReady>(turn, read.calls, {"a quorum to confirm the leadership", read_timeout},
                                 server::ReadRequested{}, [this, id](Turn& later, OrRefused<server::ReadReady>& ready) {
                                   ApiRequest request = std::move(reads_.at(id).request);
                                   reads_.erase(id);
                                   // There may be a new leader, or this server may be re-elected shortly.
                                   if (!ready) return later.carry_out(request, api::ToLeader{});
                                   request.request.verified = true;
                                   later.route(std::move(request));
                                 });
}

void Writes::on(Turn&, const CallersLeft& left) {
  std::erase_if(reads_, [&](const auto& entry) { return left.includes(entry.second.request.caller); });
}

}  // namespace core::agent
