// Asks the kernel for the cgroup of a socket on this host (sock_diag(7)). Tasks in the host's network share their
// address with all other processes, so only the cgroup tells them apart.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/base/address.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::dns {

class SocketOwners {
 public:
  SocketOwners();

  /// Returns the cgroup v2 path of the socket that sends from `from` to `to`, or "" if it is unknown. `from` must be
  /// an address of this host. The path ends where another user than root could have chosen the names.
  std::string cgroup_of(bool is_tcp, const core::Address& from, const core::Address& to);
  /// Whether cgroup_of() can work on this host. `own` is one of its addresses.
  bool is_supported(const core::Address& own) const;

 private:
  std::uint64_t cgroup_id(bool is_tcp, const core::Address& from, const core::Address& to) const;
  std::string search_for(std::uint64_t id) const;
  std::string path_of(std::uint64_t id) const;

  std::string mount_point_;
  host::Fd mount_;
  host::Fd netlink_;
  std::map<std::uint64_t, std::string> paths_;  // the kernel never reuses an ID or renames a cgroup
};

}  // namespace io_real::dns
