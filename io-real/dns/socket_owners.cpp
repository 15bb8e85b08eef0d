#include "io-real/dns/socket_owners.hpp"

#include <fcntl.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <deque>
#include <filesystem>

#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/net/endpoint.hpp"

namespace io_real::dns {
namespace {

constexpr std::size_t max_cached_cgroups = 4096;
constexpr std::size_t max_searched_cgroups = 4096;
constexpr int kernfs_handle_type = 0xfe;  // FILEID_KERNFS

template <class T>
T copy_from(std::string_view bytes) {
  T out{};
  std::memcpy(&out, bytes.data(), std::min(bytes.size(), sizeof out));
  return out;
}

std::uint64_t cgroup_id_in(std::string_view reply) {
  if (copy_from<nlmsghdr>(reply).nlmsg_type != SOCK_DIAG_BY_FAMILY) return 0;
  for (std::size_t at = sizeof(nlmsghdr) + sizeof(inet_diag_msg); at + sizeof(nlattr) <= reply.size();) {
    const auto attribute = copy_from<nlattr>(reply.substr(at));
    if (attribute.nla_type == INET_DIAG_CGROUP_ID) return copy_from<std::uint64_t>(reply.substr(at + sizeof attribute));
    at += std::max<std::size_t>((attribute.nla_len + 3U) & ~3U, sizeof attribute);
  }
  return 0;
}

}  // namespace

SocketOwners::SocketOwners()
    : mount_point_(host::find_cgroup_mounts().unified),
      mount_(::open(mount_point_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)),
      netlink_(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_SOCK_DIAG)) {
  // If the agent cannot create cgroups, its tasks have none of their own.
  if (::access(mount_point_.c_str(), W_OK) != 0) mount_.reset();
}

std::uint64_t SocketOwners::cgroup_id(bool is_tcp, const core::Address& from, const core::Address& to) const {
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } request{};
  request.header.nlmsg_len = sizeof request;
  request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  request.header.nlmsg_flags = NLM_F_REQUEST;
  request.body.sdiag_family = from.ip.size() == 4 ? AF_INET : AF_INET6;
  request.body.sdiag_protocol = is_tcp ? IPPROTO_TCP : IPPROTO_UDP;
  // For UDP, the kernel finds the socket that would receive a datagram from `source`.
  const core::Address& source = is_tcp ? from : to;
  const core::Address& destination = is_tcp ? to : from;
  inet_diag_sockid& id = request.body.id;
  id.idiag_sport = htons(source.port);
  id.idiag_dport = htons(destination.port);
  source.ip.copy(reinterpret_cast<char*>(id.idiag_src), sizeof id.idiag_src);
  destination.ip.copy(reinterpret_cast<char*>(id.idiag_dst), sizeof id.idiag_dst);
  id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  // The kernel queues exactly one reply before send() returns.
  if (::send(netlink_.get(), &request, sizeof request, 0) < 0) return 0;
  std::array<char, 1024> reply;
  const ssize_t size = ::recv(netlink_.get(), reply.data(), reply.size(), 0);
  return size > 0 ? cgroup_id_in({reply.data(), static_cast<std::size_t>(size)}) : 0;
}

bool SocketOwners::is_supported(const core::Address& own) const {
  auto at = net::udp_endpoint({own.ip, 0});
  auto size = static_cast<socklen_t>(at.size());
  const host::Fd probe(::socket(at.protocol().family(), SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (::bind(probe.get(), at.data(), size) != 0 || ::getsockname(probe.get(), at.data(), &size) != 0)
    return static_cast<bool>(mount_);
  return mount_ && cgroup_id(false, {own.ip, at.port()}, own) != 0;
}

// A cgroup's ID is its inode number. Only root's folders are entered, so no other user can make the search long.
std::string SocketOwners::search_for(std::uint64_t id) const {
  std::deque<std::filesystem::path> folders{mount_point_};
  for (std::size_t seen = 0; !folders.empty() && seen < max_searched_cgroups; ++seen, folders.pop_front()) {
    struct stat status{};
    if (::stat(folders.front().c_str(), &status) != 0) continue;
    if (status.st_ino == id) return folders.front().string();
    if (status.st_uid != 0 || status.st_nlink <= 2) continue;  // each subfolder adds a link
    std::error_code error;
    for (std::filesystem::directory_iterator one(folders.front(), error), end; one != end; one.increment(error))
      if (one->is_directory(error)) folders.push_back(one->path());
  }
  return "";
}

std::string SocketOwners::path_of(std::uint64_t id) const {
  struct {
    unsigned size;
    int type;
    std::uint64_t id;
  } handle{sizeof id, kernfs_handle_type, id};
  const host::Fd folder(::open_by_handle_at(mount_.get(), reinterpret_cast<file_handle*>(&handle), O_PATH | O_CLOEXEC));
  std::error_code error;
  // The root of a system container may not open handles.
  const std::string whole = folder            ? std::filesystem::read_symlink(host::link_to(folder), error).string()
                            : errno == ESTALE ? ""
                                              : search_for(id);
  if (!whole.starts_with(mount_point_)) return "";
  std::size_t end = mount_point_.size();
  struct stat parent{};
  while (end < whole.size() && ::stat(whole.substr(0, end).c_str(), &parent) == 0 && parent.st_uid == 0)
    end = std::min(whole.find('/', end + 1), whole.size());
  return end == mount_point_.size() ? "/" : whole.substr(mount_point_.size(), end - mount_point_.size());
}

std::string SocketOwners::cgroup_of(bool is_tcp, const core::Address& from, const core::Address& to) {
  const std::uint64_t id = mount_ ? cgroup_id(is_tcp, from, to) : 0;
  if (id == 0) return "";
  if (const auto known = paths_.find(id); known != paths_.end()) return known->second;
  if (paths_.size() >= max_cached_cgroups) paths_.clear();
  std::string path = path_of(id);
  if (!path.empty()) paths_.emplace(id, path);
  return path;
}

}  // namespace io_real::dns
