// Checks what a scenario puts into Consul, Vault, namespaces and variables, and that Consul and Vault exist.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/scenario/known_jobs.hpp"
#include "simulator/scenario/rules.hpp"
#include "simulator/scenario/shape.hpp"

namespace simulator {
namespace {

bool is_nomad_name(std::string_view name, std::string_view punctuation) {
  constexpr std::size_t max_length = 128;
  return !name.empty() && name.size() <= max_length && std::ranges::all_of(name, [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || punctuation.contains(c);
  });
}

void check_services_exist(const Scenario& scenario, const yaml::Value& root, Reading& reading) {
  const bool has_consul = scenario.cluster.consul || scenario.cluster.mesh;
  const auto need = [&](bool is_there, Place place, std::string_view key, std::string_view service) {
    if (!is_there && reading.must_match(place) && !draws_cluster(scenario))
      reading.fail(place, fmt::format("\"{}\" in a cluster without {}", key, service),
                   fmt::format("\"{}: true\" in the cluster", service == "Vault" ? "vault" : "consul"));
  };
  if (!scenario.consul_keys.empty()) need(has_consul, place_of(root, "consul_keys"), "consul_keys", "Consul");
  if (!scenario.vault_secrets.empty())
    need(scenario.cluster.vault, place_of(root, "vault_secrets"), "vault_secrets", "Vault");
  if (scenario.cluster.transit) need(scenario.cluster.vault, place_of(root, "cluster"), "transit", "Vault");
  each_action(scenario, [&](Place place, const Action& action) {
    if (core::base::holds_alternative<ConsulKey>(action) || core::base::holds_alternative<ConsulAway>(action))
      need(has_consul, place, action_word(action), "Consul");
    if (core::base::holds_alternative<VaultTrouble>(action))
      need(scenario.cluster.vault, place, action_word(action), "Vault");
  });
}

void check_vault_mounts(const Scenario& scenario, const yaml::Map& versions, Reading& reading) {
  std::vector<std::string_view> mounts;
  for (const auto& [path, fields] : scenario.vault_secrets)
    mounts.push_back(std::string_view(path).substr(0, path.find('/')));
  for (const auto& [key, version] : versions) {
    if (*version.scalar() != "1" && *version.scalar() != "2") reading.fail(version.place, version.describe(), "1 or 2");
    const std::string prefix = key.name.ends_with('/') ? key.name : key.name + '/';
    const auto is_inside = [&](const auto& secret) { return secret.first.starts_with(prefix); };
    if (reading.must_match(key.place) && std::ranges::none_of(scenario.vault_secrets, is_inside))
      reading.fail(key.place, fmt::format("the mount \"{}\", which has no secrets", key.name),
                   "the start of a path in \"vault_secrets\"", nearest(key.name, mounts));
  }
}

void check_variables(Scenario& scenario, const yaml::Map& variables, Reading& reading) {
  std::vector<std::string_view> known(scenario.namespaces.begin(), scenario.namespaces.end());
  known.emplace_back("default");
  for (const auto& [key, items] : variables) {
    scenario.variable_places[key.name] = key.place;
    const std::size_t at = key.name.find('@');
    const std::string name_space = at == std::string::npos ? "default" : key.name.substr(at + 1);
    if (!is_nomad_name(key.name.substr(0, at), "-_~/"))
      reading.fail(key.place, fmt::format("the path \"{}\"", key.name),
                   "up to 128 letters, digits and characters of -_~/");
    if (std::ranges::count(known, name_space) == 0)
      reading.fail(key.place, fmt::format("the namespace \"{}\"", name_space), "one that \"namespaces:\" lists",
                   nearest(name_space, known));
    if (items.map()->empty()) reading.fail(items.place, "a variable without items", "at least one item");
  }
}

}  // namespace

void check_contents(Scenario& scenario, const yaml::Value& value, Reading& reading) {
  check_services_exist(scenario, value, reading);
  if (const yaml::Value* const secrets = value_of(value, "vault_secrets"))
    for (const yaml::Entry& secret : *secrets->map()) {
      const std::string& path = secret.first.name;
      if (!path.contains('/') || path.starts_with('/') || path.ends_with('/') || path.starts_with("sys/"))
        reading.fail(secret.first.place, fmt::format("the path \"{}\"", path), "MOUNT/NAME, such as secret/app");
    }
  if (const yaml::Value* const versions = value_of(value, "vault_kv_versions"))
    check_vault_mounts(scenario, *versions->map(), reading);
  for (const std::string& name : scenario.namespaces)
    if (!is_nomad_name(name, "-"))
      reading.fail(place_of(value, "namespaces"), fmt::format("the namespace \"{}\"", name),
                   "up to 128 letters, digits and dashes");
  if (const yaml::Value* const variables = value_of(value, "variables"))
    check_variables(scenario, *variables->map(), reading);
  if (scenario.api && (!scenario.namespaces.empty() || !scenario.variables.empty()))
    reading.fail(place_of(value, "api"),
                 "\"api\" together with \"namespaces\" or \"variables\", whose writes the API model cannot follow",
                 "only one of them");
}

}  // namespace simulator
