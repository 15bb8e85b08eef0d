// Parses image references by Docker's rules: "redis", "redis:7", "ghcr.io/a/b@sha256:...".
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace core::drivers::engine {

struct ImageName {
  std::string repository;  // as written: "redis", "localhost:5000/team/app"
  std::string tag;         // defaults to "latest"; empty if there is a digest
  std::string digest;      // "sha256:..."

  /// Returns the reference to send to the engine: "redis:7" or "redis@sha256:...".
  std::string text() const;
  /// Returns the registry host, or "docker.io" if the name has none.
  std::string registry() const;

  /// Returns nullopt if `text` is not a valid image reference.
  static std::optional<ImageName> parse(std::string_view text);
};

}  // namespace core::drivers::engine
