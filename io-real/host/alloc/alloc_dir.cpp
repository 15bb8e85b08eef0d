#include "io-real/host/alloc/alloc_dir.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <vector>

#include "io-real/host/alloc/secrets_folder.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/tasks/recover.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;

enum class Owner { agent, nobody };

struct Planned {
  fs::path path;  // from the allocation's folder
  mode_t mode;
  Owner owner;
};

// Nomad gives what tasks write to to "nobody", so that any user a task runs as is a stranger there alike.
constexpr uid_t nobody = 65534;

// `shown` names it in errors. Where tasks have used the folders, what they have made of one stays, unless the agent had
// not finished it.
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
  // Not in mkdir, where the umask would take rights away.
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

// Takes the place of the empty folder that was made there. What is no folder stays where it is: a task may have put a
// link there.
std::string move_folder(const Folder& from, const Folder& to, const std::string& parent, const char* name) {
  const auto failed = [&] { return errno_text("rename " + parent + '/' + name, errno); };
  const Folder old_parent = from.exact_folder(parent);
  if (!old_parent.exact_folder(name)) return may_pass(errno) ? failed() : "";
  const Folder new_parent = to.exact_folder(parent);
  if (!new_parent) return failed();
  if (::renameat(old_parent.get(), name, new_parent.get(), name) == 0) return "";
  // Not empty: it came here before an earlier life of the agent could hear of it.
  return errno == ENOTEMPTY || errno == EEXIST ? "" : failed();
}

std::string move_data(const Folder& from, const Folder& to, const std::vector<std::string>& tasks) {
  if (auto failed = move_folder(from, to, "alloc", "data"); !failed.empty()) return failed;
  for (const auto& task : tasks)
    if (auto failed = move_folder(from, to, task, "local"); !failed.empty()) return failed;
  return "";
}

}  // namespace

std::string make_alloc_dir(const fs::path& alloc_dir, const core::world::MakeAllocDir& make) {
  if (!is_plain_name(make.alloc_id)) return "the allocation's id cannot name a folder";
  for (const auto& task : make.tasks)
    if (!is_plain_name(task) || task == "alloc") return "the task's name cannot name a folder: " + task;
  std::error_code error;
  fs::create_directories(alloc_dir, error);
  if (error) return "mkdir " + alloc_dir.string() + ": " + error.message();
  const fs::path path = alloc_dir / make.alloc_id;
  const bool is_used = make.mode != core::world::MakeAllocDir::Mode::create;
  if (auto failed = make_folder(Folder::at(alloc_dir), {make.alloc_id, 0755, Owner::agent}, path, is_used);
      !failed.empty())
    return failed;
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
  if (make.data_from.empty()) return "";
  if (!is_plain_name(make.data_from)) return "the earlier allocation's id cannot name a folder";
  const Folder earlier = Folder::of_allocation(alloc_dir, make.data_from);
  if (!earlier) return may_pass(errno) ? errno_text("open " + (alloc_dir / make.data_from).string(), errno) : "";
  return move_data(earlier, root, make.tasks);
}

bool remove_alloc_dir(const fs::path& alloc_dir, const fs::path& state_dir, const std::string& alloc_id) {
  if (!is_plain_name(alloc_id)) return true;
  std::error_code ignored;
  const fs::path records = state_dir / "tasks" / alloc_id;
  // Of a task whose supervisor was killed, control groups may be left. One that does not end is found by its record
  // only.
  for (const auto& task : paths_in(records))
    if (end_leftover(task / "record")) fs::remove_all(task, ignored);
  const bool has_no_records = ::rmdir(records.c_str()) == 0 || errno == ENOENT;
  unmount_secrets(alloc_dir / alloc_id);
  return (Folder::at(alloc_dir).remove(alloc_id) || errno == ENOENT) && has_no_records;
}

}  // namespace io_real::host
