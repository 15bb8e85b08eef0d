// A handle to a directory that tasks can write to. All file access below an allocation goes through this type.
//
// A task can create or swap symlinks in its directories at any time, so paths are never checked first and used later.
// The kernel resolves each path once, relative to the descriptor (openat2, RESOLVE_BENEATH), and operations use the
// opened file.
//
// On failure, methods return an empty result or false and set errno. EXDEV means that the path escapes.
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

  /// Opens a path that only the operator or the agent can change. Symlinks are followed.
  static Folder at(const std::filesystem::path& trusted);
  /// Opens an allocation directory with access to all of it.
  static Folder of_allocation(const std::filesystem::path& alloc_dir, const std::string& alloc_id);
  /// Opens an allocation directory on behalf of one task. Paths are relative to it ("web/local/x") and must resolve
  /// into the task's directory or the shared `alloc`.
  static Folder of_task(const std::filesystem::path& alloc_dir, const std::string& alloc_id, const std::string& task);

  explicit operator bool() const { return static_cast<bool>(fd_); }
  /// The descriptor, for `*at` system calls with a single path component.
  int get() const { return fd_.get(); }
  const Fd& fd() const { return fd_; }

  /// Opens an existing relative path, following symlinks that do not escape. `flags` are as for open(2).
  Fd open(const std::string& path, int flags) const;
  /// Opens a path for reading, without blocking on a FIFO.
  Fd open_to_read(const std::string& path) const;
  /// Opens a path with O_PATH. Fails with ELOOP if it contains a symlink.
  Fd open_exact(const std::string& path) const;
  /// Resolves the path as if this directory were the root, so absolute symlinks and ".." stay inside.
  Fd open_as_root(const std::string& path, int flags) const;
  /// Returns the path of an open file relative to this directory.
  std::string path_of(const Fd& opened) const;

  /// Opens a subdirectory, following symlinks that do not escape.
  Folder folder(const std::string& path) const;
  /// Opens a subdirectory, rejecting any symlink in the path.
  Folder exact_folder(const std::string& path) const;
  /// Opens a directory, creating any missing components with mode 0755. The paths of the new directories are added to
  /// `made`.
  Folder make_folders(const std::filesystem::path& path, std::vector<std::string>* made = nullptr) const;

  /// Recursively removes `name` without following symlinks. Mount points and their parents are left in place, and the
  /// result is then false (EBUSY). A missing entry is not an error.
  bool remove(const std::string& name) const;
  /// Removes all entries other than `except`.
  bool remove_entries(std::string_view except = "") const;

 private:
  Fd within_bounds(Fd opened) const;

  Fd fd_;
  std::string task_;  // if set, paths must resolve into this task's directory or the shared `alloc`
};

/// Returns the sorted names in an open directory. Returns nullopt and sets errno on failure.
std::optional<std::vector<std::string>> list_folder(int folder);
/// Like list_folder, but returns an empty list on failure.
std::vector<std::string> names_in(int folder);

}  // namespace io_real::host
