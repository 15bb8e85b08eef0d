#include "io-real/host/alloc/alloc_access.hpp"

#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <cstdint>
#include <mutex>
#include <utility>

#include "io-real/host/alloc/secrets_folder.hpp"
#include "io-real/host/system/mounting.hpp"

namespace io_real::host {
namespace {

static_assert(std::endian::native == std::endian::little, "the kernel expects a little-endian ACL");

constexpr const char* acl_attribute = "system.posix_acl_access";
constexpr std::uint16_t may_enter = ACL_READ | ACL_EXECUTE;
constexpr auto no_id = static_cast<std::uint32_t>(ACL_UNDEFINED_ID);

using AclEntries = std::vector<posix_acl_xattr_entry>;

// Reads the named users and groups in the ACL. Some may be inherited from a default ACL that the operator set on the
// parent.
bool read_named_entries(const Folder& folder, AclEntries& named) {
  constexpr std::size_t max_attribute_bytes = 65536;
  std::string bytes(max_attribute_bytes, '\0');
  const auto size = ::fgetxattr(folder.get(), acl_attribute, bytes.data(), bytes.size());
  if (size < 0) return errno == ENODATA || errno == ENOTSUP;
  posix_acl_xattr_entry entry{};
  for (std::size_t at = sizeof(posix_acl_xattr_header); std::cmp_less_equal(at + sizeof entry, size);
       at += sizeof entry) {
    bytes.copy(reinterpret_cast<char*>(&entry), sizeof entry, at);
    if (entry.e_tag == ACL_USER || entry.e_tag == ACL_GROUP) named.push_back(entry);
  }
  return true;
}

bool write_acl(const Folder& folder, AclEntries entries, bool any_user) {
  const std::uint16_t of_others = any_user ? may_enter : 0;
  entries.push_back({ACL_USER_OBJ, may_enter | ACL_WRITE, no_id});
  entries.push_back({ACL_GROUP_OBJ, of_others, no_id});
  entries.push_back({ACL_MASK, may_enter, no_id});
  entries.push_back({ACL_OTHER, of_others, no_id});
  std::ranges::sort(entries, {}, [](const auto& entry) { return std::pair(entry.e_tag, entry.e_id); });
  const posix_acl_xattr_header header{POSIX_ACL_XATTR_VERSION};
  std::string bytes(reinterpret_cast<const char*>(&header), sizeof header);
  bytes.append(reinterpret_cast<const char*>(entries.data()), entries.size() * sizeof(posix_acl_xattr_entry));
  return ::fsetxattr(folder.get(), acl_attribute, bytes.data(), bytes.size(), 0) == 0;
}

bool enters_anyway(uid_t user) { return user == 0 || user == ::geteuid(); }

}  // namespace

bool set_access(const Folder& alloc, const std::vector<uid_t>& users, bool any_user) {
  // Task starts and engine calls run on different threads, and both read, modify and write the ACL.
  static std::mutex one_at_a_time;
  const std::lock_guard lock(one_at_a_time);
  AclEntries named;
  if (!read_named_entries(alloc, named)) return false;
  for (const uid_t user : users) {
    if (enters_anyway(user)) continue;
    std::erase_if(named, [&](const auto& entry) { return entry.e_tag == ACL_USER && entry.e_id == user; });
    named.push_back({ACL_USER, may_enter, user});
  }
  if (named.empty()) return ::fchmod(alloc.get(), any_user ? 0755 : 0700) == 0;
  return write_acl(alloc, std::move(named), any_user) || (errno == ENOTSUP && ::fchmod(alloc.get(), 0755) == 0);
}

bool admit_user(const std::filesystem::path& alloc_dir, const std::string& alloc_id, uid_t user) {
  if (enters_anyway(user)) return true;
  const Folder alloc = Folder::of_allocation(alloc_dir, alloc_id).exact_folder("");
  struct stat status{};
  if (!alloc || ::fstat(alloc.get(), &status) != 0) return false;
  return (status.st_mode & S_IXOTH) != 0 || set_access(alloc, {user}, false);
}

bool mount_nosuid(const std::filesystem::path& alloc) {
  if (::geteuid() != 0) return true;
  const Folder folder = Folder::at(alloc);
  const auto mounted = folder ? is_mount(folder.fd()) : std::nullopt;
  if (!mounted || *mounted) return mounted.has_value();
  unmount_secrets(alloc);  // the new mount would hide the secrets mounts and prevent unmounting them
  // Make the mount private. Otherwise its submounts would propagate to the parent mount.
  const Fd bound = clone_mount(folder.fd(), false);
  return (bound && change_mount(bound, MOUNT_ATTR_NOSUID, MS_PRIVATE, false) && put_mount(bound, folder.fd())) ||
         forbids_mounts(errno);
}

bool unmount_nosuid(const std::filesystem::path& alloc) {
  return ::umount2(alloc.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) == 0;
}

}  // namespace io_real::host
