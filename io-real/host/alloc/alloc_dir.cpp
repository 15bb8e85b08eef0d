#include "io-real/host/alloc/alloc_dir.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <vector>

#include "io-real/host/alloc/alloc_access.hpp"
#include "io-real/host/alloc/secrets_folder.hpp"
#include "io-real/host/plugins/task_mounts.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/mounting.hpp"
#include "io-real/host/system/users.hpp"
#include "io-real/host/tasks/recover.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;

enum class Owner { agent, nobody };

struct Planned {
  fs::path path;  // relative to the allocation directory
  mode_t mode;
  Owner owner;
};

// As in Nomad, task-writable directories are owned by "nobody", so all task users have the same access.
constexpr uid_t nobody = 65534;

// Creates one directory and sets its mode and owner. `shown` is the path for error messages. If `is_used` is set, an
// existing directory is left as the tasks left it, unless the agent never finished setting it up.
std::string make_folder(const Folder& root, const Planned& wanted, const std::string& shown, bool is_used) {
  constexpr mode_t unfinished = 0700;
  const Folder parent = root.exact_folder(wanted.path.parent_path());
  const std::string name = wanted.path.filename();
  const auto is_replaced = [&] { return is_used && (errno == ELOOP || errno == ENOTDIR); };
  if (!parent) return is_replaced() ? "" : errno_text("mkdir " + shown, errno);
  const bool is_new = ::mkdirat(parent.get(), name.c_str(), unfinished) == 0;
  if (!is_new && errno != EEXIST) return errno_text("mkdir " + shown, errno);
  const Folder made = parent.exact_folder(name);
  if (!made) return is_replaced() ? "" : errno_text("open " + shown, errno);
  struct stat status{};
  if (::fstat(made.get(), &status) != 0) return errno_text("stat " + shown, errno);
  if (is_used && !is_new && ((status.st_mode & 07777) != unfinished || status.st_uid != ::geteuid())) return "";
  // Set the mode separately, because mkdir applies the umask.
  if (::fchmod(made.get(), wanted.mode) != 0) return errno_text("chmod " + shown, errno);
  if (wanted.owner == Owner::nobody && ::geteuid() == 0 && ::fchown(made.get(), nobody, nobody) != 0)
    return errno_text("chown " + shown, errno);
  return "";
}

std::vector<Planned> folders_of(const std::vector<std::string>& tasks) {
  constexpr mode_t open_to_all = 0777;
  std::vector<Planned> folders{{"alloc", open_to_all, Owner::nobody},
                               {"alloc/data", open_to_all, Owner::nobody},
                               {"alloc/logs", open_to_all, Owner::nobody},
                               {"alloc/tmp", open_to_all, Owner::nobody}};
  for (const fs::path task : tasks) {
    folders.push_back({task, open_to_all, Owner::nobody});
    folders.push_back({task / "local", open_to_all, Owner::nobody});
    folders.push_back({task / "tmp", open_to_all | S_ISVTX, Owner::nobody});
    folders.push_back({task / "private", 0700, Owner::agent});
  }
  return folders;
}

// Moves the directory `parent/name` from one allocation to another, replacing the empty directory there. Does nothing
// if the source is missing or is not a directory, for example because a task replaced it with a symlink.
std::string move_folder(const Folder& from, const Folder& to, const std::string& parent, const char* name) {
  const auto failed = [&] { return errno_text("rename " + parent + '/' + name, errno); };
  const Folder old_parent = from.exact_folder(parent);
  if (!old_parent.exact_folder(name)) return may_pass(errno) ? failed() : "";
  const Folder new_parent = to.exact_folder(parent);
  if (!new_parent) return failed();
  if (::renameat(old_parent.get(), name, new_parent.get(), name) == 0) return "";
  // A non-empty destination means that the move completed before an agent restart.
  return errno == ENOTEMPTY || errno == EEXIST ? "" : failed();
}

std::string move_data(const fs::path& alloc_dir, const core::world::MakeAllocDir& make) {
  if (!is_plain_name(make.data_from)) return "the previous allocation's ID is not a valid directory name";
  const auto not_opened = [&] { return errno_text("open " + (alloc_dir / make.data_from).string(), errno); };
  Folder from = Folder::of_allocation(alloc_dir, make.data_from);
  if (!from) return may_pass(errno) ? not_opened() : "";
  Folder to = Folder::of_allocation(alloc_dir, make.alloc_id);
  const auto is_from_mount = to ? is_mount(from.fd()) : std::nullopt;
  const auto is_to_mount = is_from_mount ? is_mount(to.fd()) : std::nullopt;
  if (!is_to_mount) return not_opened();
  // rename does not work across mounts. A clone of the parent's mount contains both directories without their bind
  // mounts.
  Folder all;
  if (*is_from_mount || *is_to_mount) {
    if (const Folder above = Folder::at(alloc_dir)) all = Folder(clone_mount(above.fd(), false));
    from = all.exact_folder(make.data_from);
    if (!from) return not_opened();
    to = all.exact_folder(make.alloc_id);
    if (!to) return not_opened();
  }
  if (auto failed = move_folder(from, to, "alloc", "data"); !failed.empty()) return failed;
  for (const auto& task : make.tasks)
    if (auto failed = move_folder(from, to, task, "local"); !failed.empty()) return failed;
  return "";
}

