// Reads what the HTTP API says of an allocation on another node. That node wrote it, so nothing in it is trusted.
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
  std::uint32_t mode = 0;  // never setuid, and setgid only on a folder
  std::uint64_t size = 0;
  std::uint32_t uid = 0;
  std::uint32_t gid = 0;
  std::string link;  // where a symbolic link leads
};
/// An answer of /v1/client/fs/ls. A name that would lead out of the folder is an error.
std::expected<std::vector<RemoteFile>, std::string> parse_remote_files(std::string_view body);

struct RemoteAllocation {
  std::string status;  // its client status
  std::string node_id;
};
// Nothing: the body is not JSON.
std::optional<RemoteAllocation> parse_remote_allocation(std::string_view body);
std::optional<std::string> parse_remote_node_status(std::string_view body);

}  // namespace core::client
