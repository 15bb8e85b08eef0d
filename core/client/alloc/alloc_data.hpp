// The data of an ephemeral disk that follows its allocation to another node: `migrate`.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/client/task/placement.hpp"

namespace core::client {

/// One copy, under way as long as this object lives.
class DataMigration {
 public:
  /// Hears why the data has not come whole, or nothing. It may destroy the migration.
  using Then = std::function<void(Turn&, const std::optional<std::string>& error)>;
  DataMigration(Turn& turn, const Facilities& facilities, const Placement& placement, const std::string& from_alloc,
                Then then);

 private:
  Calls::Owner calls_;
};

}  // namespace core::client
