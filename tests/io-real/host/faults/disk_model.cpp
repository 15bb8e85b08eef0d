#include "tests/io-real/host/faults/disk_model.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <climits>
#include <fstream>
#include <utility>

#include <gtest/gtest.h>

#include "io-real/host/system/files.hpp"
#include "io-real/host/system/mounting.hpp"

namespace io_real::host {

void restore_image(const DiskImage& image, const std::filesystem::path& root) {
  for (const auto& [name, entry] : image) {
    const std::filesystem::path path = root / name;
    if (S_ISLNK(entry.mode)) {
      std::filesystem::create_symlink(entry.bytes, path);
      continue;
    }
    if (S_ISDIR(entry.mode))
      std::filesystem::create_directory(path);
    else
      std::ofstream(path) << entry.bytes;
    ASSERT_EQ(::chown(path.c_str(), entry.uid, entry.gid), 0) << path;
    ASSERT_EQ(::chmod(path.c_str(), entry.mode & 07777), 0) << path;
  }
}

DiskModel::DiskModel(const std::filesystem::path& root) : root_(::open(root.c_str(), O_PATH | O_CLOEXEC)) {
  // A non-recursive copy of the mount shows the files that the agent's mounts would hide. If this process cannot create
  // the copy, the agent cannot create mounts either.
  if (Fd copy = clone_mount(root_, false); copy && change_mount(copy, 0, MS_PRIVATE, false)) root_ = std::move(copy);
  struct stat status{};
  EXPECT_EQ(::fstat(root_.get(), &status), 0);
  device_ = status.st_dev;
  top_ = status.st_ino;
  look();
  synced_ = latest_;
}

void DiskModel::look() {
  for (const char* const name : {"allocs", "state"})
    if (const ino_t number = look_at(root_.get(), name); number != 0) latest_[top_].names[name] = number;
}

// Records the entry and returns its inode number. Returns 0 if the entry is missing or is not a file, directory or
// symlink (for example, an overlay whiteout).
ino_t DiskModel::look_at(int folder, const std::string& name) {
  Fd file(::openat(folder, name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  struct stat status{};
  if (!file || ::fstat(file.get(), &status) != 0) return 0;
  Inode inode{.entry = {status.st_mode, status.st_uid, status.st_gid, ""}, .names = {}};
  if (S_ISREG(status.st_mode)) {
    inode.entry.bytes = read_small_file(link_to(file)).value_or("");
  } else if (S_ISLNK(status.st_mode)) {
    char target[PATH_MAX] = "";
    if (::readlinkat(file.get(), "", target, sizeof target - 1) > 0) inode.entry.bytes = target;
  } else if (S_ISDIR(status.st_mode)) {
    for (const auto& path : paths_in(link_to(file)))
      if (const ino_t number = look_at(file.get(), path.filename()); number != 0) inode.names[path.filename()] = number;
  } else {
    return 0;
  }
  latest_[status.st_ino] = std::move(inode);
  held_.try_emplace(status.st_ino, std::move(file));
  return status.st_ino;
}

void DiskModel::sync(const std::string& file) {
  struct stat status{};
  if (::stat(file.c_str(), &status) != 0 || status.st_dev != device_) return;
  look();
  if (const auto found = latest_.find(status.st_ino); found != latest_.end()) synced_[status.st_ino] = found->second;
}

DiskImage DiskModel::image(Luck luck) const {
  DiskImage image;
  for (const auto& [name, number] : latest_.at(top_).names) add_to(image, name, number, luck);
  return image;
}

void DiskModel::add_to(DiskImage& image, const std::string& path, ino_t number, Luck luck) const {
  static const Inode never_synced;
  const Inode& latest = latest_.at(number);
  const Inode& synced = synced_.contains(number) ? synced_.at(number) : never_synced;
  DiskEntry& entry = image[path] = latest.entry;
  if (S_ISREG(entry.mode) && !luck.bytes) entry.bytes = synced.entry.bytes;
  for (const auto& [name, inner] : (luck.names ? latest : synced).names) add_to(image, path + '/' + name, inner, luck);
}

}  // namespace io_real::host
