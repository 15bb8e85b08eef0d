#include "io-real/host/alloc/network_namespaces.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <system_error>
#include <thread>

#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;

constexpr const char* names_folder = "/run/netns";
constexpr const char* notes_folder = "/run/nomad/networks";

fs::path name_of(const std::string& alloc_id) { return fs::path(names_folder) / alloc_id; }
fs::path note_of(const std::string& alloc_id) { return fs::path(notes_folder) / alloc_id; }

bool is_namespace(const fs::path& path) {
  struct statfs info{};
  return ::statfs(path.c_str(), &info) == 0 && info.f_type == NSFS_MAGIC;
}

// Makes the directory a shared mount, like `ip netns`. Unmounts then propagate to all mount namespaces, which frees the
// network namespace.
bool share_names() {
  if (::mount("", names_folder, "none", MS_SHARED | MS_REC, nullptr) == 0) return true;
  if (errno != EINVAL) return false;  // EINVAL: not a mount point yet
  return ::mount(names_folder, names_folder, "none", MS_BIND | MS_REC, nullptr) == 0 &&
         ::mount("", names_folder, "none", MS_SHARED | MS_REC, nullptr) == 0;
}

bool bring_up_loopback() {
  const Fd socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ifreq request{};
  std::strcpy(request.ifr_name, "lo");
  if (!socket || ::ioctl(socket.get(), SIOCGIFFLAGS, &request) != 0) return false;
  request.ifr_flags |= IFF_UP;
  return ::ioctl(socket.get(), SIOCSIFFLAGS, &request) == 0;
}

// Creates a network namespace and mounts it at `path`. A temporary thread does the work, so that no other thread has to
// switch namespaces.
std::string make_at(const fs::path& path) {
  std::string failed;
  std::thread([&] {
    if (::unshare(CLONE_NEWNET) != 0)
      failed = errno_text("unshare", errno);
    else if (!bring_up_loopback())
      failed = errno_text("lo", errno);
    else if (::mount("/proc/thread-self/ns/net", path.c_str(), "none", MS_BIND, nullptr) != 0)
      failed = errno_text("mount " + path.string(), errno);
  }).join();
  return failed;
}

}  // namespace

std::string claim_network_namespace(const std::string& alloc_id, const fs::path& owner) {
  if (!is_plain_name(alloc_id)) return "the allocation ID is not a valid file name";
  std::error_code error;
  for (const char* const folder : {names_folder, notes_folder})
    if (fs::create_directories(folder, error); error) return "mkdir " + std::string(folder) + ": " + error.message();
  // The marker is a symlink because creating one is atomic.
  if (::symlink(owner.c_str(), note_of(alloc_id).c_str()) != 0 && errno != EEXIST)
    return errno_text("symlink " + note_of(alloc_id).string(), errno);
  if (fs::read_symlink(note_of(alloc_id), error) != owner)
    return "another agent already has a network namespace with the same name";
  return "";
}

std::string disown_network_namespace(const std::string& alloc_id) {
  if (!is_plain_name(alloc_id)) return "the allocation ID is not a valid file name";
  if (::unlink(note_of(alloc_id).c_str()) != 0 && errno != ENOENT)
    return errno_text("unlink " + note_of(alloc_id).string(), errno);
  return "";
}

std::expected<MadeNamespace, std::string> make_network_namespace(const std::string& alloc_id, const fs::path& owner) {
  if (auto failed = claim_network_namespace(alloc_id, owner); !failed.empty())
    return std::unexpected(std::move(failed));
  const fs::path path = name_of(alloc_id);
  if (is_namespace(path)) return MadeNamespace{path.string(), true};
  if (!share_names()) return std::unexpected(errno_text("mount " + std::string(names_folder), errno));
  const Fd file(::open(path.c_str(), O_RDONLY | O_CREAT | O_CLOEXEC, 0444));
  if (!file) return std::unexpected(errno_text("open " + path.string(), errno));
  if (auto failed = make_at(path); !failed.empty()) return std::unexpected(std::move(failed));
  return MadeNamespace{path.string(), false};
}

std::string remove_network_namespace(const std::string& alloc_id, const fs::path& owner) {
  if (!is_plain_name(alloc_id)) return "the allocation ID is not a valid file name";
  const auto own = find_network_namespaces(owner);
  if (std::ranges::find(own, alloc_id) == own.end()) return "";
  const fs::path path = name_of(alloc_id);
  while (is_namespace(path))
    if (::umount2(path.c_str(), MNT_DETACH) != 0) return errno_text("umount " + path.string(), errno);
  if (::unlink(path.c_str()) != 0 && errno != ENOENT) return errno_text("unlink " + path.string(), errno);
  return disown_network_namespace(alloc_id);
}

std::vector<std::string> find_network_namespaces(const fs::path& owner) {
  std::vector<std::string> out;
  std::error_code error;
  for (const auto& note : fs::directory_iterator(notes_folder, error)) {
    std::error_code ignored;
    if (fs::read_symlink(note.path(), ignored) == owner) out.push_back(note.path().filename().string());
  }
  std::ranges::sort(out);
  return out;
}

}  // namespace io_real::host
