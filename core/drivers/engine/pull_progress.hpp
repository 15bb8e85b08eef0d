// Parses the engine's image pull progress, which has one JSON line per layer update.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/time.hpp"

namespace core::drivers::engine {

class PullProgress {
 public:
  explicit PullProgress(Instant begun) : begun_(begun) {}
  void take(std::string_view bytes);
  /// Returns the error reported in the progress stream, if any. The HTTP status indicates success even if the pull
  /// fails this way.
  const std::string& error() const { return error_; }
  /// Returns text such as "Pulled 1/3 (12.5MiB/40MiB) layers: 1 waiting/1 pulling - est 12.0s remaining".
  std::string text(Instant now) const;
  /// Empty unless the engine reported the image ID.
  const std::string& image_id() const { return image_id_; }

 private:
  enum class Stage { waiting, pulling, pulled };
  struct Layer {
    Stage stage = Stage::waiting;
    std::int64_t bytes = 0;
    std::int64_t of = 0;
  };
  void take_line(std::string_view line);

  Instant begun_;
  std::map<std::string, Layer> layers_;
  std::string unread_;
  std::string error_;
  std::string last_step_;
  std::string image_id_;
};

}  // namespace core::drivers::engine
