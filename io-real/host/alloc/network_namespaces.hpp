// Network namespaces of allocations, kept by a name in /run/netns, where `ip netns` finds them, too.
//
// For each there is a note in /run/nomad/networks that says whose it is, made before it and removed after it: so what
// an agent left behind when it was killed is found again, and what is another agent's is left alone.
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
/// `owner` is the folder of the agent's allocations. The loopback interface is up.
std::expected<MadeNamespace, std::string> make_network_namespace(const std::string& alloc_id,
                                                                 const std::filesystem::path& owner);
/// "" also when there is none.
std::string remove_network_namespace(const std::string& alloc_id, const std::filesystem::path& owner);
/// The allocations that have one, or have begun to.
std::vector<std::string> find_network_namespaces(const std::filesystem::path& owner);

}  // namespace io_real::host
