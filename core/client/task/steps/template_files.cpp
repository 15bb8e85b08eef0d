#include "core/client/task/steps/template_files.hpp"

#include <map>
#include <optional>
#include <utility>

namespace core::client {
namespace {

constexpr Duration look_period = 2s;
constexpr std::uint64_t largest_file = 16 * 1024 * 1024;
constexpr std::size_t max_of_all_files = 4 * largest_file;

class FilesSource final : public TemplateSource {
 public:
  explicit FilesSource(Changed changed) : changed_(std::move(changed)) {}

  bool serves(const StepTurn&, const templates::Dependency& wanted) const override {
    return wanted.kind == templates::Dependency::Kind::file;
  }

  std::expected<Query, std::string> open(StepTurn& turn, const templates::Dependency& wanted) override {
    const auto path = path_of(turn, wanted);
    if (!path && wanted.function == "source") return std::unexpected("template source path escapes alloc directory");
    if (!path) return std::unexpected("'" + wanted.subject + "' is outside of sandbox");
    if (const auto [file, is_new] = files_.try_emplace(*path); is_new) read(turn, file->first, file->second);
    if (look_at_ == Instant::never()) look_at_ = turn.now.instant + look_period;
    // Wait for a missing file, because a sidecar or another template may create it.
    return Query{*path,
                 [](const boost::json::value& text) { return templates::Value(std::string_view(text.as_string())); },
                 wanted.function != "destination", [](const auto& left, const auto& right) { return left == right; }};
  }

  Answer answer(StepTurn&, const std::string& id) override { return files_.at(id).text; }

  void close(StepTurn&, const std::string& id) override {
    held_bytes_ -= size_of(files_.at(id));
    files_.erase(id);
    if (files_.empty()) look_at_ = Instant::never();
  }

  void ask(StepTurn& turn) override {
    if (look_at_ > turn.now.instant) return;
    look_at_ = turn.now.instant + look_period;
    for (auto& [path, file] : files_)
      if (!file.call.has_open()) read(turn, path, file);
  }

  Instant deadline() const override { return look_at_; }

 private:
  struct File {
    Answer text;
    StepCalls call;
  };

  static std::size_t size_of(const File& file) {
    return file.text != nullptr && file.text->is_string() ? file.text->get_string().size() : 0;
  }

  // Returns a path relative to the allocation directory, or an absolute host path if the file sandbox is disabled.
  std::optional<std::string> path_of(const StepTurn& turn, const templates::Dependency& wanted) {
    if (wanted.function == "destination") return wanted.subject;
    if (turn.config.templates.reads_host_files && wanted.subject.starts_with('/'))
      return turn.prepared.env.interpolate_alone(wanted.subject);
    if (!paths_ || files_.empty()) paths_.emplace(turn.place);
    return paths_->in_alloc(wanted.subject, wanted.function == "source");
  }

  void read(StepTurn& turn, const std::string& path, File& file) {
    file.call.send<world::TaskFileRead>(
        turn,
        world::ReadTaskFile{.key = turn.key(), .path = path, .limit = largest_file, .on_host = path.starts_with('/')},
        "the disk to read " + path,
        [this, &file](StepTurn& next, const world::TaskFileRead& got) { take(next, file, got); });
  }

  void take(StepTurn& turn, File& file, const world::TaskFileRead& got) {
    if (got.may_pass) return;  // transient error; retry at the next poll
    const std::size_t of_others = held_bytes_ - size_of(file);
    boost::json::value text;
    // A file that exceeds the total size limit is treated as missing, like one that exceeds the per-file limit.
    if (got.error.empty() && of_others + got.bytes.size() <= max_of_all_files) text = got.bytes;
    if (file.text != nullptr && *file.text == text) return;
    file.text = std::make_shared<const boost::json::value>(std::move(text));
    held_bytes_ = of_others + size_of(file);
    changed_(turn);
  }

  Changed changed_;
  std::optional<TaskPaths> paths_;
  std::map<std::string, File> files_;
  std::size_t held_bytes_ = 0;
  Instant look_at_ = Instant::never();
};

}  // namespace

templates::Dependency source_file(std::string written) {
  return {.kind = templates::Dependency::Kind::file, .function = "source", .subject = std::move(written)};
}

templates::Dependency destination_file(std::string path) {
  return {.kind = templates::Dependency::Kind::file, .function = "destination", .subject = std::move(path)};
}

std::unique_ptr<TemplateSource> make_files_source(const TemplateSource::Changed& changed) {
  return std::make_unique<FilesSource>(changed);
}

}  // namespace core::client
