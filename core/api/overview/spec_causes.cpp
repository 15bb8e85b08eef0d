// Tests a failing task's own block for mistakes that no validation can refuse, because each may be meant.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>
#include <boost/json/serialize.hpp>

#include "core/api/overview/tested_causes.hpp"

namespace core::api {
namespace {

void test_loopback(const model::TaskGroup& group, const model::Task& task, Problem& problem) {
  static const RE2 loopback(R"re((?:^|[/@])(localhost|127\.0\.0\.1)(?:[:/]|$))re");
  const auto* const config = task.config.if_object();
  if ((task.driver != "docker" && task.driver != "podman") || config == nullptr || config->contains("network_mode") ||
      (!group.networks.empty() && !group.networks.front().mode.empty() && group.networks.front().mode != "host"))
    return;
  for (const auto& [key, value] : task.env)
    if (std::string name; RE2::PartialMatch(value, loopback, &name))
      return add_finding(
          problem, fmt::format("{} names {}, which is only the task's own container.", key, name),
          group.tasks.size() > 1
              ? R"(The tasks of a group share that address only with mode = "bridge" in its network block.)"
              : "To reach a program outside the container, use its service's name or its node's address.");
}

void test_env_templates(const model::Task& task, const std::string& settings, Problem& problem) {
  static const RE2 assignment(R"re((?m)^\s*([A-Z][A-Z0-9_]*)=)re");
  for (const model::Template& one : task.templates) {
    const std::string file = one.dest_path.substr(one.dest_path.rfind('/') + 1);
    // A file that the task's settings name is meant to be read.
    const bool is_named = file != "env" && settings.contains(file);
    if (one.envvars || !file.ends_with("env") || is_named || settings.contains(one.dest_path)) continue;
    re2::StringPiece rest(one.embedded_tmpl);
    std::vector<std::string> names;
    for (std::string name; names.size() < 3 && RE2::FindAndConsume(&rest, assignment, &name);) names.push_back(name);
    if (names.size() == 3) names.back() = "more";
    if (!names.empty())
      return add_finding(
          problem,
          fmt::format(R"(The template "{}" sets {}, but only in a file.)", one.dest_path, fmt::join(names, " and ")),
          "To put its lines into the task's environment, add env = true to the template block.");
  }
}

// Compose fills such a reference from the shell or from .env. Other tasks may inherit the variable from their agent.
void test_references(const model::Task& task, Problem& problem) {
  static const RE2 reference(R"re(\$\{([A-Z][A-Z0-9_]*)\})re");
  if ((task.driver != "docker" && task.driver != "podman") ||
      std::ranges::any_of(task.templates, &model::Template::envvars))
    return;
  for (const auto& [key, value] : task.env) {
    re2::StringPiece rest(value);
    for (std::string name; RE2::FindAndConsume(&rest, reference, &name);)
      if ((name == key || !task.env.contains(name)) && !name.starts_with("NOMAD_") && !name.starts_with("VAULT_") &&
          !name.starts_with("CONSUL_"))
        return add_finding(problem, fmt::format("{} refers to ${{{}}}, which the job does not define.", key, name),
                           "The shell that submits a job does not fill it in. Use a variable block or a secret block.");
  }
}

void test_port_variables(const model::TaskGroup& group, const model::Task& task, const std::string& settings,
                         Problem& problem) {
  static const RE2 variable(R"re(\$\{(NOMAD_(?:HOST_)?(?:PORT|ADDR|IP)_([\w.-]+))\})re");
  if (task.resources && !task.resources->networks.empty()) return;
  // Variables have underscores for dashes, and the ports of other tasks follow that task's name.
  const auto is_port = [&](const std::string& label) {
    const auto is_meant = [&](const model::Port& port) {
      const auto folded = [](char c) { return c == '-' ? '_' : c; };
      return !std::ranges::search(label, port.label, {}, folded, folded).empty();
    };
    return std::ranges::any_of(group.networks, [&](const model::NetworkResource& network) {
      return std::ranges::any_of(network.dynamic_ports, is_meant) ||
             std::ranges::any_of(network.reserved_ports, is_meant);
    });
  };
  re2::StringPiece rest(settings);
  for (std::string name, label; RE2::FindAndConsume(&rest, variable, &name, &label);)
    if (!is_port(label))
      return add_finding(problem, fmt::format(R"(It uses {}, but its group has no port "{}".)", name, label),
                         "Use the label of one of the group's port blocks.");
}

}  // namespace

void test_task_spec(const Call& call, const model::TaskGroup& group, const model::Task& task, Problem& problem) {
  std::string settings = boost::json::serialize(task.config);
  for (const auto& [key, value] : task.env) settings += '\n' + value;
  std::size_t cost = 4 * settings.size();
  for (const model::Template& one : task.templates) cost += 2 * settings.size() + one.embedded_tmpl.size();
  if (!call.budget.spend(cost)) return;
  test_loopback(group, task, problem);
  test_env_templates(task, settings, problem);
  test_references(task, problem);
  test_port_variables(group, task, settings, problem);
}

}  // namespace core::api