// Creates the allocation directory and restricts access to it. Access is also restricted if the directory is already in
// use, because earlier releases left it world-accessible.
std::string make_top_folder(const fs::path& path, const core::world::MakeAllocDir& make) {
  const auto failed = [&](const char* what) { return errno_text(what + (' ' + path.string()), errno); };
  std::vector<uid_t> users;
  for (const std::string& name : make.access.users) {
    const auto user = find_user(name);
    if (user) users.push_back(static_cast<uid_t>(user->ids.uid));
    if (!user && may_pass(user.error().error)) return user.error().text;
  }
  if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) return failed("mkdir");
  const Folder folder = Folder::at(path).exact_folder("");
  if (!folder) return failed("open");
  if (!set_access(folder, users, make.access.any_user && ::geteuid() == 0)) return failed("chmod");
  const bool is_in_use = make.mode == core::world::MakeAllocDir::Mode::restore;
  return !make.access.nosuid || is_in_use || mount_nosuid(path) ? "" : failed("mount");
}

std::string link_shared_folder(const Folder& root, const std::string& task, const fs::path& path) {
  const Folder folder = root.exact_folder(task);
  const bool is_linked = folder && (::symlinkat("../alloc", folder.get(), "alloc") == 0 || errno == EEXIST);
  return is_linked ? "" : errno_text("symlink " + (path / task / "alloc").string(), errno);
}

// Removes the allocation directory. If it is a mount point, it is emptied first, because unmounting it would also
// detach any mounts that a task left inside.
bool remove_top_folder(const fs::path& alloc_dir, const std::string& alloc_id) {
  const auto remove = [&] { return Folder::at(alloc_dir).remove(alloc_id) || errno == ENOENT; };
  if (remove()) return true;
  if (errno != EBUSY) return false;
  const Folder folder = Folder::of_allocation(alloc_dir, alloc_id);
  return folder && is_mount(folder.fd()).value_or(false) && folder.remove_entries() &&
         unmount_nosuid(alloc_dir / alloc_id) && remove();
}

}  // namespace

std::string make_alloc_dir(const fs::path& alloc_dir, const core::world::MakeAllocDir& make) {
  if (!is_plain_name(make.alloc_id)) return "the allocation ID is not a valid directory name";
  for (const auto& task : make.tasks)
    if (!is_plain_name(task) || task == "alloc") return "the task name is not a valid directory name: " + task;
  std::error_code error;
  fs::create_directories(alloc_dir, error);
  if (error) return "mkdir " + alloc_dir.string() + ": " + error.message();
  const fs::path path = alloc_dir / make.alloc_id;
  const bool is_used = make.mode != core::world::MakeAllocDir::Mode::create;
  if (auto failed = make_top_folder(path, make); !failed.empty()) return failed;
  const Folder root = Folder::of_allocation(alloc_dir, make.alloc_id);
  for (const Planned& folder : folders_of(make.tasks))
    if (auto failed = make_folder(root, folder, path / folder.path, is_used); !failed.empty()) return failed;
  for (const auto& task : make.tasks) {
    const auto wanted = make.secrets.find(task);
    const auto failed =
        make_secrets_folder(root.exact_folder(task), path / task / "secrets",
                            wanted == make.secrets.end() ? core::world::SecretsFolder{} : wanted->second, make.mode);
    if (!failed.empty()) return failed;
  }
  for (const auto& task : make.linked_tasks)
    if (auto failed = link_shared_folder(root, task, path); !failed.empty()) return failed;
  return make.data_from.empty() ? "" : move_data(alloc_dir, make);
}

bool remove_alloc_dir(const fs::path& alloc_dir, const fs::path& state_dir, const std::string& alloc_id) {
  if (!is_plain_name(alloc_id)) return true;
  std::error_code ignored;
  const fs::path records = state_dir / "tasks" / alloc_id;
  // A killed supervisor may leave cgroups behind. Keep the record of a task that cannot be killed, because it is the
  // only way to find the task.
  for (const auto& task : paths_in(records))
    if (end_leftover(task / "record") && unmount_task(task)) fs::remove_all(task, ignored);
  const bool has_no_records = ::rmdir(records.c_str()) == 0 || errno == ENOENT;
  unmount_secrets(alloc_dir / alloc_id);
  return remove_top_folder(alloc_dir, alloc_id) && has_no_records;
}

void unmount_allocations(const fs::path& alloc_dir) {
  for (const fs::path& alloc : paths_in(alloc_dir)) {
    unmount_secrets(alloc);
    unmount_nosuid(alloc);
  }
}

}  // namespace io_real::host
