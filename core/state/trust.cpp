// The members of a managed cluster. Tokens are counted here, so that two machines cannot both take the last use.
#include <algorithm>

#include <fmt/format.h>

#include "core/state/apply.hpp"

namespace core::state {

Apply::Error Apply::on(const SetClusterTrust& command) {
  const auto* const row = tables_.rows<ClusterTrusts>().find("trust");
  if (command.trust.modify_index != (row != nullptr ? row->value->modify_index : 0))
    return with_code(ErrorCode::conflict, "the cluster's CAs or servers have changed meanwhile");
  if (command.trust.authorities.empty()) return "a managed cluster needs a CA";
  model::ClusterTrust trust = command.trust;
  for (const model::ClusterMember& member : command.members) {
    if (member.server) trust.servers.push_back(member.key_id);
    put_row<ClusterMembers>(member);
  }
  put_row<ClusterTrusts>(std::move(trust));
  return {};
}

Apply::Error Apply::on(const AddMember& command) {
  const model::ClusterMember& member = command.member;
  const auto* const row = tables_.rows<ClusterTrusts>().find("trust");
  if (row == nullptr) return "the cluster is not managed";
  if (std::ranges::count(row->value->revoked, member.key_id, &model::RevokedKey::key_id) != 0)
    return "this machine was removed from the cluster; run `nomad cluster reset` on it before it joins again";
  const auto* const token = tables_.rows<JoinTokens>().find(member.token_id);
  if (token == nullptr && !member.token_id.empty()) return "the join token was revoked";
  if (const auto* const known = tables_.rows<ClusterMembers>().find(member.key_id))
    return known->value->server == member.server ? "" : "this machine has joined in another role; let it leave first";
  if (token != nullptr && token->value->max_uses != 0 && token->value->uses >= token->value->max_uses)
    return "the join token is used up; create another with `nomad cluster token create`";
  for (auto other = tables_.rows<ClusterMembers>().begin(); !other.at_end(); ++other)
    if (other->value.value->name == member.name)
      return fmt::format(
          "the name \"{0}\" is taken; choose another with -name, or run `nomad cluster leave {0}` on a server if that "
          "machine is gone",
          member.name);

  if (token != nullptr) {
    model::JoinToken used = *token->value;
    ++used.uses;
    put_row<JoinTokens>(std::move(used));
  }
  if (command.token) put_row<AclTokens>(*command.token);
  if (member.server) return on(SetClusterTrust{*row->value, {member}});
  put_row<ClusterMembers>(member);
  return {};
}

Apply::Error Apply::on(const RenewCertificates& command) {
  for (model::ClusterMember renewed : command.members) {
    const auto* const row = tables_.rows<ClusterMembers>().find(renewed.key_id);
    if (row != nullptr && row->value->modify_index == renewed.modify_index) put_row<ClusterMembers>(std::move(renewed));
  }
  return {};
}

Apply::Error Apply::on(const RemoveMember& command) {
  const auto* const row = tables_.rows<ClusterMembers>().find(command.key_id);
  const auto* const trusted = tables_.rows<ClusterTrusts>().find("trust");
  if (row == nullptr || trusted == nullptr) return {};
  model::ClusterMember member = *row->value;
  if (command.only_marks) {
    member.leaving = true;
    put_row<ClusterMembers>(std::move(member));
    return {};
  }
  model::ClusterTrust trust = *trusted->value;
  std::erase(trust.servers, member.key_id);
  if (member.server && !trust.gossip_keyring.empty()) trust.gossip_keyring_exposed = true;
  trust.revoked.push_back({member.key_id, trust.authorities.back().generation});
  put_row<ClusterTrusts>(std::move(trust));
  erase_row<ClusterMembers>(member.key_id);
  if (tables_.rows<AclTokens>().contains(member.accessor_id)) erase_row<AclTokens>(member.accessor_id);
  // The machine knows its token, and could join with a new key.
  if (member.server && tables_.rows<JoinTokens>().contains(member.token_id)) erase_row<JoinTokens>(member.token_id);
  return {};
}

// A restore must not undo a revocation, revive a token or replace the CA, so it leaves these tables as they were.
void Apply::keep_trust(const Tables& replaced) {
  TableList<ClusterTrusts, ClusterMembers, JoinTokens>::for_each([&]<class Of>(Of) {
    const auto restored = tables_.rows<Of>();
    for (auto row = restored.begin(); !row.at_end(); ++row) {
      tables_.erase<Of>(row->key);
      if constexpr (std::same_as<Of, ClusterMembers>)
        if (replaced.index_of(Of::id) != 0) tables_.erase<AclTokens>(row->value.value->accessor_id);
    }
    for (auto row = replaced.rows<Of>().begin(); !row.at_end(); ++row) {
      tables_.put<Of>(row->value.value);
      if constexpr (std::same_as<Of, ClusterMembers>)
        if (const auto* const token = replaced.rows<AclTokens>().find(row->value.value->accessor_id))
          tables_.put<AclTokens>(token->value);
    }
    tables_.set_index(Of::id, replaced.index_of(Of::id));
    return true;
  });
}

}  // namespace core::state
