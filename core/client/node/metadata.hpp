// The metadata of a node: what its configuration says, and what operators have changed since.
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
  /// Nothing: the key is not there, whatever the configuration says.
  using Changes = std::map<std::string, std::optional<std::string>>;

  Metadata() = default;
  Metadata(Values configured, const StoredMetadata& stored);

  void change(const Changes& changes);
  /// What the cluster sees.
  Values merged() const;
  const Values& configured() const { return configured_; }
  const Changes& changed() const { return changed_; }
  StoredMetadata stored() const;

 private:
  Values configured_;
  Changes changed_;
};

}  // namespace core::client
