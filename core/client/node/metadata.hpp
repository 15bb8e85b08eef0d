// Node metadata: static values from the configuration and dynamic changes made by operators.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/client/stored.hpp"

namespace core::client {

class Metadata {
 public:
  using Values = std::map<std::string, std::string>;
  /// A nullopt value removes the key, even if the configuration sets it.
  using Changes = std::map<std::string, std::optional<std::string>>;

  Metadata() = default;
  Metadata(Values configured, const StoredMetadata& stored);

  void change(const Changes& changes);
  /// Returns the effective metadata, as reported to the servers.
  Values merged() const;
  const Values& configured() const { return configured_; }
  const Changes& changed() const { return changed_; }
  StoredMetadata stored() const;

 private:
  Values configured_;
  Changes changed_;
};

}  // namespace core::client
