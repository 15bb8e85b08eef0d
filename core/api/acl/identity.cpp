#include "core/api/acl/identity.hpp"

#include <set>
#include <utility>

#include "core/keyring/identities.hpp"
#include "core/keyring/node_identities.hpp"

namespace core::api {
namespace {

// Each cache entry takes a few kilobytes.
constexpr std::size_t max_kept = 512;
constexpr std::string_view anonymous_policy = "anonymous";
// The policy that applies to every client. A client's other permissions depend on the allocations that it runs
// (needs.cpp).
constexpr const char* rules_for_nodes = R"(node { policy = "read" })";

std::shared_ptr<const acl::Rights> rights_of_nodes() {
  static const auto rights = [] {
    const std::vector rules{*acl::parse(rules_for_nodes)};
    return std::make_shared<const acl::Rights>(acl::Rights::of(rules));
  }();
  return rights;
}

// Skips policies and roles that have been deleted.
std::vector<state::Ref<model::AclPolicy>> policies_of(const state::State& state, const model::AclToken& token) {
  std::set<std::string> names(token.policies.begin(), token.policies.end());
  for (const std::string& id : token.roles)
    if (const auto role = state.row<state::AclRoles>(id)) names.insert(role->policies.begin(), role->policies.end());
  std::vector<state::Ref<model::AclPolicy>> out;
  for (const std::string& name : names)
    if (auto policy = state.row<state::AclPolicies>(name)) out.push_back(std::move(policy));
  return out;
}

bool is_for(const model::JobAcl& whom, const acl::Workload& workload) {
  const auto fits = [](const std::string& wanted, const std::string& own) { return wanted.empty() || wanted == own; };
  return whom.namespace_ == workload.namespace_ && fits(whom.job_id, workload.job_id) &&
         fits(whom.group, workload.group) && fits(whom.task, workload.task);
}

Holder holder_of_workload(const state::State& state, const keyring::Workload& shown) {
  return holder_of_task(state, {shown.namespace_, shown.job_id, shown.alloc->task_group, shown.task});
}

}  // namespace

std::shared_ptr<const acl::Rights> all_rights() {
  static const auto rights = std::make_shared<const acl::Rights>(acl::Rights::management());
  return rights;
}

std::expected<Holder, std::string> holder_of(const state::State& state, std::string_view secret, WallTime now) {
  if (secret.empty()) {
    model::AclToken everybody;
    everybody.policies = {std::string(anonymous_policy)};
    return Holder{nullptr, {}, policies_of(state, everybody)};
  }
  if (secret.find('.') != std::string_view::npos) {
    if (const auto workload = keyring::workload_of(state, secret, now)) return holder_of_workload(state, *workload);
    return std::unexpected("Permission denied");
  }
  auto token = state.token_by_secret(secret);
  if (token == nullptr) return std::unexpected("ACL token not found");
  if (token->is_expired(now)) return std::unexpected("ACL token expired");
  auto policies = policies_of(state, *token);
  return Holder{std::move(token), {}, std::move(policies)};
}

Holder holder_of_task(const state::State& state, acl::Workload task) {
  Holder out{nullptr, std::move(task), {}};
  state.rows<state::AclPolicies>("", [&](const auto& policy) {
    if (policy->job_acl && is_for(*policy->job_acl, *out.workload)) out.policies.push_back(policy);
    return true;
  });
  return out;
}

bool is_unknown_token(const state::State& state, std::string_view secret) {
  return !secret.empty() && !secret.contains('.') && state.token_by_secret(secret) == nullptr;
}

std::expected<Identity, std::string> Identities::of(const state::State& state, std::string_view secret, WallTime now) {
  if (const auto end = secret.find('/'); end != std::string_view::npos) {
    const auto node = state.node(secret.substr(0, end));
    if (node != nullptr && secret == model::secret_of_node(node->id, node->secret_id))
      return Identity{rights_of_nodes(), nullptr, {}, node->id};
  }
  if (const auto shown = keyring::node_identity(state, secret, now))
    return state.node(shown->node_id) != nullptr
               ? std::expected<Identity, std::string>(Identity{rights_of_nodes(), nullptr, {}, shown->node_id})
               : std::unexpected("Permission denied");
  auto holder = holder_of(state, secret, now);
  if (!holder) return std::unexpected(std::move(holder.error()));
  return of(std::move(*holder));
}

Identity Identities::of(Holder holder) {
  const auto made = [&](std::shared_ptr<const acl::Rights> rights) {
    return Identity{std::move(rights), std::move(holder.token), std::move(holder.workload)};
  };
  if (holder.token != nullptr && holder.token->is_management()) return made(all_rights());
  std::string key;
  for (const auto& policy : holder.policies) key += policy->name + "@" + std::to_string(policy->modify_index) + " ";
  if (const auto known = by_policies_.find(key); known != by_policies_.end()) return made(known->second);
  std::vector<acl::Policy> rules;
  // Stored policies were valid when written, but another release may fail to parse one. Such a policy allows nothing.
  for (const auto& policy : holder.policies)
    if (auto read = acl::parse(policy->rules)) rules.push_back(std::move(*read));
  auto rights = std::make_shared<const acl::Rights>(acl::Rights::of(rules));
  if (by_policies_.size() >= max_kept) by_policies_.clear();
  by_policies_.emplace(std::move(key), rights);
  return made(std::move(rights));
}

}  // namespace core::api
