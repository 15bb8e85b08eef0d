#include "io-real/host/alloc/task_files.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <string>
#include <utility>

#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/users.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;

std::string why(const std::string& what, const std::string& path, int error) {
  return error == EXDEV ? "Path escapes the alloc directory: " + path : errno_text(what + ' ' + path, error);
}

Folder folder_of(const fs::path& alloc_dir, const core::world::TaskKey& key) {
  return Folder::of_task(alloc_dir, key.alloc_id, key.task);
}

// Changes the file's owner to the user `name`. If `folder` is private and not owned by the agent, its owner is used
// instead: that is the task's user, whose UID inside the task's root may differ from the host's. Returns false and sets
// errno on failure. A permanent error means that the user does not exist or the agent cannot chown.
bool give_to(const Fd& file, const Folder& folder, const std::string& name) {
  struct stat status{};
  if (::fstat(folder.get(), &status) != 0) return false;
  if ((status.st_mode & 077) == 0 && status.st_uid != ::geteuid())
    return ::fchown(file.get(), status.st_uid, status.st_gid) == 0;
  const auto user = find_user(name);
  if (!user) return errno = user.error().error, false;
  return ::fchown(file.get(), static_cast<uid_t>(user->ids.uid), static_cast<gid_t>(-1)) == 0;
}

std::string temporary_name(const std::string& name, const core::world::WriteTaskFile& write) {
  return '.' + name.substr(0, 100) + '.' + std::to_string(write.token.value) + ".new";
}

// Opens `parent` in a running task's root if it is on an overlay. Otherwise returns an empty Folder, with errno 0
// unless an error occurred.
Folder overlay_in_root(const fs::path& state_dir, const core::world::TaskKey& key, const fs::path& parent) {
  const auto none = [](int error) { return errno = error, Folder(); };
  const fs::path within = parent.lexically_relative(key.task);
  if (within.empty() || *within.begin() == "..") return none(0);
  const auto read = read_record(record_path(state_dir, key));
  if (!read) return none(read.error());
  const std::optional<TaskRecord>& record = *read;
  if (!record || record->end || !record->capabilities || record->boot_id != boot_id()) return none(0);
  const Folder root = Folder::at("/proc/" + std::to_string(record->task.pid) + "/root");
  if (!root || !open_process(static_cast<pid_t>(record->task.pid), record->task.start_ticks)) return {};
  Folder folder = root.exact_folder(within);
  struct statfs system{};
  if (!folder || ::fstatfs(folder.get(), &system) != 0) return {};
  return system.f_type == OVERLAYFS_SUPER_MAGIC ? std::move(folder) : none(0);
}

// Creates a file named `probe` in `overlay` and returns true if it appears in `upper`. This check prevents writing to a
// volume that is mounted at the overlay's path. Sets errno if it returns false.
bool writes_through_to(const Folder& overlay, const Folder& upper, const std::string& probe) {
  struct stat status{};
  const auto is_in_upper = [&] { return ::fstatat(upper.get(), probe.c_str(), &status, AT_SYMLINK_NOFOLLOW) == 0; };
  if (is_in_upper()) return errno = EEXIST, false;
  if (errno != ENOENT ||
      !Fd(::openat(overlay.get(), probe.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600)))
    return false;
  const int error = is_in_upper() ? 0 : errno;
  ::unlinkat(overlay.get(), probe.c_str(), 0);
  errno = error;
  return error == 0;
}

// Writes a temporary file and renames it, so that readers never see partial contents.
bool replace(const Folder& folder, const std::string& name, const core::world::WriteTaskFile& write) {
  const std::string fresh = temporary_name(name, write);
  if (::unlinkat(folder.get(), fresh.c_str(), 0) != 0 && may_pass(errno)) return false;
  const Fd file(::openat(folder.get(), fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file) return false;
  const auto id = [](const std::optional<std::int64_t>& wanted) { return static_cast<uid_t>(wanted.value_or(-1)); };
  const bool is_given = !write.owner.empty() && give_to(file, folder, write.owner);
  const bool has_failed = !write.owner.empty() && !is_given && may_pass(errno);
  // Clear setuid and setgid, because the file may be owned by root and reachable by other host users.
  const mode_t mode = write.mode & (is_given ? 0700 : 01777);
  const bool written = !has_failed && write_all(file.get(), write.bytes) &&
                       ((!write.uid && !write.gid) || ::fchown(file.get(), id(write.uid), id(write.gid)) == 0) &&
                       ::fchmod(file.get(), mode) == 0 &&
                       (write.is_trial ? ::unlinkat(folder.get(), fresh.c_str(), 0)
                                       : ::renameat(folder.get(), fresh.c_str(), folder.get(), name.c_str())) == 0;
  if (written) return true;
  const int error = errno;
  ::unlinkat(folder.get(), fresh.c_str(), 0);
  return errno = error, false;
}

}  // namespace

