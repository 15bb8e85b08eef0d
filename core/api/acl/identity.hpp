// The identity and rights of an API caller.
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

/// The rights of every caller when ACLs are disabled.
std::shared_ptr<const acl::Rights> all_rights();

struct Identity {
  std::shared_ptr<const acl::Rights> rights = all_rights();
  state::Ref<model::AclToken> token;      // null if no token was presented or ACLs are disabled
  std::optional<acl::Workload> workload;  // set if a task presented its workload identity
  std::string node_id{};                  // set if a client presented its node identity or secret
};

/// The token or workload that a secret belongs to, and the policies that apply to it.
struct Holder {
  state::Ref<model::AclToken> token;
  std::optional<acl::Workload> workload;
  std::vector<state::Ref<model::AclPolicy>> policies;  // all policies that apply, without duplicates
};
/// Resolves a secret. An empty secret gets the "anonymous" policy. Errors use Nomad's text.
std::expected<Holder, std::string> holder_of(const state::State& state, std::string_view secret, WallTime now);
/// Returns the policies that apply to a task.
Holder holder_of_task(const state::State& state, acl::Workload task);
/// Whether the secret looks like an ACL token but is not in the state.
bool is_unknown_token(const state::State& state, std::string_view secret);

/// Resolves callers to identities, and caches the rights of each set of policies.
class Identities {
 public:
  std::expected<Identity, std::string> of(const state::State& state, std::string_view secret, WallTime now);
  Identity of(Holder holder);

 private:
  std::map<std::string, std::shared_ptr<const acl::Rights>> by_policies_;
};

}  // namespace core::api
