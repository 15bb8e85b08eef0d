#include "core/server/leader/server_hints.hpp"

#include <fmt/format.h>

#include "core/server/leader/leader_role.hpp"
#include "core/state/arrivals.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/server_hint.hpp"

namespace core::server {
namespace {

constexpr Duration first_hint_after = 5s;
constexpr Duration between_hint_rounds = 15s;
constexpr Duration between_hint_steps = 250ms;
constexpr std::size_t nodes_a_hint_step = 512;
constexpr std::size_t hints_a_step = 16;
constexpr Duration hint_timeout = 3s;

bool is_out_of_contact(model::NodeStatus status) {
  return status == model::NodeStatus::down || status == model::NodeStatus::disconnected;
}

}  // namespace

void ServerHints::begin(Now now, Effects&) {
  if (trust::trust_of(leader_.state()) != nullptr) step_at_ = now.instant + first_hint_after;
}

void ServerHints::applied(Now now, const state::Command& command, const state::Applied&, Effects&) {
  const auto* const update = base::get_if<state::UpdateNodeStatus>(&command);
  if (update == nullptr || !is_out_of_contact(update->status) || trust::trust_of(leader_.state()) == nullptr) return;
  needs_round_ = true;
  step_at_ = std::min(step_at_, now.instant + first_hint_after);
}

bool ServerHints::needs_hint(const model::Node& node) const {
  if (node.name == leader_.config().node_name || state::is_awaited(node) || !Address::parse(node.http_addr))
    return false;
  return is_out_of_contact(node.status) || !leader_.leadership()->get<Nodes>().has_heard(node.id);
}

void ServerHints::wake(Now now, Effects& effects) {
  if (step_at_ > now.instant) return;
  std::size_t visited = 0;
  std::size_t sent = 0;
  const auto visit = [&](const state::Ref<model::Node>& node) {
    if (++visited > nodes_a_hint_step || sent == hints_a_step) {
      next_node_ = node->id;
      return false;
    }
    if (!needs_hint(*node)) return true;
    needs_round_ = true;
    ++sent;
    send(*node, effects);
    return true;
  };
  leader_.state().nodes_from("", visit, std::exchange(next_node_, ""));
  step_at_ = now.instant + between_hint_steps;
  if (!next_node_.empty()) return;
  step_at_ = std::exchange(needs_round_, false) ? now.instant + between_hint_rounds : Instant::never();
  hint_.clear();
}

// A node chooses its own address. Nothing is sent there unless a member of the cluster answers.
void ServerHints::send(const model::Node& node, Effects& effects) {
  if (hint_.empty())
    hint_ = trust::server_hint(leader_.state(), leader_.config().rpc_advertise, certificate_secret(leader_));
  world::CallHttp call{.method = "PUT",
                       .url = fmt::format("https://{}{}", node.http_addr, trust::server_hint_route),
                       .body = hint_,
                       .tls = {.server_name = "*"},
                       .timeout = hint_timeout,
                       .answer_limit = 1};
  for (const model::CertificateAuthority& authority : trust::trust_of(leader_.state())->authorities)
    call.tls.ca_pem += authority.certificate;
  leader_.call_http(call, [](Now, const world::HttpAnswered&, Effects&) {}, effects);
}

}  // namespace core::server
