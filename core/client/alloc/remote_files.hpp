// Parses HTTP API responses about an allocation on another node. The responses are untrusted input.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace core::client {

struct RemoteFile {
  enum class Kind { file, folder, link, special };  // special: a pipe, a socket or a device
  Kind kind = Kind::file;
  std::string name;        // one component of a path
  std::uint32_t mode = 0;  // setuid is cleared; setgid is kept only on directories
  std::uint64_t size = 0;
  std::uint32_t uid = 0;
  std::uint32_t gid = 0;
  std::string link;  // the target of a symbolic link
};
/// Parses a /v1/client/fs/ls response. Rejects names that would escape the directory.
std::expected<std::vector<RemoteFile>, std::string> parse_remote_files(std::string_view body);

struct RemoteAllocation {
  std::string status;  // the allocation's client status
  std::string node_id;
};
// These functions return nullopt if the body is not JSON.
std::optional<RemoteAllocation> parse_remote_allocation(std::string_view body);
std::optional<std::string> parse_remote_node_status(std::string_view body);

}  // namespace core::client
