// Copies the ephemeral disk of an allocation on another node into its successor on this node: waits for the previous
// allocation to end, then walks `alloc/data` and each task's `local`. The files come through this agent's own HTTP API,
// which forwards the requests and checks the node's token.
//
//   Migration migration(plan, now);
//   Migration::Action action = migration.begin();   // give a request a token and carry it out,
//   action = migration.on(now, answer);             // hand its answer in, and so on until Done
//
// Invariants: one request is open at a time, and holds at most one piece of a file. Done without an error: all is
// copied and synced. With an error the folders were emptied, because half of a database is worse than none.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/time.hpp"
#include "core/client/alloc/remote_files.hpp"
#include "core/world/calls.hpp"
#include "core/world/work.hpp"

namespace core::client {

class Migration {
 public:
  static constexpr std::uint64_t piece_bytes = 1 << 20;
  static constexpr Duration time_limit = 24h;

  struct Plan {
    std::string from;  // the previous allocation
    std::string to;
    std::vector<std::string> tasks;
    bool https = false;  // what the agent's API is expected to speak
  };

  /// A GET of the agent's API. It is sent after `pause`, and answered by HttpAnswered.
  struct Get {
    std::string target;
    bool https = false;
    Duration pause{};
    std::string waits_for;
  };
  struct Done {
    std::string error;
  };
  using Action = std::variant<Done, Get, world::ChangeAllocFiles>;

  Migration(Plan plan, Instant now);

  Action begin();
  Action on(Instant now, const world::HttpAnswered& answer);
  Action on(Instant now, const world::TaskFileWritten& written);

  /// Whether handling this answer parses much JSON. The caller then does it off the loop.
  bool is_costly(const world::HttpAnswered& answer) const;

 private:
  // What the open request is for.
  enum class Stage { allocation, node, listing, piece, writing, clearing, done };
  struct OpenFolder {
    std::string path;
    std::vector<RemoteFile> left;  // the next one is the last
    std::vector<world::AllocFileChange> last_changes;
  };
  struct OpenFile {
    std::string path;
    RemoteFile file;
    std::uint64_t offset = 0;
  };

  Action get(Stage stage, std::string target, std::string waits_for, Duration pause = {});
  Action ask_for_allocation(Duration pause);
  Action on_refusal(const world::HttpAnswered& answer);
  Action on_allocation(const std::string& body);
  Action on_node(const std::string& body);
  Action on_listing(const std::string& body);
  Action on_piece(const std::string& bytes);
  Action walk();
  void enter(const std::string& path, const RemoteFile& file);
  Action flush();
  Action fail(std::string error);

  Plan plan_;
  Instant ends_;
  std::vector<std::string> roots_;
  Stage stage_ = Stage::allocation;

  Get asked_;
  int failures_ = 0;         // of that request
  std::string first_error_;  // set while it is repeated with the other protocol

  std::size_t next_root_ = 0;
  std::vector<OpenFolder> folders_;  // from a root down to the one that is being copied
  bool is_listed_ = true;            // that one's entries are known
  std::optional<OpenFile> file_;
  std::vector<world::AllocFileChange> changes_;  // not sent yet
  std::string error_;
};

}  // namespace core::client
