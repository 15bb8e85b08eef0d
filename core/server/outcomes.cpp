// What comes of Raft's outputs: commands that were applied or refused, for those who wait for them and for the leader's
// own work.
#include <algorithm>
#include <iterator>
#include <utility>

#include "core/server/impl.hpp"
#include "core/state/watch.hpp"

namespace core::server {
namespace {

constexpr std::string_view node_allocs_key = "node:";  // core/state/watch.hpp

wire::rpc::FailureCode failure_code(state::ErrorCode code) {
  using Code = wire::rpc::FailureCode;
  return code == state::ErrorCode::node_not_found ? Code::node_not_found : Code::unavailable;
}

}  // namespace

void Server::Impl::digest(Now now, std::vector<Consensus::Output> outputs, Effects& effects) {
  // What is done about one output may add others; they come after those that are here already.
  if (digesting_) {
    for (auto& output : outputs) inbox_.push(std::move(output));
    return;
  }
  digesting_ = true;
  for (auto& output : outputs) digest_one(now, output, effects);
  while (!inbox_.empty()) {
    Consensus::Output output = inbox_.take();
    digest_one(now, output, effects);
  }
  digesting_ = false;
  if (is_established()) leadership_->get<Scheduling>().schedule(now, effects);
}

void Server::Impl::digest_one(Now now, Consensus::Output& output, Effects& effects) {
  base::visit(
      [&]<class T>(T& what) {
        if constexpr (std::same_as<T, Consensus::Applied>) {
          applied(now, what, effects);
        } else if constexpr (std::same_as<T, Consensus::ConfigurationCommitted>) {
          if (what.proposal) settled(now, *what.proposal, {.index = state().index()}, nullptr, effects);
          if (is_established()) leadership_->get<PeerSet>().reconcile(now, effects);
          continue_leave(now, effects);
        } else if constexpr (std::same_as<T, Consensus::ProposalFailed>) {
          settled(now, what.proposal, {.error = what.error, .code = what.code}, nullptr, effects);
        } else if constexpr (std::same_as<T, Consensus::ReadReady>) {
          if (const auto read = reads_.extract(what.read); !read.empty())
            effects.outputs.push_back(ReadReady{read.mapped()});
        } else if constexpr (std::same_as<T, Consensus::ReadRefused>) {
          if (const auto read = reads_.extract(what.read); !read.empty())
            effects.outputs.push_back(Refused{read.mapped(), what.error});
        } else if constexpr (std::same_as<T, Consensus::Send>) {
          if (is_beyond(what.to, what.message, effects)) return;
          std::optional<Address> to;
          if (const auto* member = membership_->find(what.to))
            to = member->rpc;
          else if (const auto* peer = consensus_->raft()->configuration().find(what.to))
            to = Address::parse(peer->address);
          const CommitMark mark = consensus_->mark_for(what.message);
          if (to)
            effects.outputs.push_back(
                Tell{*to, wire::rpc::RaftCarried{id_, what.to, std::move(what.message), own_cluster(), mark.term.value,
                                                 mark.index.value}});
        } else if constexpr (std::same_as<T, Consensus::LeadershipChanged>) {
          look_at_levels(effects);
          leadership_changed(now, effects);
          continue_leave(now, effects);
        } else if constexpr (std::same_as<T, Consensus::TransferEnded>) {
          transfer_ended(now, what.error, effects);
        } else if constexpr (std::same_as<T, Consensus::ConfigurationChanged>) {
          look_at_cluster(now, effects);
          look_at_levels(effects);
          continue_leave(now, effects);
        } else if constexpr (std::same_as<T, Consensus::TermReached>) {
          establish(now, effects);
        } else if constexpr (std::same_as<T, Consensus::StateReplaced>) {
          state_replaced(now, effects);
        } else if constexpr (std::same_as<T, Consensus::Broken>) {
          broken_ = true;
          effects.outputs.push_back(Broken{what.reason});
        }
      },
      output);
}

// Whoever waits for a row cannot be told which have changed: all look again.
void Server::Impl::state_replaced(Now now, Effects& effects) {
  for (std::size_t table = 0; table < state::table_count; ++table)
    effects.touched.push_back(state::watch::any_row(static_cast<state::Table>(table)));
  for (const std::string& node_id : alloc_waits_.nodes()) answer_waiting(now, node_id, effects);
}

void Server::Impl::applied(Now now, Consensus::Applied& applied, Effects& effects) {
  for (const state::Touched& row : applied.result.touched)
    if (row.table == state::Table::allocs && row.key.starts_with(node_allocs_key))
      answer_waiting(now, row.key.substr(node_allocs_key.size()), effects);
  if (is_established()) leadership_->applied(now, *applied.command, applied.result, effects);
  // Whoever asked for it makes the answer of it himself.
  const bool of_a_user = applied.proposal && writes_.contains(*applied.proposal);
  if (!applied.result.error.empty() && !of_a_user)
    log(effects, world::LogLevel::warn, "nomad.fsm", "a command was refused", {{"error", applied.result.error}});
  if (applied.proposal)
    settled(now, *applied.proposal, {applied.index, applied.result.error, failure_code(applied.result.code)},
            &applied.result, effects);
  std::ranges::move(applied.result.touched, std::back_inserter(effects.touched));
  if (!applied.result.replaced) return;
  state_replaced(now, effects);
  if (is_established()) start_over(now, effects);
}

// Whoever proposed it hears of it: a user, or a duty. `result` is there when it was applied.
void Server::Impl::settled(Now now, raft::ProposalId id, const Outcome& outcome, const state::Applied* result,
                           Effects& effects) {
  if (leadership_) leadership_->get<PeerSet>().settled(id, outcome.error, effects);
  if (const auto write = writes_.extract(id); !write.empty()) {
    if (result != nullptr || outcome.is_applied())
      effects.outputs.push_back(
          Committed{write.mapped(), outcome.index, result != nullptr ? *result : state::Applied{}});
    else
      effects.outputs.push_back(Refused{write.mapped(), outcome.error, false, outcome.code});
    return;
  }
  if (!leadership_) return;
  const auto proposal = leadership_->proposals.extract(id);
  if (proposal.empty()) return;
  settle(now, proposal.mapped(), outcome, effects);
}

void Server::Impl::settle(Now now, const Proposal& proposal, const Outcome& outcome, Effects& effects) {
  for (const Caller& caller : proposal.owed) {
    if (!outcome.is_applied())
      core::server::reply(caller, wire::rpc::Failure{outcome.error, outcome.code}, effects);
    else if (!proposal.then)
      core::server::reply(caller, wire::rpc::Done{outcome.index}, effects);
  }
  if (proposal.then) proposal.then(now, outcome, effects);
}

}  // namespace core::server

template class core::base::Variant<core::server::EventKinds>;
template class core::base::Variant<core::server::OutputKinds>;
