#include "io-real/host/supervisor/task_root.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <optional>
#include <utility>

#include "io-real/host/supervisor/host_view.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/mounting.hpp"
#include "io-real/host/system/mounts.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t plain = MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV;
constexpr std::uint64_t inert = plain | MOUNT_ATTR_NOEXEC;
// A subdirectory of the task directory that is hidden from the task. It holds the overlayfs work directories, which
// must be empty at mount time.
constexpr const char* private_folder = "private";
constexpr const char* work_name = "overlay";

Fd open_path(const std::string& path, int flags = 0) { return Fd(::open(path.c_str(), O_PATH | O_CLOEXEC | flags)); }
std::string within_root(const fs::path& target) { return target.lexically_normal().relative_path().string(); }

// Whether `path` is `folder` or inside it.
bool is_inside(const fs::path& path, const fs::path& folder) {
  const auto way = path.lexically_relative(folder);
  return !way.empty() && *way.begin() != "..";
}

// Creates a directory if it does not exist. An empty name, which results from a trailing slash, is accepted.
bool make_folder_at(int parent, const char* name, mode_t mode) {
  return *name == '\0' || ::mkdirat(parent, name, mode) == 0 || errno == EEXIST;
}

// Several steps have a fallback for hosts that lack a feature. A transient error does not trigger the fallback: it
// fails the start, and core retries.
class TaskRoot {
 public:
  TaskRoot(const IsolationSpec& spec, const std::optional<TaskUser>& user, std::vector<std::string>& warnings)
      : spec_(spec), view_(user), warnings_(warnings) {}

  bool enter() {
    return take_volumes() && leave_host() && make_root() && add_host_paths() && add_own_folders() &&
           begin("mount /private") && cover(private_folder) && add_devices() && add_kernel_files() && add_volumes() &&
           add_reserved_devices() && change_root();
  }
  bool mount_on_host();
  const std::string& step() const { return step_; }

 private:
  struct Volume {
    Fd mount;
    bool is_folder = false;
  };

  bool begin(std::string step) { return step_ = std::move(step), true; }
  bool take_volumes();
  bool leave_host();
  bool make_root();
  bool add_host_paths();
  bool add_host_path(const HostPath& path);
  std::optional<std::string> link_within(const HostPath& path) const;
  bool add_link(const std::string& target, const std::string& text);
  bool add_file(const std::string& target, const Fd& source);
  Fd upper_folder(const fs::path& target, const struct stat& host) const;
  bool add_folder(const HostPath& path, const Fd& source, const struct stat& status);
  Folder make_work_folder();
  Fd make_view(const Fd& source);
  Fd make_overlay(const std::string& target, const Fd& source);
  bool add_read_only(const std::string& target, const Fd& source, const Fd& view);
  bool cover_closed(const std::string& target, const Fd& source) const;
  Fd open_source(const std::string& source) const;
  bool add_submounts(const HostPath& path);
  bool add_submount(const fs::path& point, const std::string& target);
  bool hide_allocations(const HostPath& path) const;
  bool add_own_folders();
  bool add_secrets();
  bool add_devices();
  bool add_kernel_files();
  bool add_volumes();
  bool add_reserved_devices();
  bool change_root();

  Fd point(const fs::path& target, bool folder) const;
  bool put(const Fd& mount, const std::string& target, bool folder = true) const;
  bool cover(const std::string& target) const;
  bool protect(const std::string& target) const;

  const IsolationSpec& spec_;
  HostView view_;
  std::vector<std::string>& warnings_;
  std::string step_;
  std::vector<Volume> volumes_;
  std::size_t work_folders_ = 0;
  Folder task_;  // the task directory on the host
  Folder root_;  // a bind mount of the task directory, which becomes the task's root
};

