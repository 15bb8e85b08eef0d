#include "agent/cli/cluster/host.hpp"

#include <arpa/inet.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <spawn.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>
#include <array>
#include <bit>
#include <filesystem>
#include <fstream>
#include "agent/cli/files.hpp"
#include "core/base/text.hpp"
#include "core/client/network/nft.hpp"

namespace agent::cli::cluster {
namespace {

constexpr std::string_view packaged_unit =
#include "nomad_service.inc"
    ;

// Calls `use(socket, address)` with a new socket of the address's family, and returns its errno or 0.
int with_socket(const core::Address& address, int type, const auto& use) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.ip_text().c_str(), std::to_string(address.port).c_str(), &hints, &found) != 0)
    return EINVAL;
  const int descriptor = ::socket(found->ai_family, type | SOCK_CLOEXEC, 0);
  const int error = descriptor >= 0 && use(descriptor, *found) == 0 ? 0 : errno;
  if (descriptor >= 0) ::close(descriptor);
  ::freeaddrinfo(found);
  return error;
}

int try_to_bind(const std::string& ip, std::uint16_t port) {
  return with_socket(core::Address::parse(ip, port).value_or(core::Address{}), SOCK_DGRAM,
                     [](int socket, const addrinfo& at) { return ::bind(socket, at.ai_addr, at.ai_addrlen); });
}

std::string numeric_host(const sockaddr* address, socklen_t size) {
  std::array<char, NI_MAXHOST> out{};
  ::getnameinfo(address, size, out.data(), out.size(), nullptr, 0, NI_NUMERICHOST);
  return out.data();
}

bool systemctl(std::vector<std::string> words) {
  words.insert(words.begin(), {"systemctl", "--quiet"});
  std::vector<char*> argv(words.size() + 1);
  for (std::size_t at = 0; at < words.size(); ++at) argv[at] = words[at].data();
  pid_t child = 0;
  int status = 1;
  return ::posix_spawnp(&child, "systemctl", nullptr, nullptr, argv.data(), environ) == 0 &&
         ::waitpid(child, &status, 0) == child && status == 0;
}

bool has_unit() {
  return std::ranges::any_of(std::array{"/etc", "/lib", "/usr/lib", "/usr/local/lib"}, [](const char* root) {
    return file_exists({}, root + std::string("/systemd/system/nomad.service"));
  });
}

}  // namespace

std::string own_ip(const std::optional<core::Address>& peer) {
  std::string out;
  // Connecting a UDP socket only looks up the route. The default stands for any distant host (RFC 5737).
  with_socket(peer.value_or(*core::Address::parse("198.51.100.1:9")), SOCK_DGRAM, [&](int socket, const addrinfo& to) {
    sockaddr_storage own{};
    socklen_t size = sizeof own;
    auto* const address = reinterpret_cast<sockaddr*>(&own);
    if (::connect(socket, to.ai_addr, to.ai_addrlen) == 0 && ::getsockname(socket, address, &size) == 0)
      out = numeric_host(address, size);
    return 0;
  });
  return out;
}

core::templates::Interfaces own_interfaces() {
  core::templates::Interfaces out;
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return out;
  for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
    if (one->ifa_addr == nullptr || (one->ifa_flags & IFF_UP) == 0) continue;
    const socklen_t size = one->ifa_addr->sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
    const std::string label = one->ifa_name;  // of an alias: "eth0:1"
    const auto address = core::Address::parse(numeric_host(one->ifa_addr, size), 0);
    if (!address || one->ifa_netmask == nullptr) continue;
    std::size_t prefix = 0;
    for (const char byte : core::Address::parse(numeric_host(one->ifa_netmask, size), 0).value_or(core::Address{}).ip)
      prefix += std::popcount(static_cast<unsigned char>(byte));
    out.push_back({label.substr(0, label.find(':')), *address, prefix});
  }
  ::freeifaddrs(all);
  return out;
}

std::vector<core::base::HostAddress> own_addresses() {
  std::vector<core::base::HostAddress> out;
  for (const core::templates::InterfaceAddress& one : own_interfaces()) out.push_back({one.interface, one.address});
  return out;
}

