// Routes for ACL policies and roles.
#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/acl/policy.hpp"
#include "core/api/acl/acl_shapes.hpp"
#include "core/api/acl/identity.hpp"
#include "core/api/call.hpp"
#include "core/api/jobs/spec.hpp"
#include "core/api/routes.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace watch = state::watch;
using state::Table;

constexpr std::string_view anonymous = "anonymous";

std::string why_no_policy(const model::AclPolicy& policy) {
  std::vector<std::string> errors;
  if (!is_plain_name(policy.name)) errors.push_back(fmt::format("invalid name '{}'", policy.name));
  if (const auto rules = acl::parse(policy.rules); !rules)
    errors.push_back(fmt::format("failed to parse rules: {}", rules.error()));
  if (policy.description.size() > longest_description)
    errors.push_back(fmt::format("description longer than {}", longest_description));
  if (policy.job_acl) {
    const model::JobAcl& job = *policy.job_acl;
    if (!job.job_id.empty() && job.namespace_.empty()) errors.emplace_back("namespace must be set to set job ID");
    if (!job.group.empty() && job.job_id.empty()) errors.emplace_back("job ID must be set to set group");
    if (!job.task.empty() && job.group.empty()) errors.emplace_back("group must be set to set task");
  }
  return errors.empty() ? "" : errors_text(errors);
}

/// Returns the names of the caller's policies, or nullopt if the caller may see all policies.
std::optional<std::set<std::string>> own_policies(const Call& call) {
  if (call.identity.rights->is_management()) return std::nullopt;
  std::set<std::string> out;
  if (call.identity.workload) {
    const Holder task = holder_of_task(call.state(), *call.identity.workload);
    for (const auto& policy : task.policies) out.insert(policy->name);
  }
  if (call.identity.token == nullptr) return out;
  out.insert(call.identity.token->policies.begin(), call.identity.token->policies.end());
  for (const std::string& id : call.identity.token->roles)
    if (const auto role = call.state().row<state::AclRoles>(id))
      out.insert(role->policies.begin(), role->policies.end());
  return out;
}

/// With the parameter `variable`, the row also says whether this policy alone allows reading that path.
boost::json::value listed_policy_json(const Call& call, const model::AclPolicy& policy) {
  boost::json::value out = policy_json(policy, Shown::in_list);
  constexpr std::size_t steps_to_parse_a_byte = 100;
  if (!call.query.has("variable") || !call.budget.spend(steps_to_parse_a_byte * policy.rules.size())) return out;
  const auto rules = acl::parse(policy.rules);
  out.get_object()["ReadsVariable"] =
      rules && acl::Rights::of({&*rules, 1}).on_variable(call.namespace_(), call.query.get("variable")).may("read");
  return out;
}

bool holds_role(const Call& call, const std::string& id) {
  if (call.identity.rights->is_management()) return true;
  return call.identity.token != nullptr &&
         std::ranges::find(call.identity.token->roles, id) != call.identity.token->roles.end();
}

state::Ref<model::AclRole> role_named(const state::State& state, std::string_view name) {
  state::Ref<model::AclRole> out;
  state.rows<state::AclRoles>("", [&](const auto& role) {
    if (role->name == name) out = role;
    return out == nullptr;
  });
  return out;
}

Outcome shown_role(Call& call, const state::Ref<model::AclRole>& role) {
  if (role == nullptr)
    return read(call, index_of(call, Table::acl_roles), {everything(Table::acl_roles)},
                [] { return failure(404, "ACL role not found"); });
  if (!holds_role(call, role->id)) return denied_without("a management token");
  return read(call, role->modify_index, {watch::row<state::AclRoles>(role->id)},
              [&] { return json_answer(call, role_json(*role)); });
}

}  // namespace

Outcome acl_policies_list(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const auto own = own_policies(call);
  return read(call, index_of(call, Table::acl_policies), {everything(Table::acl_policies)}, [&] {
    call.state().rows<state::AclPolicies>(call.query.get("prefix"), [&](const auto& policy) {
      if (!own || own->contains(policy->name))
        page->add(*policy, policy->name, policy->create_index,
                  [&call, policy] { return listed_policy_json(call, *policy); });
      return true;
    });
    return page->answer(call);
  });
}

