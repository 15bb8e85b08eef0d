#include "io-real/fetch/landlock.hpp"

#include <fcntl.h>
#include <linux/landlock.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>

#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

// These values are copied from the kernel documentation (userspace-api/landlock), because older headers lack them.
constexpr std::uint64_t refer = 1ULL << 13;     // since Landlock ABI 2
constexpr std::uint64_t truncate = 1ULL << 14;  // since Landlock ABI 3
constexpr std::uint64_t bind_tcp = 1ULL << 0;   // since Landlock ABI 4
constexpr std::uint64_t scopes = 3;             // ABI 6: blocks abstract sockets and signals outside the sandbox
struct Attributes {
  std::uint64_t files;
  std::uint64_t net;
  std::uint64_t scoped;
};

constexpr std::uint64_t read_rights = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR;
constexpr std::uint64_t run_rights = read_rights | LANDLOCK_ACCESS_FS_EXECUTE;
constexpr std::uint64_t write_rights = LANDLOCK_ACCESS_FS_WRITE_FILE | truncate;
constexpr std::uint64_t create_rights = LANDLOCK_ACCESS_FS_REMOVE_DIR | LANDLOCK_ACCESS_FS_REMOVE_FILE |
                                        LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_MAKE_REG |
                                        LANDLOCK_ACCESS_FS_MAKE_SYM | refer;
constexpr std::uint64_t device_rights = LANDLOCK_ACCESS_FS_MAKE_CHAR | LANDLOCK_ACCESS_FS_MAKE_BLOCK |
                                        LANDLOCK_ACCESS_FS_MAKE_SOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO;  // never granted
constexpr std::uint64_t file_rights = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_EXECUTE | write_rights;

constexpr const char* programs[] = {"/bin", "/sbin", "/usr", "/lib", "/lib32", "/lib64", "/libx32"};
// Files needed for name resolution, TLS, user lookup, ssh, git and Mercurial.
constexpr const char* settings[] = {"/etc/alternatives",
                                    "/etc/ca-certificates",
                                    "/etc/crypto-policies",
                                    "/etc/gai.conf",
                                    "/etc/gitconfig",
                                    "/etc/group",
                                    "/etc/host.conf",
                                    "/etc/hosts",
                                    "/etc/ld.so.cache",
                                    "/etc/ld.so.conf",
                                    "/etc/ld.so.conf.d",
                                    "/etc/localtime",
                                    "/etc/mercurial",
                                    "/etc/nsswitch.conf",
                                    "/etc/passwd",
                                    "/etc/pki",
                                    "/etc/protocols",
                                    "/etc/resolv.conf",
                                    "/etc/services",
                                    "/etc/ssh/ssh_config",
                                    "/etc/ssh/ssh_config.d",
                                    "/etc/ssh/ssh_known_hosts",
                                    "/etc/ssl",
                                    "/run/systemd/resolve",
                                    "/dev/urandom",
                                    "/dev/random",
                                    "/dev/zero"};

}  // namespace

Landlock::Landlock(const std::string& folder, const std::vector<std::string>& extra_paths) {
  const long version = ::syscall(SYS_landlock_create_ruleset, nullptr, 0, LANDLOCK_CREATE_RULESET_VERSION);
  if (version < 1) return;  // the kernel does not support Landlock
  handled_ = run_rights | write_rights | create_rights | device_rights;
  if (version < 2) handled_ &= ~refer;
  if (version < 3) handled_ &= ~truncate;
  const Attributes attributes{.files = handled_, .net = version < 4 ? 0 : bind_tcp, .scoped = version < 6 ? 0 : scopes};
  const std::size_t size = version < 4 ? 8 : version < 6 ? 16 : 24;
  rules_.reset(static_cast<int>(::syscall(SYS_landlock_create_ruleset, &attributes, size, 0)));
  if (!rules_) {
    error_ = host::errno_text("landlock", errno);
    return;
  }
  allow(folder, run_rights | write_rights | create_rights);
  for (const char* const path : programs) allow(path, run_rights);
  for (const char* const path : settings) allow(path, read_rights);
  allow("/dev/null", read_rights | write_rights);
  for (const auto& extra : extra_paths) allow_extra(extra);
}

void Landlock::allow(const std::string& path, std::uint64_t rights) {
  const host::Fd file(::open(path.c_str(), O_PATH | O_CLOEXEC));
  struct stat status{};
  if (!file || ::fstat(file.get(), &status) != 0) return;  // not every system has every path
  if (!S_ISDIR(status.st_mode)) rights &= file_rights;
  const landlock_path_beneath_attr rule{.allowed_access = rights & handled_, .parent_fd = file.get()};
  if (::syscall(SYS_landlock_add_rule, rules_.get(), LANDLOCK_RULE_PATH_BENEATH, &rule, 0) != 0)
    error_ = host::errno_text("landlock " + path, errno);
}

void Landlock::allow_extra(std::string_view extra) {
  const auto kind_end = extra.find(':');
  const auto mode_end = kind_end == std::string_view::npos ? kind_end : extra.find(':', kind_end + 1);
  if (mode_end == std::string_view::npos) {
    error_ = "filesystem_isolation_extra_paths: \"" + std::string(extra) + "\" must have the form d:rwxc:/path";
    return;
  }
  std::uint64_t rights = 0;
  for (const char c : extra.substr(kind_end + 1, mode_end - kind_end - 1)) {
    if (c == 'r') rights |= read_rights;
    if (c == 'w') rights |= write_rights;
    if (c == 'x') rights |= run_rights;
    if (c == 'c') rights |= create_rights;
  }
  allow(std::string(extra.substr(mode_end + 1)), rights);
}

std::string Landlock::enforce() const {
  if (!error_.empty()) return error_;
  if (!rules_ || ::syscall(SYS_landlock_restrict_self, rules_.get(), 0) == 0) return "";
  return host::errno_text("landlock", errno);
}

}  // namespace io_real::fetch
