// What a power cut may leave of a sandbox's `state` and `allocs`. POSIX promises no more than this: a file's bytes
// survive as of its last fsync, and a folder's entries as of its own.
#pragma once

#include <sys/types.h>

#include <compare>
#include <filesystem>
#include <map>
#include <string>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

struct DiskEntry {
  mode_t mode = 0;  // with the type: a file, a folder or a link
  uid_t uid = 0;
  gid_t gid = 0;
  std::string bytes;  // of a link: its target
  friend auto operator<=>(const DiskEntry&, const DiskEntry&) = default;
};
/// By relative path, so a folder comes before its entries.
using DiskImage = std::map<std::string, DiskEntry>;

/// Creates the image's entries in `root`.
void restore_image(const DiskImage& image, const std::filesystem::path& root);

class DiskModel {
 public:
  /// Whether what was not synced survives.
  struct Luck {
    bool names = false;
    bool bytes = false;
  };

  /// `root` and its two folders count as synced. What is mounted below it is not on the disk.
  explicit DiskModel(const std::filesystem::path& root);

  /// Reads what is on the disk now.
  void look();
  /// `file` is a path to what an fsync is about to be called for.
  void sync(const std::string& file);
  /// As of the last look.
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
  std::map<ino_t, Fd> held_;  // so that the file system gives no number out twice
  std::map<ino_t, Inode> latest_;
  std::map<ino_t, Inode> synced_;
};

}  // namespace io_real::host
