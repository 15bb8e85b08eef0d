#include "core/acl/shorthand.hpp"

#include <array>
#include <cstddef>

namespace core::acl {
namespace {

constexpr auto deny = std::to_array<std::string_view>({"deny"});

// `policy = "write"` grants all of these capabilities, and `policy = "read"` grants the first nine.
constexpr auto write_namespace = std::to_array<std::string_view>({"list-jobs",
                                                                  "parse-job",
                                                                  "read-job",
                                                                  "csi-list-volume",
                                                                  "csi-read-volume",
                                                                  "read-job-scaling",
                                                                  "list-scaling-policies",
                                                                  "read-scaling-policy",
                                                                  "host-volume-read",
                                                                  "scale-job",
                                                                  "submit-job",
                                                                  "dispatch-job",
                                                                  "read-logs",
                                                                  "read-fs",
                                                                  "alloc-exec",
                                                                  "alloc-lifecycle",
                                                                  "csi-mount-volume",
                                                                  "csi-write-volume",
                                                                  "submit-recommendation",
                                                                  "host-volume-create"});
constexpr std::size_t read_namespace = 9;
constexpr auto scale_namespace =
    std::to_array<std::string_view>({"list-scaling-policies", "read-scaling-policy", "read-job-scaling", "scale-job",
                                     "read-job", "submit-recommendation"});

constexpr auto read_node_pool = std::to_array<std::string_view>({"read"});
constexpr auto write_node_pool = std::to_array<std::string_view>({"delete", "read", "write"});
constexpr auto write_host_volume = std::to_array<std::string_view>({"mount-readonly", "mount-readwrite"});
constexpr auto read_operator = std::to_array<std::string_view>({"license-read", "keyring-read"});
constexpr auto write_operator = std::to_array<std::string_view>(
    {"snapshot-save", "license-read", "keyring-rotate", "keyring-read", "keyring-delete"});
constexpr auto write_sentinel =
    std::to_array<std::string_view>({"sentinel-read", "sentinel-submit", "sentinel-delete"});

Names choose(std::string_view policy, Names read, Names write) {
  if (policy == "deny") return deny;
  if (policy == "read") return read;
  if (policy == "write") return write;
  return {};
}

}  // namespace

Names namespace_shorthand(std::string_view policy) {
  if (policy == "scale") return scale_namespace;
  return choose(policy, Names(write_namespace).first(read_namespace), write_namespace);
}
Names node_pool_shorthand(std::string_view policy) { return choose(policy, read_node_pool, write_node_pool); }
Names host_volume_shorthand(std::string_view policy) {
  return choose(policy, Names(write_host_volume).first(1), write_host_volume);
}
Names operator_shorthand(std::string_view policy) { return choose(policy, read_operator, write_operator); }
Names sentinel_shorthand(std::string_view policy) {
  return choose(policy, Names(write_sentinel).first(1), write_sentinel);
}

void add_host_volume_capabilities(std::vector<std::string>& capabilities) {
  const std::size_t written = capabilities.size();
  for (std::size_t i = 0; i < written; ++i) {
    const std::string capability = capabilities[i];
    if (capability == "host-volume-write")
      capabilities.insert(capabilities.end(),
                          {"host-volume-register", "host-volume-create", "host-volume-delete", "host-volume-read"});
    else if (capability == "host-volume-register")
      capabilities.insert(capabilities.end(), {"host-volume-create", "host-volume-read"});
    else if (capability == "host-volume-create")
      capabilities.emplace_back("host-volume-read");
  }
}

}  // namespace core::acl