core::world::TaskFileWritten write_task_file(const fs::path& alloc_dir, const fs::path& state_dir,
                                             const core::world::WriteTaskFile& write) {
  core::world::TaskFileWritten answer{.token = write.token, .error = ""};
  const auto path = fs::path(write.path).lexically_normal();
  Folder folder = folder_of(alloc_dir, write.key).make_folders(path.parent_path());
  const std::string name = path.filename().string();
  // A mounted overlay does not see direct changes to its upper directory, so the task would keep reading the old file.
  if (Folder overlay = folder ? overlay_in_root(state_dir, write.key, path.parent_path()) : Folder();
      overlay && writes_through_to(overlay, folder, temporary_name(name, write)))
    folder = std::move(overlay);
  else if (may_pass(errno))
    return {.token = write.token, .error = why("write", write.path, errno)};
  if (folder && !is_plain_name(name))
    answer.error = errno_text("write " + write.path, EISDIR);
  else if (!folder || !replace(folder, name, write))
    answer.error = why("write", write.path, errno);
  return answer;
}

core::world::TaskFileRead read_task_file(const fs::path& alloc_dir, const core::world::ReadTaskFile& read) {
  core::world::TaskFileRead answer{.token = read.token, .bytes = "", .error = ""};
  const Fd file = read.on_host ? Fd(::open(read.path.c_str(), O_PATH | O_CLOEXEC))
                               : folder_of(alloc_dir, read.key).open(read.path, O_PATH);
  struct stat status{};
  const auto failed = [&](std::string what) {
    answer.may_pass = may_pass(errno);
    answer.error = std::move(what);
  };
  if (!file || ::fstat(file.get(), &status) != 0)
    failed(why("open", read.path, errno));
  else if (!S_ISREG(status.st_mode))
    answer.error = "read " + read.path + ": not a regular file";
  if (!answer.error.empty()) return answer;
  // Read one extra byte to detect an oversized file, whatever size stat reported.
  auto bytes = read_small_file("/proc/self/fd/" + std::to_string(file.get()), read.limit + 1);
  if (!bytes)
    failed(errno_text("read " + read.path, errno));
  else if (bytes->size() > read.limit)
    answer.error = "read " + read.path + ": the file is larger than " + std::to_string(read.limit) + " bytes";
  else
    answer.bytes = std::move(*bytes);
  return answer;
}

namespace {

// Waits briefly for the peer to close the connection, and discards its output, such as the greeting of QEMU's monitor.
// Closing a socket with unread input can lose the data that was written to it.
void wait_until_read(const Fd& socket) {
  constexpr int timeout_ms = 500;
  ::shutdown(socket.get(), SHUT_WR);
  const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms);
  pollfd wait{.fd = socket.get(), .events = POLLIN, .revents = 0};
  char ignored[1024];
  while (std::chrono::steady_clock::now() < until && ::poll(&wait, 1, timeout_ms) > 0)
    if (::read(socket.get(), ignored, sizeof ignored) <= 0) return;
}

}  // namespace

bool write_to_task_socket(const fs::path& alloc_dir, const core::world::SignalTask& signal) {
  const Fd place =
      folder_of(alloc_dir, signal.key).exact_folder(signal.key.task).open_as_root(signal.socket, O_PATH | O_NOFOLLOW);
  const Fd socket(place ? ::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0) : -1);
  // Connect through the descriptor, because the real path may be too long for a socket address.
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = ""};
  ("/proc/self/fd/" + std::to_string(place.get())).copy(address.sun_path, sizeof address.sun_path - 1);
  if (!socket || ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return false;
  if (!write_all(socket.get(), signal.message)) return false;
  wait_until_read(socket);
  return true;
}

}  // namespace io_real::host
