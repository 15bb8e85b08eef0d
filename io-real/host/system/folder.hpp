// A folder that tasks can write to, held by its descriptor. All file work below an allocation goes through this type.
//
// A task can put a link anywhere in its folders, and swap it at any time. So no path is checked and then used: the
// kernel walks it once, from the descriptor (openat2, RESOLVE_BENEATH), and the work is done on what was opened.
//
// Calls that fail give an empty result or false, with errno set. EXDEV means that the path leads out.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

class Folder {
 public:
  Folder() = default;
  explicit Folder(Fd folder) : fd_(std::move(folder)) {}

  /// A path that only the operator or the agent can change. Links in it are followed.
  static Folder at(const std::filesystem::path& trusted);
  /// The whole folder of an allocation.
  static Folder of_allocation(const std::filesystem::path& alloc_dir, const std::string& alloc_id);
  /// The same for work on behalf of one task. Paths start at the allocation's folder ("web/local/x"), and must end in
  /// the task's own folder or in the shared `alloc`, whatever links are on the way.
  static Folder of_task(const std::filesystem::path& alloc_dir, const std::string& alloc_id, const std::string& task);

  explicit operator bool() const { return static_cast<bool>(fd_); }
  /// For the `...at` calls, with a single name.
  int get() const { return fd_.get(); }
  const Fd& fd() const { return fd_; }

  /// Opens what exists at a relative path. Links that stay inside are followed. `flags` are those of open(2).
  Fd open(const std::string& path, int flags) const;
  /// The same for reading. It does not wait for the writer of a pipe.
  Fd open_to_read(const std::string& path) const;
  /// Opens what is at exactly this path, for its descriptor only (O_PATH). Any link on the way is refused (ELOOP).
  Fd open_exact(const std::string& path) const;
  /// What the path means to a process whose root is this folder: absolute links and ".." stay inside.
  Fd open_as_root(const std::string& path, int flags) const;
  /// The path from this folder to something that was opened below it.
  std::string path_of(const Fd& opened) const;

  /// A folder below this one. Links that stay inside are followed.
  Folder folder(const std::string& path) const;
  /// The same, but any link on the way is refused.
  Folder exact_folder(const std::string& path) const;
  /// Opens a folder and creates the missing parts with mode 0755. Their paths are added to `made`.
  Folder make_folders(const std::filesystem::path& path, std::vector<std::string>* made = nullptr) const;

  /// Removes the entry `name` with all that is in it. Links are removed, not followed. A mount is never entered: it
  /// stays, with the folders that lead to it, and the result is false (EBUSY). A missing entry counts as removed.
  bool remove(const std::string& name) const;
  /// The same for each of its entries, but the one named `except`.
  bool remove_entries(std::string_view except = "") const;

 private:
  Fd within_bounds(Fd opened) const;

  Fd fd_;
  std::string task_;  // empty: all of the folder
};

/// The names in an open folder, sorted. Nothing, with errno set, when it cannot be listed.
std::optional<std::vector<std::string>> list_folder(int folder);
/// The same, but empty in that case.
std::vector<std::string> names_in(int folder);

}  // namespace io_real::host
