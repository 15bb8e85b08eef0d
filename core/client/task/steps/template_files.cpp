#include "core/client/task/steps/template_files.hpp"

namespace core::client {
namespace {

constexpr Duration look_period = 2s;
constexpr std::uint64_t largest_file = 16 * 1024 * 1024;
constexpr std::size_t most_of_all_files = 4 * largest_file;

}  // namespace

std::optional<std::string> readable_path(const StepTurn& turn, const TaskPaths& paths, std::string_view written,
                                         bool is_source) {
  if (turn.config.templates.reads_host_files && written.starts_with('/'))
    return turn.prepared.env.interpolate_alone(written);
  return paths.in_alloc(written, is_source);
}

void TemplateFiles::read(StepTurn& turn, const std::string& path, File& file) {
  file.is_being_read = true;
  calls_.send<world::TaskFileRead>(
      turn,
      world::ReadTaskFile{.key = turn.key(), .path = path, .limit = largest_file, .on_host = path.starts_with('/')},
      "the disk to read " + path,
      [this, &file](StepTurn& next, const world::TaskFileRead& answer) { take(next, file, answer); });
}

std::optional<std::optional<std::string>> TemplateFiles::find(StepTurn& turn, const std::string& path) {
  File& file = files_[path];
  if (!file.text && !file.is_being_read) read(turn, path, file);
  return file.text;
}

void TemplateFiles::take(StepTurn& turn, File& file, const world::TaskFileRead& answer) {
  file.is_being_read = false;
  std::optional<std::string> text;
  // One that does not fit beside the others counts as missing, like one that is too large by itself.
  if (file.text && *file.text) held_bytes_ -= (*file.text)->size();
  if (answer.error.empty() && held_bytes_ + answer.bytes.size() <= most_of_all_files) text = answer.bytes;
  if (text) held_bytes_ += text->size();
  const bool has_changed = file.text && *file.text != text;
  // One that is not there may come: a sidecar writes it, or an artifact's script.
  if (!text && look_at_ == Instant::never()) look_at_ = turn.now.instant + look_period;
  file.text = std::move(text);
  on_read_(turn, has_changed);
}

void TemplateFiles::watch(const StepTurn& turn) {
  look_at_ = files_.empty() ? Instant::never() : turn.now.instant + look_period;
}

void TemplateFiles::look_again(StepTurn& turn) {
  look_at_ = turn.now.instant + look_period;
  for (auto& [path, file] : files_)
    if (!file.is_being_read) read(turn, path, file);
}

void TemplateFiles::stop() {
  calls_.cancel_all();
  files_.clear();
  held_bytes_ = 0;
  look_at_ = Instant::never();
}

}  // namespace core::client
