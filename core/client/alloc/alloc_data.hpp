// Migrates ephemeral disk data between nodes (`ephemeral_disk.migrate`). Migration (migration.hpp) decides each step,
// and this class sends the HTTP requests and file writes.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/client/alloc/migration.hpp"
#include "core/client/task/placement.hpp"

namespace core::client {

/// One migration in progress. Destroying the object cancels it.
class DataMigration {
 public:
  /// Called with the error, or with nullopt on success. The callback may destroy the migration.
  using Then = std::function<void(Turn&, const std::optional<std::string>& error)>;
  DataMigration(Turn& turn, const Facilities& facilities, const Placement& placement, const std::string& from_alloc,
                Then then);
  DataMigration(const DataMigration&) = delete;
  DataMigration& operator=(const DataMigration&) = delete;

  void wake(Turn& turn);
  Instant deadline() const { return paused_ ? paused_->until : Instant::never(); }

 private:
  struct Paused {
    Migration::Get get;
    Instant until;
  };

  void act(Turn& turn, Migration::Action action);
  void ask(Turn& turn, const Migration::Get& get);
  void answered(Turn& turn, const world::HttpAnswered& answer);

  const Facilities& facilities_;
  Calls::Owner calls_;
  Then then_;
  std::shared_ptr<Migration> migration_;  // must not be accessed here while a background computation uses it
  std::optional<Paused> paused_;
};

}  // namespace core::client
