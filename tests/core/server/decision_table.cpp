#include "tests/core/server/decision_table.hpp"

#include <map>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/describe/text.hpp"

namespace tests {
namespace {

using core::describe::text_of;
using Words = std::vector<std::string>;

void add_words(Words& out, const std::vector<model::Evaluation>& evals) {
  for (const model::Evaluation& eval : evals)
    out.push_back(fmt::format("evaluate {} ({})", eval.job_id, text_of(eval.triggered_by)));
}

void add_words(Words& out, const state::UpdateDesiredTransition& command) {
  std::map<std::string, int> counts;
  for (const auto& [id, wish] : command.transitions) {
    if (wish.migrate) ++counts[*wish.migrate ? "migrate" : "stay"];
    if (wish.reschedule) ++counts["reschedule"];
    if (wish.restart_turn) ++counts[wish.has_restart_turn() ? "give turn" : "end turn"];
  }
  for (const auto& [what, count] : counts) out.push_back(fmt::format("{} {}", what, count));
  add_words(out, command.evals);
}

void add_words(Words& out, const state::UpdateRebalance& command) {
  for (const state::MoveChange& change : command.moves)
    out.push_back(fmt::format("move {} {}", change.move, text_of(change.status)));
  if (command.status != model::RebalanceStatus::running) out.emplace_back(text_of(command.status));
}

void add_words(Words& out, const state::ChangeGates& command) {
  for (const state::GateChange& change : command.changes)
    out.push_back(fmt::format("{} to {}", change.job_id, text_of(change.stage)));
}

void add_words(Words& out, const state::PutRows& command) {
  for (const state::SnapshotEntry& row : command.rows)
    out.push_back(fmt::format("put {} key", text_of(core::base::get<state::RootKeyRecord>(row.record).key->state)));
}

void add_words(Words& out, const state::UpdateDeployment& command) {
  out.push_back(command.change->status_description);
}

void add_words(Words& out, const state::SetClusterTrust& command) {
  const auto trusted = std::ranges::count(command.trust.authorities, false, &model::CertificateAuthority::retired);
  out.push_back(fmt::format("trust {} CAs", trusted));
}

void add_words(Words& out, const state::UpdateEvals& command) { add_words(out, command.evals); }
void add_words(Words& out, const state::DrainNode& command) { out.push_back("end drain of " + command.node_id); }
void add_words(Words& out, const state::PromoteDeployment& /*command*/) { out.emplace_back("promote"); }
void add_words(Words& out, const state::LaunchJob& command) {
  out.push_back(command.child ? command.child->id : "skip");
}
void add_words(Words& out, const state::ChangeCsiClaim& command) { out.emplace_back(text_of(command.claim.state)); }
void add_words(Words& out, const state::ChangeVariable& command) { out.push_back("reseal " + command.variable.path); }
void add_words(Words& out, const state::DeleteRows& command) {
  out.push_back(fmt::format("delete {}", command.rows.size()));
}
void add_words(Words& out, const state::DeregisterJob& command) {
  out.push_back((command.purge ? "purge " : "stop ") + command.job_id);
}
void add_words(Words& out, const state::DeregisterNodes& command) { out.push_back("purge " + command.node_ids.at(0)); }
void add_words(Words& out, const state::RenewCertificates& command) {
  out.push_back(fmt::format("renew {}", command.members.size()));
}

}  // namespace

std::string words_of(const core::server::Decision& decision) {
  Words out;
  const auto add = [&](const auto& command) {
    if constexpr (requires { add_words(out, command); })
      add_words(out, command);
    else
      out.emplace_back("another command");
  };
  for (const state::Command& command : decision.commands) core::base::visit(add, command);
  if (decision.call) out.emplace_back("call");
  if (decision.computation) out.push_back(decision.computation->label);
  return fmt::to_string(fmt::join(out, ", "));
}

}  // namespace tests
