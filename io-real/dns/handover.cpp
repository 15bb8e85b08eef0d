#include "io-real/dns/handover.hpp"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "core/base/check.hpp"

namespace io_real::dns {
namespace {

constexpr timeval send_timeout{1, 0};
constexpr timeval take_over_timeout{3, 0};
constexpr std::size_t max_parcel_bytes = 8192;

// The header of a message with descriptors, and what it points to.
struct Envelope {
  explicit Envelope(std::string bytes) : text(std::move(bytes)) {
    header.msg_iov = &part;
    header.msg_iovlen = 1;
    header.msg_control = control.data();
    header.msg_controllen = control.size();
  }
  std::string text;
  iovec part{text.data(), text.size()};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sockets_of_listener * sizeof(int))> control{};
  msghdr header{};
};

bool use_name(decltype(&::connect) call, const host::Fd& socket, const std::string& name) {
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  const std::size_t size = name.copy(address.sun_path + 1, sizeof address.sun_path - 1);
  return call(socket.get(), reinterpret_cast<sockaddr*>(&address),
              static_cast<socklen_t>(sizeof(sa_family_t) + 1 + size)) == 0;
}

bool is_own_user(const host::Fd& connection) {
  ucred peer{};
  socklen_t size = sizeof peer;
  return ::getsockopt(connection.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == ::geteuid();
}

}  // namespace

bool send_parcel(int socket, const std::string& text, const std::vector<int>& files) {
  core::base::check(files.size() <= sockets_of_listener, "a parcel carries at most one listener");
  Envelope envelope(text);
  const std::size_t bytes = files.size() * sizeof(int);
  if (cmsghdr* const rights = CMSG_FIRSTHDR(&envelope.header); rights != nullptr && bytes > 0) {
    rights->cmsg_len = CMSG_LEN(bytes);
    rights->cmsg_level = SOL_SOCKET;
    rights->cmsg_type = SCM_RIGHTS;
    std::memcpy(CMSG_DATA(rights), files.data(), bytes);
  }
  envelope.header.msg_controllen = bytes > 0 ? CMSG_SPACE(bytes) : 0;
  ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &send_timeout, sizeof send_timeout);
  return TEMP_FAILURE_RETRY(::sendmsg(socket, &envelope.header, MSG_NOSIGNAL)) > 0;
}

std::optional<Parcel> receive_parcel(int socket) {
  Envelope envelope(std::string(max_parcel_bytes, '\0'));
  const ssize_t size = TEMP_FAILURE_RETRY(::recvmsg(socket, &envelope.header, MSG_CMSG_CLOEXEC));
  if (size <= 0) return std::nullopt;
  Parcel parcel{envelope.text.substr(0, static_cast<std::size_t>(size)), {}};
  if (const cmsghdr* const rights = CMSG_FIRSTHDR(&envelope.header)) {
    std::vector<int> numbers((rights->cmsg_len - CMSG_LEN(0)) / sizeof(int));
    std::memcpy(numbers.data(), CMSG_DATA(rights), numbers.size() * sizeof(int));
    for (const int number : numbers) parcel.files.emplace_back(number);
  }
  return parcel;
}

std::string handover_name(const core::world::ListenDns& listener) {
  struct stat network{};
  ::stat(listener.network_namespace.c_str(), &network);
  return "nomad-dns/" + listener.address.text() + '/' + std::to_string(network.st_ino) + '/' + listener.alloc_id;
}

host::Fd open_handover(const core::world::ListenDns& listener) {
  host::Fd socket(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!use_name(&::bind, socket, handover_name(listener)))
    use_name(&::bind, socket, handover_name(listener) + '/' + std::to_string(::getpid()));
  if (::listen(socket.get(), SOMAXCONN) != 0) socket.reset();
  return socket;
}

std::vector<host::Fd> take_over(const core::world::ListenDns& listener) {
  const host::Fd socket(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0));
  for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
    ::setsockopt(socket.get(), SOL_SOCKET, option, &take_over_timeout, sizeof take_over_timeout);
  if (!use_name(&::connect, socket, handover_name(listener)) || !is_own_user(socket)) return {};
  auto parcel = receive_parcel(socket.get());
  if (!parcel || parcel->files.size() != sockets_of_listener) return {};
  return std::move(parcel->files);
}

bool hand_over(const std::vector<int>& sockets) {
  while (const host::Fd agent{::accept4(sockets.back(), nullptr, nullptr, SOCK_CLOEXEC)})
    if (is_own_user(agent) && send_parcel(agent.get(), "1", sockets)) return true;
  return false;
}

}  // namespace io_real::dns