// Opens the mount point `target` in the root, creating it if necessary.
Fd TaskRoot::point(const fs::path& target, bool folder) const {
  Fd found = root_.open_as_root(target.empty() ? "." : target.string(), O_PATH);
  if (found || errno != ENOENT || target.empty()) return found;
  const Fd parent = point(target.parent_path(), true);
  if (!parent) return {};
  const std::string name = target.filename().string();
  constexpr int new_file = O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC;
  const bool is_made = folder ? make_folder_at(parent.get(), name.c_str(), 0755)
                              : Fd(::openat(parent.get(), name.c_str(), new_file, 0644)) || errno == EEXIST;
  if (!is_made) return {};
  return root_.open_as_root(target.string(), O_PATH);
}

bool TaskRoot::put(const Fd& mount, const std::string& target, bool folder) const {
  if (!mount) return false;
  const Fd at = point(target, folder);
  return at && put_mount(mount, at);
}

// Opens a mount source. Symlinks are rejected inside the allocation directory, because a task or artifact could replace
// a source such as resolv.conf with one. Other sources come from the operator and are trusted.
Fd TaskRoot::open_source(const std::string& source) const {
  const fs::path allocation = fs::path(spec_.task_dir).parent_path().lexically_normal();
  const fs::path path = fs::path(source).lexically_normal();
  if (!is_inside(path, allocation)) return open_path(source);
  return Folder::at(allocation).open_exact(path.lexically_relative(allocation));
}

// Clones the volumes before the namespace is made private, so that mount propagation with the host works where
// requested.
bool TaskRoot::take_volumes() {
  begin("unshare");
  if (::unshare(CLONE_NEWNS | CLONE_NEWCGROUP | (spec_.host_ipc ? 0 : CLONE_NEWIPC)) != 0) return false;
  for (const auto& mount : spec_.mounts) {
    begin("mount " + mount.source + " at " + mount.target);
    const Fd source = open_source(mount.source);
    struct stat status{};
    if (!source || ::fstat(source.get(), &status) != 0) return false;
    Volume volume{clone_mount(source, true), S_ISDIR(status.st_mode)};
    const std::uint64_t propagation = mount.propagation == "bidirectional"  ? MS_SHARED
                                      : mount.propagation == "host-to-task" ? MS_SLAVE
                                                                            : MS_PRIVATE;
    // A task may create device files, so prevent them from being opened.
    const std::uint64_t attributes = MOUNT_ATTR_NODEV | (mount.read_only ? MOUNT_ATTR_RDONLY : 0);
    if (!volume.mount || !change_mount(volume.mount, attributes, propagation, true)) return false;
    volumes_.push_back(std::move(volume));
  }
  return true;
}

bool TaskRoot::leave_host() {
  begin("mount /");
  return ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0;
}

bool TaskRoot::make_root() {
  begin("mount " + spec_.task_dir);
  task_ = Folder(open_path(spec_.task_dir, O_DIRECTORY | O_NOFOLLOW));
  if (!task_) return false;
  const Folder own = make_folder_at(task_.get(), private_folder, 0700) ? task_.exact_folder(private_folder) : Folder();
  const bool has_work_folder = own && own.remove(work_name) && make_folder_at(own.get(), work_name, 0700);
  if (!has_work_folder && may_pass(errno)) return false;
  root_ = Folder(clone_mount(task_.fd(), false));
  return root_ && change_mount(root_.fd(), plain, MS_PRIVATE, false) && put_mount(root_.fd(), task_.fd());
}

bool TaskRoot::add_host_paths() {
  return std::ranges::all_of(spec_.host_paths, [&](const HostPath& path) {
    begin("mount " + path.source + " at " + path.target);
    return add_host_path(path);
  });
}

bool TaskRoot::add_host_path(const HostPath& path) {
  struct stat status{};
  if (::lstat(path.source.c_str(), &status) != 0) return errno == ENOENT;  // skip paths that the host lacks
  if (S_ISLNK(status.st_mode)) {
    if (const auto text = link_within(path); text && add_link(within_root(path.target), *text)) return true;
    if (may_pass(errno)) return false;
  }
  const Fd source = open_path(path.source);
  if (!source) return errno == ENOENT;
  if (::fstat(source.get(), &status) != 0) return false;
  if (!view_.may_read(status)) return true;
  return S_ISDIR(status.st_mode) ? add_folder(path, source, status) : add_file(within_root(path.target), source);
}