bool is_own_ip(const std::string& ip) { return try_to_bind(ip, 0) != EADDRNOTAVAIL; }

Done reach(const core::Address& address) {
  const int error = with_socket(address, SOCK_STREAM, [](int socket, const addrinfo& to) {
    const timeval limit{5, 0};
    ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    return ::connect(socket, to.ai_addr, to.ai_addrlen);
  });
  if (error == 0) return {};
  return std::unexpected(fmt::format(
      "cannot connect to TCP port {} of {} ({}); check that the agent runs there and that no firewall blocks the port",
      address.port, address.ip_text(), std::generic_category().message(error == EINPROGRESS ? ETIMEDOUT : error)));
}

std::string private_services_obstacle() {
  if (::geteuid() != 0) return "it needs root";
  for (const std::string& folder : core::base::split<std::string>(core::client::network_tools_path, ":"))
    if (::access((folder + "/nft").c_str(), X_OK) == 0) return "";
  return "the package nftables is not installed";
}

std::string dns_obstacle(const std::string& ip) {
  void* const library = ::dlopen("libldns.so.3", RTLD_LAZY);
  if (library == nullptr) return "the package libldns3 is not installed";
  ::dlclose(library);
  const int error = try_to_bind(ip, 53);
  // An earlier agent's forwarder hands the port over.
  std::error_code ignored;
  for (const auto& process : std::filesystem::directory_iterator("/proc", ignored))
    if (std::string name; error == EADDRINUSE && std::ifstream(process.path() / "comm") >> name && name == "nomad-dns")
      return "";
  return error == EADDRINUSE ? "another program uses port 53" : error == EACCES ? "port 53 needs root" : "";
}

bool is_in_use(const std::string& data_dir) {
  const int folder = ::open(data_dir.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) return false;
  const bool is_locked = ::flock(folder, LOCK_EX | LOCK_NB) != 0;
  ::close(folder);
  return is_locked;
}

std::string read_secret(Call& call, const std::string& prompt) {
  termios before{};
  if (::tcgetattr(STDIN_FILENO, &before) != 0) return read_text_input(call.io(), "-").value_or("");
  termios hidden = before;
  hidden.c_lflag = (hidden.c_lflag & ~static_cast<tcflag_t>(ECHO)) | ECHONL;
  ::tcsetattr(STDIN_FILENO, TCSANOW, &hidden);
  call.io().err(prompt);
  std::string line = call.io().read_line().value_or("");
  ::tcsetattr(STDIN_FILENO, TCSANOW, &before);
  return line;
}

bool has_service(const std::string& config_dir) {
  return config_dir == "/etc/nomad.d" && file_exists({}, "/run/systemd/system");
}

Done start_service(Call& call) {
  if (!has_unit()) {
    // The unit must not depend on a download folder.
    const std::string program = "/usr/local/bin/nomad";
    const std::string path = "/etc/systemd/system/nomad.service";
    std::error_code error;
    std::string own = std::filesystem::read_symlink("/proc/self/exe", error);
    if (!own.starts_with("/usr/")) {
      const auto bytes = read_file({}, std::exchange(own, program));
      if (!bytes) return std::unexpected("read this program: " + bytes.error());
      if (const Done copied = write_new_file({}, program, *bytes, 0755); !copied && read_file({}, program) != bytes)
        return std::unexpected(fmt::format("install this program as {}: {}", program, copied.error()));
      call.output("Wrote " + program);
    }
    constexpr std::string_view packaged_program = "/usr/bin/nomad";
    std::string unit(packaged_unit);
    unit.replace(unit.find(packaged_program), packaged_program.size(), own);
    if (const Done written = write_new_file({}, path, unit, 0644); !written)
      return std::unexpected(path + ": " + written.error());
    call.output("Wrote " + path);
  }
  if (!systemctl({"enable", "--now", "nomad.service"}))
    return std::unexpected("the service did not start; see `journalctl -u nomad`, then run this command again");
  call.output("Started nomad.service");
  return {};
}

void stop_service() {
  if (has_unit()) systemctl({"disable", "--now", "nomad.service"});
}

}  // namespace agent::cli::cluster
