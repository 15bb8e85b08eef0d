// Names of images as Docker reads them: "redis", "redis:7", "ghcr.io/a/b@sha256:...".
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace core::drivers::engine {

struct ImageName {
  std::string repository;  // as written: "redis", "localhost:5000/team/app"
  std::string tag;         // "latest" where none is written; nothing beside a digest
  std::string digest;      // "sha256:..."

  /// "redis:7", "redis@sha256:...": what the engine is asked for.
  std::string text() const;
  /// Where it comes from: "docker.io" for names without a host.
  std::string registry() const;

  /// Nothing for text that names no image.
  static std::optional<ImageName> parse(std::string_view text);
};

}  // namespace core::drivers::engine