// If the host symlink points into another path that is mounted in the task, returns the link target to use there, such
// as "usr/bin" for /bin. Otherwise returns nullopt and sets errno.
std::optional<std::string> TaskRoot::link_within(const HostPath& path) const {
  std::error_code error;
  const auto real = fs::canonical(path.source, error);
  if (error) return errno = error.value(), std::nullopt;
  for (const HostPath& other : spec_.host_paths) {
    if (other.source == path.source || !is_inside(real, other.source) || fs::is_symlink(other.source, error)) continue;
    if (error) return errno = error.value(), std::nullopt;
    // Appending "." would leave a final slash, which a link to a file must not have.
    const fs::path below = real.lexically_relative(other.source);
    const auto there = (below == "." ? fs::path(other.target) : other.target / below).lexically_normal();
    return there.lexically_relative(fs::path(path.target).parent_path()).string();
  }
  return errno = ENOENT, std::nullopt;
}

// Creates a symlink in the task's root. Returns false if the task already has a directory of that name; the host's
// directory is then mounted over it.
bool TaskRoot::add_link(const std::string& target, const std::string& text) {
  const Fd parent = point(fs::path(target).parent_path(), true);
  const std::string name = fs::path(target).filename().string();
  if (!parent) return false;
  if (::symlinkat(text.c_str(), parent.get(), name.c_str()) == 0) return true;
  struct stat status{};
  return errno == EEXIST && ::fstatat(parent.get(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW) == 0 &&
         !S_ISDIR(status.st_mode);
}

// Overlayfs supports only directories, so single files are mounted read-only.
bool TaskRoot::add_file(const std::string& target, const Fd& source) {
  const Fd bound = clone_mount(source, false);
  return bound && change_mount(bound, plain | MOUNT_ATTR_RDONLY, MS_PRIVATE, false) && put(bound, target, false);
}

// Opens or creates an overlay's upper directory. The task sees its owner and mode, so they are copied from the host.
// The directory is created with mode 0, which lets the next start detect an interrupted setup.
Fd TaskRoot::upper_folder(const fs::path& target, const struct stat& host) const {
  // drop a trailing "/"
  if (!target.has_filename() && !target.empty()) return upper_folder(target.parent_path(), host);
  Fd at = root_.open_as_root(target, O_PATH);
  if (!at && errno == ENOENT) {
    const Fd parent = point(target.parent_path(), true);
    if (parent && make_folder_at(parent.get(), target.filename().c_str(), 0)) at = root_.open_as_root(target, O_PATH);
  }
  struct stat status{};
  if (!at || ::fstat(at.get(), &status) != 0) return {};
  if (!S_ISDIR(status.st_mode) || (status.st_mode & 0777) != 0) return at;
  const bool is_finished = ::fchownat(at.get(), "", host.st_uid, host.st_gid, AT_EMPTY_PATH) == 0 &&
                           ::chmod(link_to(at).c_str(), host.st_mode & 07777) == 0;
  return is_finished ? std::move(at) : Fd();
}

bool TaskRoot::add_folder(const HostPath& path, const Fd& source, const struct stat& status) {
  const std::string target = within_root(path.target);
  const Fd at = upper_folder(target, status);
  if (!at) return false;
  const Fd view = make_view(source);
  Fd overlay = view ? make_overlay(target, view) : Fd();
  const bool is_over_view = static_cast<bool>(overlay);
  // Try again without the restricted view. The kernel stacks at most two overlays, and the host's files may already be
  // on an overlay.
  if (!overlay && !may_pass(errno)) overlay = make_overlay(target, source);
  if (!overlay && may_pass(errno)) return false;
  if (!overlay) warnings_.push_back("The task cannot write to " + path.target + ": " + errno_text("overlayfs", errno));
  const bool added = overlay ? put_mount(overlay, at) && (is_over_view || cover_closed(target, source))
                             : add_read_only(target, source, view);
  return added && add_submounts(path) && hide_allocations(path);
}

bool TaskRoot::add_read_only(const std::string& target, const Fd& source, const Fd& view) {
  const Fd bound = clone_mount(view ? view : source, false);
  return bound && change_mount(bound, plain | MOUNT_ATTR_RDONLY, MS_PRIVATE, false) && put(bound, target) &&
         (view || cover_closed(target, source));
}

bool TaskRoot::cover_closed(const std::string& target, const Fd& source) const {
  const auto closed = view_.closed_below(source);
  return closed && std::ranges::all_of(*closed, [&](const fs::path& path) { return cover(target / path); });
}

Folder TaskRoot::make_work_folder() {
  const Folder all = task_.exact_folder(fs::path(private_folder) / work_name);
  const std::string name = std::to_string(++work_folders_);
  return all && make_folder_at(all.get(), name.c_str(), 0755) ? all.exact_folder(name) : Folder();
}

// Mounts a restricted view of `source` (host_view.hpp). The view is attached in the task's private directory, because
// older kernels do not accept a detached mount as an overlay layer.
Fd TaskRoot::make_view(const Fd& source) {
  const Folder empty = make_work_folder();
  const Folder place = empty ? make_work_folder() : Folder();
  Fd view = place ? view_.mount_of(source, empty.fd()) : Fd();
  return view && put_mount(view, place.fd()) ? std::move(view) : Fd();
}

// Hides the allocation directories if they are inside a mounted host path.
bool TaskRoot::hide_allocations(const HostPath& path) const {
  const auto allocs = fs::path(spec_.shared_dir).parent_path().parent_path();
  return !is_inside(allocs, path.source) ||
         cover(within_root(fs::path(path.target) / allocs.lexically_relative(path.source)));
}

Fd TaskRoot::make_overlay(const std::string& target, const Fd& source) {
  const auto above = std::ranges::find_if(spec_.host_paths, [&](const HostPath& other) {
    return within_root(other.target) != target && is_inside(target, within_root(other.target));
  });
  // Upper directories must not nest, or two overlays would write to the same files.
  if (above != spec_.host_paths.end()) return errno = ENOTSUP, Fd();
  const Folder work = make_work_folder();
  const Folder upper = work ? task_.exact_folder(target) : Folder();
  if (!upper) return {};
  // Without `volatile`, the task's exit would wait for a sync of the whole file system.
  return make_mount("overlay",
                    {{"lowerdir", link_to(source).c_str()},
                     {"upperdir", link_to(upper.fd()).c_str()},
                     {"workdir", link_to(work.fd()).c_str()},
                     {"volatile", nullptr}},
                    plain);
}

// Overlayfs does not include submounts, so add them separately. For example, an agent in a container has files mounted
// in /etc.
bool TaskRoot::add_submounts(const HostPath& path) {
  const auto text = read_small_file("/proc/self/mountinfo");
  if (!text) return !may_pass(errno);
  std::error_code error;
  const auto real = fs::canonical(path.source, error);
  if (error) return errno = error.value(), !may_pass(errno);
  return std::ranges::all_of(parse_mountinfo(*text), [&](const Mount& mount) {
    const fs::path point = unescape_mount_path(mount.point);
    return point == real || !is_inside(point, real) || is_inside(point, spec_.task_dir) ||
           add_submount(point, within_root(fs::path(path.target) / point.lexically_relative(real)));
  });
}

bool TaskRoot::add_submount(const fs::path& point, const std::string& target) {
  const Fd source = open_path(point);
  struct stat status{};
  if (!source || ::fstat(source.get(), &status) != 0) return !may_pass(errno);
  // Skip mounts at or below paths that the task cannot read.
  if (!view_.may_read(status)) return true;
  if (!root_.open_as_root(target, O_PATH)) return !may_pass(errno);
  if (!S_ISDIR(status.st_mode)) return add_file(target, source);
  const Fd view = make_view(source);
  return (view || !may_pass(errno)) && add_read_only(target, source, view);
}

bool TaskRoot::add_own_folders() {
  begin("mount /alloc");
  const Fd shared = open_path(spec_.shared_dir, O_DIRECTORY | O_NOFOLLOW);
  if (!shared) return false;
  const Fd bound = clone_mount(shared, false);
  return bound && change_mount(bound, plain, MS_PRIVATE, false) && put(bound, "alloc") && begin("mount /secrets") &&
         add_secrets();
}

// The secrets tmpfs is not part of the cloned task directory, so mount it separately.
bool TaskRoot::add_secrets() {
  const Folder secrets = task_.exact_folder("secrets");
  if (!secrets) return !may_pass(errno);  // the task has replaced the secrets directory
  const Fd bound = clone_mount(secrets.fd(), false);
  return bound && change_mount(bound, plain, MS_PRIVATE, false) && put(bound, "secrets");
}

bool TaskRoot::add_devices() {
  begin("mount /dev");
  if (!put(make_mount("tmpfs", {{"mode", "755"}, {"size", "65536k"}}, plain | MOUNT_ATTR_STRICTATIME), "dev"))
    return false;
  for (const std::string name : {"null", "zero", "full", "random", "urandom", "tty"}) {
    const Fd device = open_path("/dev/" + name);
    if (!device) continue;
    begin("mount /dev/" + name);
    if (!put(clone_mount(device, false), "dev/" + name, false)) return false;
  }
  const Fd folder = point("dev", true);
  if (!folder) return false;
  for (const auto& [name, text] :
       {std::pair{"fd", "/proc/self/fd"}, std::pair{"stdin", "/proc/self/fd/0"}, std::pair{"stdout", "/proc/self/fd/1"},
        std::pair{"stderr", "/proc/self/fd/2"}, std::pair{"ptmx", "pts/ptmx"}})
    if (::symlinkat(text, folder.get(), name) != 0) return false;
  begin("mount /dev/pts");
  if (!put(make_mount("devpts", {{"newinstance", nullptr}, {"ptmxmode", "0666"}, {"mode", "0620"}, {"gid", "5"}},
                      MOUNT_ATTR_NOSUID | MOUNT_ATTR_NOEXEC),
           "dev/pts"))
    return false;
  begin("mount /dev/shm");
  if (!put(make_mount("tmpfs", {{"mode", "1777"}, {"size", "65536k"}}, inert), "dev/shm")) return false;
  begin("mount /dev/mqueue");
  return put(make_mount("mqueue", {}, inert), "dev/mqueue");
}

// Hides a file or directory if it exists.
bool TaskRoot::cover(const std::string& target) const {
  const Fd at = root_.open_as_root(target, O_PATH);
  struct stat status{};
  if (!at || ::fstat(at.get(), &status) != 0) return errno == ENOENT || errno == EACCES;
  const Fd nothing = S_ISDIR(status.st_mode)
                         ? make_mount("tmpfs", {{"mode", "755"}, {"size", "4k"}}, inert | MOUNT_ATTR_RDONLY)
                         : clone_mount(open_path("/dev/null"), false);
  return nothing && put_mount(nothing, at);
}

bool TaskRoot::protect(const std::string& target) const {
  const Fd at = root_.open_as_root(target, O_PATH);
  if (!at) return errno == ENOENT;
  const Fd bound = clone_mount(at, true);
  return bound && change_mount(bound, inert | MOUNT_ATTR_RDONLY, 0, true) && put_mount(bound, at);
}

bool TaskRoot::add_kernel_files() {
  begin("mount /proc");
  if (!put(make_mount("proc", {}, inert), "proc")) return false;
  begin("mount /sys");
  if (!put(make_mount("sysfs", {}, inert | MOUNT_ATTR_RDONLY), "sys")) return false;
  for (const char* hidden : {"proc/kcore", "proc/keys", "proc/latency_stats", "proc/timer_list", "proc/sched_debug",
                             "proc/scsi", "sys/firmware"})
    if (begin("hide /" + std::string(hidden)); !cover(hidden)) return false;
  for (const char* fixed : {"proc/sys", "proc/sysrq-trigger", "proc/irq", "proc/bus"})
    if (begin("protect /" + std::string(fixed)); !protect(fixed)) return false;
  return true;
}

bool TaskRoot::add_volumes() {
  for (std::size_t i = 0; i < volumes_.size(); ++i) {
    begin("mount " + spec_.mounts[i].source + " at " + spec_.mounts[i].target);
    const std::string target = within_root(spec_.mounts[i].target);
    if (target.empty() || target == ".") return errno = EINVAL, false;
    // The host's resolv.conf is often a symlink to a file that the task's root lacks, so cover the link itself.
    const Fd resolver = target == "etc/resolv.conf" ? root_.open_as_root(target, O_PATH | O_NOFOLLOW) : Fd();
    const Volume& volume = volumes_[i];
    if (resolver ? !put_mount(volume.mount, resolver) : !put(volume.mount, target, volume.is_folder)) return false;
  }
  return true;
}

// These come after the volumes, in which no device can be opened. A read-only mount does not restrict the use of a
// device, but keeps the task from changing the owner and mode of the host's node.
bool TaskRoot::add_reserved_devices() {
  return std::ranges::all_of(spec_.devices, [&](const HostPath& device) {
    begin("mount device " + device.source + " at " + device.target);
    const Fd source = open_path(device.source);
    const Fd bound = source ? clone_mount(source, false) : Fd();
    return bound && change_mount(bound, MOUNT_ATTR_RDONLY, MS_PRIVATE, false) &&
           put(bound, within_root(device.target), false);
  });
}

bool TaskRoot::change_root() {
  begin("pivot_root");
  if (::fchdir(root_.get()) != 0) return false;
  // The old root is stacked on top of the new one and then detached (pivot_root(2)).
  if (::syscall(SYS_pivot_root, ".", ".") == 0) return ::umount2(".", MNT_DETACH) == 0 && ::chdir("/") == 0;
  // pivot_root fails on an initial RAM disk, so mount over the root and chroot instead.
  return errno == EINVAL && ::mount(".", "/", nullptr, MS_MOVE, nullptr) == 0 && ::chroot(".") == 0 &&
         ::chdir("/") == 0;
}

// Builds the root in a private namespace and attaches a copy, so that the host sees all of its mounts or none. The
// private directory is not covered, because the agent uses the same mounts.
bool TaskRoot::mount_on_host() {
  begin("unshare");
  const Fd host(::open("/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC));
  if (!host || ::unshare(CLONE_NEWNS) != 0 || !leave_host() || !make_root() || !add_host_paths() || !add_own_folders())
    return false;
  begin("mount " + spec_.task_dir);
  const Fd tree = clone_mount(root_.fd(), true);
  if (!tree || ::setns(host.get(), CLONE_NEWNS) != 0) return false;
  const Fd task = open_path(spec_.task_dir, O_DIRECTORY | O_NOFOLLOW);
  return task && put_mount(tree, task);
}

std::string with_task_root(const IsolationSpec& spec, const std::optional<TaskUser>& user,
                           std::vector<std::string>& warnings, bool (TaskRoot::*action)()) {
  const mode_t before = ::umask(0);
  TaskRoot root(spec, user, warnings);
  const bool is_done = (root.*action)();
  const int error = errno;
  ::umask(before);
  errno = error;
  return is_done ? "" : root.step();
}

}  // namespace

std::string enter_task_root(const IsolationSpec& spec, const std::optional<TaskUser>& user,
                            std::vector<std::string>& warnings) {
  return with_task_root(spec, user, warnings, &TaskRoot::enter);
}

std::string mount_task_root(const IsolationSpec& spec, const std::optional<TaskUser>& user,
                            std::vector<std::string>& warnings) {
  return with_task_root(spec, user, warnings, &TaskRoot::mount_on_host);
}

}  // namespace io_real::host
