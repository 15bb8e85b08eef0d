#include "io-real/dns/handover.hpp"

#include <fcntl.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "core/base/check.hpp"
#include "io-real/host/plugins/plugin_socket.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/spawn.hpp"
#include "io-real/net/endpoint.hpp"

namespace io_real::dns {
namespace {

constexpr timeval send_timeout{1, 0};
constexpr timeval take_over_timeout{3, 0};
constexpr std::size_t max_parcel_bytes = 8192;
constexpr std::size_t max_text_bytes = std::size_t{64} << 20U;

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

// A path that starts with a zero byte is abstract.
bool use_path(decltype(&::connect) call, const host::Fd& socket, const std::string& path) {
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  if (path.size() >= sizeof address.sun_path) return errno = ENAMETOOLONG, false;
  return call(socket.get(), reinterpret_cast<sockaddr*>(&address),
              static_cast<socklen_t>(sizeof(sa_family_t) + path.copy(address.sun_path, path.size()))) == 0;
}

// The whole path of a file may be too long for a socket address, so it is reached through its open folder.
host::Fd folder_of(const std::filesystem::path& path) {
  return host::Fd(::open(path.parent_path().c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
}
std::string short_path(const host::Fd& folder, const std::filesystem::path& path) {
  return host::link_to(folder) + '/' + path.filename().string();
}

std::string handover_name(const core::world::ListenDns& listener, char separator) {
  struct stat network{};
  ::stat(listener.network_namespace.c_str(), &network);
  return listener.address.text() + separator + std::to_string(network.st_ino) + separator + listener.alloc_id;
}

bool is_bound_to(const host::Fd& socket, int protocol, const core::Address& address) {
  int actual = 0;
  socklen_t size = sizeof actual;
  if (::getsockopt(socket.get(), SOL_SOCKET, SO_PROTOCOL, &actual, &size) != 0 || actual != protocol) return false;
  boost::asio::ip::udp::endpoint bound;
  size = static_cast<socklen_t>(bound.capacity());
  return ::getsockname(socket.get(), bound.data(), &size) == 0 && bound == net::udp_endpoint(address);
}

bool is_own_user(const host::Fd& connection) {
  ucred peer{};
  socklen_t size = sizeof peer;
  return ::getsockopt(connection.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == ::geteuid();
}

std::vector<host::Fd> ask_standby(const std::string& path, std::string* services) {
  const host::Fd socket(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0));
  for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
    ::setsockopt(socket.get(), SOL_SOCKET, option, &take_over_timeout, sizeof take_over_timeout);
  if (!use_path(&::connect, socket, path) || !is_own_user(socket)) return {};
  auto parcel = receive_parcel(socket.get());
  if (!parcel || parcel->files.size() != sockets_of_listener) return {};
  if (services != nullptr) *services = text_of(receive_parcel(socket.get()).value_or(Parcel{}));
  return std::move(parcel->files);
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

bool send_text(int socket, const std::string& text) {
  if (text.size() <= max_parcel_bytes) return send_parcel(socket, text, {});
  return send_parcel(socket, "file", {host::memory_file(text).get()});
}

std::string text_of(const Parcel& parcel) {
  if (parcel.files.size() != 1) return parcel.text;
  return host::read_small_file(host::link_to(parcel.files.front()), max_text_bytes).value_or("");
}

std::filesystem::path handover_path(const std::filesystem::path& folder, const core::world::ListenDns& listener) {
  return folder / handover_name(listener, '_');
}

void abandon_other_addresses(const std::filesystem::path& folder, const core::world::ListenDns& current) {
  std::error_code error;
  // The name of a listener on the host ends with an empty allocation ID.
  for (std::filesystem::directory_iterator one(folder, error), end; one != end; one.increment(error))
    if (one->path().string().ends_with('_') && one->path() != handover_path(folder, current))
      ::unlink(one->path().c_str());
}

std::expected<host::Fd, std::string> open_handover(const std::filesystem::path& path) {
  if (std::string error = host::make_socket_folder(path.parent_path()); !error.empty())
    return std::unexpected(std::move(error));
  ::unlink(path.c_str());
  const host::Fd folder = folder_of(path);
  host::Fd socket(folder ? ::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0) : -1);
  if (socket && use_path(&::bind, socket, short_path(folder, path)) && ::listen(socket.get(), SOMAXCONN) == 0)
    return socket;
  const int error = errno;
  return std::unexpected(host::errno_text("listen unix " + path.string(), error));
}

std::vector<host::Fd> take_over(const std::filesystem::path& path, std::string* services) {
  const host::Fd folder = folder_of(path);
  return folder ? ask_standby(short_path(folder, path), services) : std::vector<host::Fd>{};
}

std::vector<host::Fd> take_over_from_abstract(const core::world::ListenDns& listener) {
  std::vector<host::Fd> sockets = ask_standby('\0' + ("nomad-dns/" + handover_name(listener, '/')), nullptr);
  if (sockets.empty() || !is_bound_to(sockets[0], IPPROTO_UDP, listener.address) ||
      !is_bound_to(sockets[1], IPPROTO_TCP, listener.address))
    return {};
  sockets.pop_back();
  return sockets;
}

bool hand_over(const std::vector<int>& sockets, const std::string& services) {
  while (const host::Fd agent{::accept4(sockets.back(), nullptr, nullptr, SOCK_CLOEXEC)}) {
    if (!is_own_user(agent) || !send_parcel(agent.get(), "1", sockets)) continue;
    send_text(agent.get(), services);  // fails if the agent does not want them
    return true;
  }
  return false;
}

}  // namespace io_real::dns
