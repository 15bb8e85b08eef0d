// Reads from the Raft log of a server of HashiCorp's Nomad whether a snapshot belongs to the cluster's latest pause.
#pragma once

#include <cstdint>
#include <expected>
#include <limits>
#include <string>
#include <string_view>

namespace core::adoption {

class NomadLog {
 public:
  /// Adds the entries of `raft.db`.
  std::expected<void, std::string> add_database(std::string_view file);
  /// Adds the entries of a file `wal/*.wal`, up to a torn end.
  void add_segment(std::string_view file);

  /// Whether the cluster was resumed after a paused snapshot with this index. It is also assumed if the log no longer
  /// reaches back to the snapshot, which takes more than 10,000 entries.
  bool was_resumed_after(std::uint64_t index) const;
  /// Whether a job, variable, ACL policy or token was changed later. A pause does not stop a management token.
  bool was_edited_after(std::uint64_t index) const { return last_edit_ > index; }

 private:
  void add_entry(std::uint64_t index, std::uint64_t type, std::string_view data);

  static constexpr std::uint64_t none = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t first_ = none;
  std::uint64_t last_scheduler_change_ = 0;
  std::uint64_t last_edit_ = 0;
};

}  // namespace core::adoption
