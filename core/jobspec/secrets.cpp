#include "core/jobspec/secrets.hpp"

#include <algorithm>
#include <utility>

namespace core::jobspec {

std::vector<std::string> secret_providers(const model::Job& job) {
  std::vector<std::string> out;
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Task& task : group.tasks)
      for (const model::Secret& secret : task.secrets)
        if (out.size() <= max_secret_providers && std::ranges::find(out, secret.provider) == out.end())
          out.push_back(secret.provider);
  return out;
}

void add_secret_constraints(model::TaskGroup& group, std::size_t written, const std::vector<std::string>& providers) {
  if (providers.empty()) return;
  std::vector<model::Constraint>& all = group.constraints;
  std::vector<model::Constraint> added;
  for (const std::string& provider : providers) {
    std::string attribute = "${attr.plugins.secrets." + provider + ".version}";
    if (std::ranges::find(all, attribute, &model::Constraint::l_target) == all.end())
      added.push_back({std::move(attribute), "", "is_set"});
  }
  const auto is_for_vault = [](const model::Constraint& one) { return one.l_target.starts_with("${attr.vault."); };
  const auto after_vault =
      std::stable_partition(all.begin() + static_cast<std::ptrdiff_t>(written), all.end(), is_for_vault);
  all.insert(after_vault, added.begin(), added.end());
  // If a task has additional identities, such as one for Vault, Nomad appends a constraint on the Nomad version after
  // all others.
  const auto has_identities = [](const model::Task& task) { return task.vault || !task.identities.empty(); };
  const model::Constraint for_identities{"${attr.nomad.version}", ">= 1.7.0-a", "semver"};
  if (std::ranges::any_of(group.tasks, has_identities) &&
      std::ranges::find(all, for_identities.r_target, &model::Constraint::r_target) == all.end())
    all.push_back(for_identities);
}

}  // namespace core::jobspec
