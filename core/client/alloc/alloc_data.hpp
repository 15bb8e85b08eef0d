// The data of an ephemeral disk that follows its allocation to another node: `migrate`. migration.hpp decides each
// step; this makes its calls.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/client/alloc/migration.hpp"
#include "core/client/task/placement.hpp"

namespace core::client {

/// One copy, under way as long as this object lives.
class DataMigration {
 public:
  /// Hears why the data has not come whole, or nothing. It may destroy the migration.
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
  std::shared_ptr<Migration> migration_;  // while a computation runs, only that touches it
  std::optional<Paused> paused_;
};

}  // namespace core::client
