// Copies the ephemeral disk of an allocation on another node into its successor on this node: waits for the previous
// allocation to end, then walks `alloc/data` and each task's `local`. The files come through this agent's own HTTP API,
// which forwards the requests and checks the node's token.
//
//   Migration migration(plan, now);
//   Migration::Action action = migration.begin();   // assign a token to the request and send it
//   action = migration.on(now, answer);             // pass in the response; repeat until Done
//
// Invariants: at most one request is in flight, and it carries at most one chunk of a file. Done without an error means
// that all data is copied and synced. After an error the directories are emptied, so that tasks never see partial data.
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
    bool https = false;  // whether the agent's API is expected to use HTTPS
  };

  /// A GET request to the agent's API, sent after `pause`. The response is an HttpAnswered event.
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

  /// True if the response is large JSON. The caller then handles it off the event loop.
  bool is_costly(const world::HttpAnswered& answer) const;

 private:
  // The purpose of the pending request.
  enum class Stage { allocation, node, listing, piece, writing, clearing, done };
  struct OpenFolder {
    std::string path;
    std::vector<RemoteFile> left;  // entries still to copy, taken from the back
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
  int failures_ = 0;         // failed attempts of the current request
  std::string first_error_;  // the original error, kept while retrying after a switch between HTTP and HTTPS

  std::size_t next_root_ = 0;
  std::vector<OpenFolder> folders_;  // stack from the root to the current directory
  bool is_listed_ = true;            // the current directory has been listed
  std::optional<OpenFile> file_;
  std::vector<world::AllocFileChange> changes_;  // file changes not yet sent to the host
  std::string error_;
};

}  // namespace core::client
