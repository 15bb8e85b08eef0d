// Network namespaces of allocations. They are mounted in /run/netns, so `ip netns` lists them.
//
// Each has an ownership marker in /run/nomad/networks, created before the namespace and removed after it. This lets an
// agent find its own leftovers after a crash and ignore the namespaces of other agents.
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <vector>

namespace io_real::host {

struct MadeNamespace {
  std::string path;
  bool was_there = false;
};
/// Creates the allocation's network namespace if it does not exist, and brings up its loopback interface. `owner` is
/// the agent's `alloc_dir`, which identifies the agent.
std::expected<MadeNamespace, std::string> make_network_namespace(const std::string& alloc_id,
                                                                 const std::filesystem::path& owner);
/// Create and remove only the ownership marker, for a namespace that HashiCorp's Nomad has made. Both return an error
/// message, or "".
std::string claim_network_namespace(const std::string& alloc_id, const std::filesystem::path& owner);
std::string disown_network_namespace(const std::string& alloc_id);
/// Removes the allocation's network namespace. Returns an error message, or "" on success or if `owner` has no such
/// namespace.
std::string remove_network_namespace(const std::string& alloc_id, const std::filesystem::path& owner);
/// Returns the allocations that have a namespace, even a partly created one.
std::vector<std::string> find_network_namespaces(const std::filesystem::path& owner);

}  // namespace io_real::host
