// Who calls the API, and what they may do.
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/acl/rights.hpp"
#include "core/state/state.hpp"

namespace core::api {

/// Where ACLs are off, everybody may do everything.
std::shared_ptr<const acl::Rights> all_rights();

struct Identity {
  std::shared_ptr<const acl::Rights> rights = all_rights();
  state::Ref<model::AclToken> token;      // null: nobody has shown one, or there are no ACLs
  std::optional<acl::Workload> workload;  // a task that shows its workload identity
  std::string node_id{};                  // a client that shows its node's identity or secret
};

/// What is known of whoever shows a secret.
struct Holder {
  state::Ref<model::AclToken> token;
  std::optional<acl::Workload> workload;
  std::vector<state::Ref<model::AclPolicy>> policies;  // that are theirs by any way, each once
};
/// An empty secret is everybody's: the policy "anonymous" says what it allows. The error is Nomad's.
std::expected<Holder, std::string> holder_of(const state::State& state, std::string_view secret, WallTime now);
/// Whether the secret has the form of an ACL token's, and the state has no such token.
bool is_unknown_token(const state::State& state, std::string_view secret);

/// Finds out who calls. What the same policies allow is worked out once.
class Identities {
 public:
  std::expected<Identity, std::string> of(const state::State& state, std::string_view secret, WallTime now);
  Identity of(Holder holder);

 private:
  std::map<std::string, std::shared_ptr<const acl::Rights>> by_policies_;
};

}  // namespace core::api