Outcome acl_policy_read(Call& call) {
  const auto own = own_policies(call);
  if (call.id != anonymous && own && !own->contains(call.id)) return denied_without("a management token");
  const auto policy = call.state().row<state::AclPolicies>(call.id);
  const std::uint64_t index = policy != nullptr ? policy->modify_index : index_of(call, Table::acl_policies);
  return read(call, index, {watch::row<state::AclPolicies>(call.id)}, [&] {
    return policy != nullptr ? json_answer(call, policy_json(*policy, Shown::whole))
                             : failure(404, "ACL policy not found");
  });
}

Outcome acl_policy_write(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  auto policy = policy_of_json(*body);
  if (!policy) return failure(400, policy.error());
  if (policy->name != call.id) return failure(400, "ACL policy name does not match request path");
  if (const std::string why = why_no_policy(*policy); !why.empty())
    return failure(400, fmt::format("policy 0 invalid: {}", why));
  return Write{state::PutRows{{row_entry<state::AclPolicyRecord>(std::move(*policy))}, call.now.wall}, done()};
}

Outcome acl_policy_delete(Call& call) {
  model::AclPolicy policy;
  policy.name = call.id;
  return Write{state::DeleteRows{{row_entry<state::AclPolicyRecord>(std::move(policy))}, call.now.wall}, done()};
}

Outcome acl_roles_list(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  return read(call, index_of(call, Table::acl_roles), {everything(Table::acl_roles)}, [&] {
    call.state().rows<state::AclRoles>(id_prefix(call), [&](const auto& role) {
      if (holds_role(call, role->id))
        page->add(*role, role->id, role->create_index, [role] { return role_json(*role); });
      return true;
    });
    return page->answer(call);
  });
}

Outcome acl_role_read(Call& call) { return shown_role(call, call.state().row<state::AclRoles>(call.id)); }

Outcome acl_role_read_by_name(Call& call) { return shown_role(call, role_named(call.state(), call.id)); }

Outcome acl_role_write(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  auto role = role_of_json(*body);
  if (!role) return failure(400, role.error());
  if (!call.id.empty() && role->id != call.id) return failure(400, "ACL role ID does not match request path");
  std::vector<std::string> errors;
  if (!is_plain_name(role->name)) errors.push_back(fmt::format("invalid name '{}'", role->name));
  if (role->description.size() > longest_description)
    errors.push_back(fmt::format("description longer than {}", longest_description));
  if (role->policies.empty()) errors.emplace_back("at least one policy should be specified");
  if (!errors.empty()) return failure(400, fmt::format("role 0 invalid: {}", errors_text(errors)));
  const auto same_name = role_named(call.state(), role->name);
  if (same_name != nullptr && same_name->id != role->id)
    return failure(400, fmt::format("role with name {} already exists", role->name));
  if (!role->id.empty() && call.state().row<state::AclRoles>(role->id) == nullptr)
    return failure(400, fmt::format("cannot find role {}", role->id));
  for (const std::string& name : role->policies)
    if (call.state().row<state::AclPolicies>(name) == nullptr)
      return failure(400, fmt::format("cannot find policy {}", name));
  if (role->id.empty()) role->id = call.rng.uuid();
  auto answer = [id = role->id, pretty = call.query.pretty()](std::uint64_t index, const state::Applied& applied,
                                                              const state::State& state) {
    const auto stored = state.row<state::AclRoles>(id);
    if (!applied.error.empty() || stored == nullptr) return failure(500, applied.error);
    return written(role_json(*stored).get_object(), index, pretty);
  };
  return Write{state::PutRows{{row_entry<state::AclRoleRecord>(std::move(*role))}, call.now.wall}, std::move(answer)};
}

Outcome acl_role_delete(Call& call) {
  if (call.state().row<state::AclRoles>(call.id) == nullptr) return failure(404, "ACL role not found");
  model::AclRole role;
  role.id = call.id;
  return Write{state::DeleteRows{{row_entry<state::AclRoleRecord>(std::move(role))}, call.now.wall}, done()};
}

}  // namespace core::api
