#include "agent/cli/commands.hpp"

#include <algorithm>
#include <vector>

#include "agent/cli/cluster/commands.hpp"
#include "agent/cli/families/families.hpp"
#include "agent/cli/ingress/commands.hpp"
#include "agent/cli/volumes/commands.hpp"

namespace agent::cli {
namespace {

constexpr std::span<const Command> (*families[])() = {acl_family,
                                                      agent_family,
                                                      alloc_family,
                                                      deployment_family,
                                                      eval_family,
                                                      general_family,
                                                      job_family,
                                                      namespace_family,
                                                      node_family,
                                                      operator_family,
                                                      queue_family,
                                                      scaling_family,
                                                      server_family,
                                                      service_family,
                                                      setup_family,
                                                      system_family,
                                                      tls_family,
                                                      var_family,
                                                      volumes::volume_family,
                                                      enterprise_family,
                                                      connection_family,
                                                      cluster::cluster_family,
                                                      ingress::ingress_family};

std::string_view first_word(const Command& command) { return command.name.substr(0, command.name.find(' ')); }

std::vector<Command> all_by_first_word() {
  std::vector<Command> out;
  for (const auto& family : families) {
    const auto rows = family();
    out.insert(out.end(), rows.begin(), rows.end());
  }
  std::ranges::stable_sort(out, {}, first_word);
  return out;
}

/// One of the names between commas.
bool is_among(std::string_view name, std::string_view names) {
  while (!names.empty()) {
    const auto comma = names.find(", ");
    if (names.substr(0, comma) == name) return true;
    names.remove_prefix(comma == std::string_view::npos ? names.size() : comma + 2);
  }
  return false;
}

}  // namespace

std::span<const Command> commands() {
  static const std::vector<Command> all = all_by_first_word();
  return all;
}

const Command* find_command(std::string_view name) {
  const auto all = commands();
  const auto found = std::ranges::find_if(
      all, [&](const Command& command) { return command.name == name || is_among(name, command.aliases); });
  return found == all.end() ? nullptr : &*found;
}

}  // namespace agent::cli
