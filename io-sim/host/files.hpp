// Allocation directories on a simulated host. They survive agent restarts and reboots, but a reboot clears the
// in-memory `secrets` and `private` directories. Writes to the other directories fail while the disk is full.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/world/world.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/machinery.hpp"

namespace io_sim {

class AllocFiles {
 public:
  /// An allocation ID and a path within its directory.
  using FileName = std::pair<std::string, std::string>;

  AllocFiles(AgentLink& link, const Machinery& machinery) : link_(link), machinery_(machinery) {}

  void on(const core::world::MakeAllocDir& make);
  void on(const core::world::RemoveAllocDir& remove);
  void on(const core::world::WriteTaskFile& write);
  void on(const core::world::ChangeAllocFiles& change);
  void on(const core::world::ReadTaskFile& read) const;
  void on(const core::world::ReadAllocFile& read) const;
  void on(const core::world::ListAllocDir& list) const;

  /// Resolves `path` in an allocation directory, following the TASK/alloc symlink.
  FileName resolve(const std::string& alloc_id, std::string_view path) const;
  /// Returns an error if the file cannot be written, and "" otherwise.
  std::string why_not_writable(const FileName& name) const;
  std::map<FileName, std::string>& contents() { return contents_; }
  const std::map<FileName, std::string>& contents() const { return contents_; }
  /// The task names of each allocation.
  const std::map<std::string, std::vector<std::string>>& folders() const { return folders_; }

  void lose_memory();
  void clear();

 private:
  /// Metadata for entries other than regular files with mode 0644.
  struct Details {
    char kind = '-';  // the file type, as shown by `ls -l`
    std::uint32_t mode = 0644;
    std::uint32_t uid = 0;
    std::uint32_t gid = 0;
  };

  std::string make(const core::world::MakeAllocDir& make);
  void move_folder(const std::string& from, const std::string& to, const std::string& path);
  void erase_below(const std::string& alloc_id, const std::string& prefix);
  std::string apply(const std::string& alloc_id, const core::world::AllocFileChange& change);
  core::world::AllocFile entry(const FileName& name, const std::string& shown) const;

  AgentLink& link_;
  const Machinery& machinery_;
  std::map<std::string, std::vector<std::string>> folders_;
  std::map<std::string, std::set<std::string>> linked_tasks_;  // tasks with an `alloc` symlink, by allocation ID
  std::map<FileName, std::string> contents_;                   // file data; a symlink stores its target, a directory ""
  std::map<FileName, Details> details_;
};

}  // namespace io_sim
