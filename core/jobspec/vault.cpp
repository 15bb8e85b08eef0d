#include "core/jobspec/vault.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace core::jobspec {
namespace {

constexpr std::string_view identity_prefix = "vault_";

bool has_identity(const model::Task& task, const std::string& name) {
  return std::ranges::find(task.identities, name, &model::WorkloadIdentity::name) != task.identities.end();
}

}  // namespace

std::string vault_identity_name(const std::string& cluster) { return std::string(identity_prefix) + cluster; }

void add_vault_identities(model::Job& job, const VaultClusters& clusters) {
  for (model::TaskGroup& group : job.task_groups)
    for (model::Task& task : group.tasks) {
      if (!task.vault) continue;
      const std::string name = vault_identity_name(task.vault->cluster);
      const auto cluster = clusters.find(task.vault->cluster);
      if (has_identity(task, name) || cluster == clusters.end() || !cluster->second.default_identity) continue;
      task.identities.push_back(*cluster->second.default_identity);
      task.identities.back().name = name;
    }
}

std::string refusal_by_vault(const model::Job& job, const VaultClusters& clusters, std::vector<std::string>& warnings) {
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Task& task : group.tasks) {
      if (!task.vault) {
        for (const model::WorkloadIdentity& identity : task.identities)
          if (identity.name.starts_with(identity_prefix))
            warnings.push_back(
                fmt::format("Task {} has an identity called {} but no vault block", task.name, identity.name));
        continue;
      }
      const std::string& cluster = task.vault->cluster;
      if (!clusters.contains(cluster)) return fmt::format("Vault \"{}\" not enabled but used in the job", cluster);
      const std::string name = vault_identity_name(cluster);
      if (has_identity(task, name)) continue;
      if (cluster != "default")
        return fmt::format(
            "Task {} uses Vault cluster {} but does not have an identity named {} and no default identity is provided "
            "in agent configuration",
            task.name, cluster, name);
      warnings.push_back(
          fmt::format("Task {} will not get a Vault token: it has no identity named {}, and the servers have no "
                      "default_identity for Vault",
                      task.name, name));
    }
  return "";
}

}  // namespace core::jobspec
