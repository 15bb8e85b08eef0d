#include "core/drivers/engine/pull_progress.hpp"

#include <array>
#include <utility>

#include <fmt/format.h>
#include <boost/json/parse.hpp>

#include "core/drivers/engine/api.hpp"

namespace core::drivers::engine {
namespace {

namespace json = boost::json;

constexpr std::size_t longest_line = 1024 * 1024;

// Formats a size with up to four significant digits, such as "12.5MiB".
std::string size_text(std::int64_t bytes) {
  static constexpr std::array<std::string_view, 5> units{"B", "KiB", "MiB", "GiB", "TiB"};
  double size = static_cast<double>(bytes);
  std::size_t unit = 0;
  while (size >= 1024 && unit + 1 < units.size()) {
    size /= 1024;
    ++unit;
  }
  return fmt::format("{:.4g}{}", size, units[unit]);
}

}  // namespace

void PullProgress::take(std::string_view bytes) {
  unread_ += bytes;
  std::string_view rest = unread_;
  for (auto end = rest.find('\n'); end != std::string_view::npos; end = rest.find('\n')) {
    take_line(rest.substr(0, end));
    rest.remove_prefix(end + 1);
  }
  unread_.erase(0, unread_.size() - rest.size());
  if (unread_.size() > longest_line) unread_.clear();
}

void PullProgress::take_line(std::string_view line) {
  static constexpr std::array<std::pair<std::string_view, Stage>, 8> stages{{{"Pulling fs layer", Stage::waiting},
                                                                             {"Waiting", Stage::waiting},
                                                                             {"Downloading", Stage::pulling},
                                                                             {"Verifying Checksum", Stage::pulling},
                                                                             {"Download complete", Stage::pulled},
                                                                             {"Extracting", Stage::pulled},
                                                                             {"Pull complete", Stage::pulled},
                                                                             {"Already exists", Stage::pulled}}};
  boost::system::error_code error;
  const json::value message = json::parse(line, error);
  if (error) return;
  // Read both fields. Docker reports errors in `errorDetail`, and keeps `error` only for backward compatibility.
  for (const char* const field : {"/error", "/errorDetail/message"})
    if (std::string why = text_at(message, field); !why.empty()) error_ = std::move(why);
  // Podman reports progress as plain text, followed by the ID of the pulled image.
  if (const std::string step = text_at(message, "/stream"); !step.empty()) last_step_ = step.substr(0, step.find('\n'));
  if (value_at(message, "/images") != nullptr) image_id_ = text_at(message, "/id");
  const std::string status = text_at(message, "/status");
  for (const auto& [name, stage] : stages) {
    if (status != name) continue;
    Layer& layer = layers_[text_at(message, "/id")];
    layer.stage = stage;
    if (status == "Downloading") {
      layer.bytes = number_at(message, "/progressDetail/current");
      layer.of = number_at(message, "/progressDetail/total");
    } else if (status == "Download complete") {
      layer.bytes = layer.of;
    }
  }
}

std::string PullProgress::text(Instant now) const {
  if (layers_.empty()) return last_step_.empty() ? "No progress" : last_step_;
  std::array<std::size_t, 3> count{};
  std::int64_t bytes = 0;
  std::int64_t of = 0;
  for (const auto& [id, layer] : layers_) {
    ++count[static_cast<std::size_t>(layer.stage)];
    bytes += layer.bytes;
    of += layer.of;
  }
  std::string text = fmt::format("Pulled {}/{} ({}/{}) layers: {} waiting/{} pulling", count[2], layers_.size(),
                                 size_text(bytes), size_text(of), count[0], count[1]);
  const double elapsed = static_cast<double>((now - begun_).count()) / 1e9;
  if (bytes > 0 && of > bytes)
    text +=
        fmt::format(" - est {:.1f}s remaining", elapsed * static_cast<double>(of - bytes) / static_cast<double>(bytes));
  return text;
}

}  // namespace core::drivers::engine
