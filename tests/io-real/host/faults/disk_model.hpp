// Models which contents of a sandbox's `state` and `allocs` survive a power cut. POSIX only guarantees a file's bytes
// as of its last fsync, and a directory's entries as of the directory's last fsync.
#pragma once

#include <sys/types.h>

#include <compare>
#include <filesystem>
#include <map>
#include <string>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

struct DiskEntry {
  mode_t mode = 0;  // includes the type: file, directory or symlink
  uid_t uid = 0;
  gid_t gid = 0;
  std::string bytes;  // for a symlink, its target
  friend auto operator<=>(const DiskEntry&, const DiskEntry&) = default;
};
/// Disk entries keyed by relative path, so that a directory sorts before its contents.
using DiskImage = std::map<std::string, DiskEntry>;

/// Creates the image's entries in `root`.
void restore_image(const DiskImage& image, const std::filesystem::path& root);

class DiskModel {
 public:
  /// Selects whether unsynced directory entries (`names`) and file contents (`bytes`) survive the power cut.
  struct Luck {
    bool names = false;
    bool bytes = false;
  };

  /// Treats the current contents of `allocs` and `state` in `root` as synced. File systems mounted under `root` are not
  /// modeled.
  explicit DiskModel(const std::filesystem::path& root);

  /// Reads the current contents of the disk.
  void look();
  /// Records an upcoming fsync of the path `file`.
  void sync(const std::string& file);
  /// Returns the disk image as of the last look().
  DiskImage image(Luck luck) const;

 private:
  struct Inode {
    DiskEntry entry;
    std::map<std::string, ino_t> names;
  };
  ino_t look_at(int folder, const std::string& name);
  void add_to(DiskImage& image, const std::string& path, ino_t number, Luck luck) const;

  Fd root_;
  dev_t device_ = 0;
  ino_t top_ = 0;
  std::map<ino_t, Fd> held_;  // kept open so that inode numbers are not reused
  std::map<ino_t, Inode> latest_;
  std::map<ino_t, Inode> synced_;
};

}  // namespace io_real::host
