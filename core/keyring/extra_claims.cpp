#include "core/keyring/extra_claims.hpp"

#include <map>
#include <string_view>

namespace core::keyring {
namespace {

constexpr std::string_view job_meta = "job.meta.";

using Values = std::map<std::string, std::string, std::less<>>;

Values values_of(const state::State& state, const model::Allocation& alloc, const model::Job& job,
                 const std::string& task) {
  Values out{{"job.region", job.region},
             {"job.namespace", alloc.namespace_},
             {"job.id", job.parent_id.empty() ? job.id : job.parent_id},
             {"job.node_pool", std::string(model::pool_named(job.node_pool))},
             {"group.name", alloc.task_group},
             {"alloc.id", alloc.id},
             {"task.name", task}};
  const auto node = state.node(alloc.node_id);
  out["node.id"] = node != nullptr ? node->id : "";
  out["node.datacenter"] = node != nullptr ? node->datacenter : "";
  out["node.pool"] = node != nullptr ? std::string(model::pool_named(node->node_pool)) : "";
  out["node.class"] = node != nullptr ? node->node_class : "";
  for (const auto& [key, value] : job.meta) out[std::string(job_meta) + key] = value;
  return out;
}

// Replaces each ${...} reference in `text` with its value. Unknown references are left unchanged.
std::string filled_in(std::string_view text, const Values& values) {
  std::string out;
  while (true) {
    const auto from = text.find("${");
    const auto end = from == std::string_view::npos ? from : text.find('}', from);
    if (end == std::string_view::npos) return out.append(text);
    const auto found = values.find(text.substr(from + 2, end - from - 2));
    out.append(text.substr(0, from));
    out.append(found != values.end() ? std::string_view(found->second) : text.substr(from, end + 1 - from));
    text.remove_prefix(end + 1);
  }
}

}  // namespace

const model::Vault* vault_block_for(const model::Allocation& alloc, const model::Job& job, const std::string& task,
                                    const model::WorkloadIdentity& identity) {
  const model::TaskGroup* const group = job.find_group(alloc.task_group);
  const model::Task* const found = group == nullptr ? nullptr : group->find_task(task);
  return found != nullptr && found->vault && identity.name.starts_with("vault_") ? &*found->vault : nullptr;
}

boost::json::object extra_claims(const state::State& state, const model::Allocation& alloc, const model::Job& job,
                                 const std::string& task, const model::WorkloadIdentity& identity,
                                 const std::map<std::string, std::string>& of_servers) {
  boost::json::object out;
  const auto namespace_ = state.find_namespace(alloc.namespace_);
  if (namespace_ == nullptr) return out;
  std::map<std::string, std::string> wanted = namespace_->required_extra_claims;
  for (const std::string& name : identity.extra_claims)
    if (const auto one = namespace_->optional_extra_claims.find(name); one != namespace_->optional_extra_claims.end())
      wanted[name] = one->second;
  for (const auto& [name, value] : of_servers) wanted[name] = value;
  if (wanted.empty()) return out;
  Values values = values_of(state, alloc, job, task);
  const model::Vault* const vault = vault_block_for(alloc, job, task, identity);
  values["vault.cluster"] = vault != nullptr ? vault->cluster : "";
  values["vault.namespace"] = vault != nullptr ? vault->namespace_ : "";
  values["vault.role"] = vault != nullptr ? vault->role : "";
  for (const auto& [name, value] : wanted) out[name] = filled_in(value, values);
  return out;
}

}  // namespace core::keyring
