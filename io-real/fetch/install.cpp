#include "io-real/fetch/install.hpp"

#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <optional>
#include <string_view>

#include "io-real/fetch/beneath.hpp"
#include "io-real/fetch/copy_tree.hpp"
#include "io-real/fetch/worker.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/mounting.hpp"

namespace io_real::fetch {
namespace {

namespace fs = std::filesystem;
using core::artifact::Source;
using host::errno_text;
using host::Fd;
using host::Folder;

std::string joined(const std::vector<std::string>& path) {
  std::string text = ".";
  for (const auto& one : path) text += '/' + one;
  return text;
}

Fd open_folder(int at, const std::string& name) {
  return Fd(::openat(at, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
}

// Moves entries one at a time and keeps an undo log.
class Move {
 public:
  /// Replaced entries are moved to the directory `aside`, which must be on the same mount.
  Move(const Destination& destination, Fd aside) : destination_(destination), aside_(std::move(aside)) {}
  ~Move() {
    if (!done_) undo();
  }
  Move(const Move&) = delete;
  Move& operator=(const Move&) = delete;

  /// Opens the directory at `path`, creating it if necessary.
  Folder folder(const std::vector<std::string>& path);
  /// Moves `name` in `from` to `to_name` in the directory `to`, whose path is `path`.
  std::string place(int from, const std::string& name, int to, const std::string& path, const std::string& to_name);
  void keep() { done_ = true; }

 private:
  struct Step {
    std::string folder;
    std::string name;
    std::string replaced;  // name of the replaced entry in `aside`, if any
  };
  std::string fresh_name() { return std::to_string(++asides_); }
  void undo();

  const Destination& destination_;
  Fd aside_;
  std::vector<Step> steps_;
  std::vector<std::string> made_;
  std::size_t asides_ = 0;
  bool done_ = false;
};

Folder Move::folder(const std::vector<std::string>& path) {
  const std::size_t before = made_.size();
  Folder folder = destination_.alloc.make_folders(fs::path(joined(path)).lexically_normal(), &made_);
  const int error = errno;
  for (std::size_t i = before; ::geteuid() == 0 && i < made_.size(); ++i)
    if (const Fd made = destination_.alloc.open(made_[i], O_RDONLY | O_DIRECTORY | O_NOFOLLOW)) [[maybe_unused]]
      const int given = ::fchown(made.get(), destination_.owner.uid, destination_.owner.gid);
  errno = error;
  return folder;
}

std::string Move::place(int from, const std::string& name, int to, const std::string& path,
                        const std::string& to_name) {
  const std::string where = path + '/' + to_name;
  struct stat fresh{};
  struct stat old{};
  if (::fstatat(from, name.c_str(), &fresh, AT_SYMLINK_NOFOLLOW) != 0) return errno_text(where, errno);
  const bool exists = ::fstatat(to, to_name.c_str(), &old, AT_SYMLINK_NOFOLLOW) == 0;
  // Replace .git instead of merging it, because a mix of two clones is not a valid repository.
  if (exists && S_ISDIR(fresh.st_mode) && S_ISDIR(old.st_mode) && to_name != ".git") {
    const Fd inner_from = open_folder(from, name);
    const Fd inner_to = open_folder(to, to_name);
    if (!inner_from || !inner_to) return errno_text(where, errno);
    for (const auto& one : host::names_in(inner_from.get()))
      if (auto error = place(inner_from.get(), one, inner_to.get(), where, one); !error.empty()) return error;
    return "";
  }
  // The agent, drivers and existing symlinks rely on directories remaining directories.
  if (exists && S_ISDIR(old.st_mode) && S_ISLNK(fresh.st_mode))
    return where + ": the artifact would replace a directory with a symlink";
  Step step{path, to_name, exists ? fresh_name() : ""};
  if (exists && ::renameat(to, to_name.c_str(), aside_.get(), step.replaced.c_str()) != 0)
    return errno_text(where, errno);
  if (::renameat(from, name.c_str(), to, to_name.c_str()) != 0) {
    const int error = errno;
    if (exists) ::renameat(aside_.get(), step.replaced.c_str(), to, to_name.c_str());
    return errno_text(where, error);
  }
  steps_.push_back(std::move(step));
  return "";
}

void Move::undo() {
  for (auto step = steps_.rbegin(); step != steps_.rend(); ++step) {
    const Folder folder = destination_.alloc.folder(step->folder);
    if (!folder) continue;
    ::renameat(folder.get(), step->name.c_str(), aside_.get(), fresh_name().c_str());
    if (!step->replaced.empty()) ::renameat(aside_.get(), step->replaced.c_str(), folder.get(), step->name.c_str());
  }
  for (auto made = made_.rbegin(); made != made_.rend(); ++made)
    if (const fs::path path(*made); const Folder parent = destination_.alloc.folder(path.parent_path()))
      ::unlinkat(parent.get(), path.filename().c_str(), AT_REMOVEDIR);
}

bool on_one_mount(int one, int other) {
  struct statx first{};
  struct statx second{};
  constexpr unsigned wanted = STATX_BASIC_STATS | STATX_MNT_ID;
  if (::statx(one, "", AT_EMPTY_PATH, wanted, &first) != 0 || ::statx(other, "", AT_EMPTY_PATH, wanted, &second) != 0)
    return false;
  return first.stx_mnt_id == second.stx_mnt_id && first.stx_dev_major == second.stx_dev_major &&
         first.stx_dev_minor == second.stx_dev_minor;
}

// A temporary directory next to the destination, for artifacts that must be copied. The destructor removes it.
class TemporaryFolder {
 public:
  explicit TemporaryFolder(const Folder& beside) : beside_(beside), name_(".artifact-" + std::to_string(::getpid())) {
    ::mkdirat(beside_.get(), name_.c_str(), 0700);
    folder_ = open_folder(beside_.get(), name_);
  }
  ~TemporaryFolder() { beside_.remove(name_); }
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  const Fd& folder() const { return folder_; }

 private:
  const Folder& beside_;
  std::string name_;
  Fd folder_;
};

// Merges into `there` if the destination directory exists, and otherwise moves the whole artifact into `parent`.
std::string move_from(const Destination& destination, const Fd& from, const Folder& parent, const Folder& there,
                      Move& move) {
  if (!there) {
    const std::vector<std::string> path(destination.path.begin(), destination.path.end() - 1);
    return move.place(from.get(), result_name, parent.get(), joined(path), destination.path.back());
  }
  const Fd result = open_folder(from.get(), result_name);
  for (const auto& name : host::names_in(result.get()))
    if (auto error = move.place(result.get(), name, there.get(), joined(destination.path), name); !error.empty())
      return error;
  return "";
}

Fd make_aside(const Fd& folder) {
  constexpr const char* name = "replaced";
  ::mkdirat(folder.get(), name, 0700);
  return open_folder(folder.get(), name);
}

// Moves the artifact when the allocation directory is a bind mount. rename does not work across mounts, so this uses a
// clone of the parent directory's mount, which contains both the staging area and the destination. Returns "" on
// success, an error message on failure, or nullopt if the artifact must be copied instead.
std::optional<std::string> move_beneath_mount(const Destination& destination, const std::string& workplace,
                                              const Folder& beside, bool exists) {
  const std::string path = destination.alloc.path_of(beside.fd());
  // The cloned mount cannot be used for the task directory itself, because it lacks the secrets mount inside that
  // directory.
  if (path == destination.key.task || !on_one_mount(destination.alloc.get(), beside.get())) return std::nullopt;
  const Folder all(host::clone_mount(Folder::at(destination.alloc_dir).fd(), false));
  const Destination plain{Folder::of_task(host::link_to(all.fd()), destination.key.alloc_id, destination.key.task),
                          destination.path};
  const Fd from = all.open(fs::path(workplace).lexically_relative(destination.alloc_dir), O_RDONLY | O_DIRECTORY);
  const Folder place = plain.alloc.exact_folder(path);
  if (!from || !place) return std::nullopt;
  Move move(plain, make_aside(from));
  const Folder none;
  std::string error = move_from(plain, from, exists ? none : place, exists ? place : none, move);
  if (error.empty()) move.keep();
  return error;
}

// An existing destination must be of the same kind as the artifact: file or directory.
std::string check_place(const Destination& destination, Source::Result result) {
  struct stat status{};
  const Fd there = destination.alloc.open(joined(destination.path), O_PATH);
  if (!there || ::fstat(there.get(), &status) != 0)
    return errno == EXDEV ? walk_error(joined(destination.path), errno) : "";
  const bool is_folder = S_ISDIR(status.st_mode);
  if (result == Source::Result::file && is_folder)
    return "the destination is a directory; with mode = \"file\" it must be a file path";
  if (result == Source::Result::directory && !is_folder) return "the destination is a file, not a directory";
  return "";
}

std::expected<Owner, std::string> find_owner(const std::string& name) {
  if (name.empty() || ::geteuid() != 0) return Owner{::geteuid(), ::getegid()};
  std::vector<char> buffer(16 * 1024);
  passwd entry{};
  passwd* found = nullptr;
  ::getpwnam_r(name.c_str(), &entry, buffer.data(), buffer.size(), &found);
  if (found == nullptr) return std::unexpected("failed to chown artifact: user: unknown user " + name);
  return Owner{entry.pw_uid, entry.pw_gid};
}

}  // namespace

std::expected<Destination, std::string> Destination::parse(const Order& order) {
  const auto& artifact = order.artifact;
  auto path = components_of(artifact.destination);
  if (!path || !host::is_plain_name(artifact.key.alloc_id))
    return std::unexpected("artifact destination path escapes alloc directory");
  auto owner = find_owner(artifact.owner);
  if (!owner) return std::unexpected(owner.error());
  return Destination{Folder(), std::move(*path), *owner, order.unpacked_bytes, order.alloc_dir, artifact.key};
}

std::expected<Destination, std::string> Destination::open(const Order& order) {
  auto out = parse(order);
  if (!out) return out;
  out->alloc = Folder::of_task(order.alloc_dir, out->key.alloc_id, out->key.task);
  if (!out->alloc) return std::unexpected(errno_text(order.alloc_dir + '/' + out->key.alloc_id, errno));
  return out;
}

// The artifact must be durable before the agent records it as installed.
std::string settle(const Folder& place) {
  return ::syncfs(place.get()) == 0 ? "" : errno_text("sync the artifact", errno);
}

std::string install(const Destination& destination, const std::string& workplace, Source::Result result) {
  Fd from(::open(workplace.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!from) return errno_text(workplace, errno);
  if (auto error = check_place(destination, result); !error.empty()) return error;
  if (auto error = take_over(from.get(), result_name, destination.owner, destination.max_bytes); !error.empty())
    return error;

  auto parent_path = destination.path;
  if (!parent_path.empty()) parent_path.pop_back();
  Move move(destination, make_aside(from));
  // Symlinks are followed if they stay inside the task's directories.
  const Folder there = destination.alloc.folder(joined(destination.path));
  const Folder parent = there ? Folder() : move.folder(parent_path);
  const Folder& beside = there ? there : parent;
  if (!beside) return walk_error(joined(parent_path), errno);
  if (on_one_mount(from.get(), beside.get())) {
    if (auto error = move_from(destination, from, parent, there, move); !error.empty()) return error;
    move.keep();
    return settle(beside);
  }
  if (const auto error = move_beneath_mount(destination, workplace, beside, static_cast<bool>(there))) {
    if (!error->empty()) return *error;
    move.keep();
    return settle(beside);
  }
  const TemporaryFolder landing(beside);
  if (auto error = copy_tree(from.get(), landing.folder().get(), result_name); !error.empty()) return error;
  Move second(destination, make_aside(landing.folder()));
  if (auto error = move_from(destination, landing.folder(), parent, there, second); !error.empty()) return error;
  move.keep();
  second.keep();
  return settle(beside);
}

}  // namespace io_real::fetch
