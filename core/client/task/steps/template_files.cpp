#include "core/client/task/steps/template_files.hpp"

#include <algorithm>

#include "core/client/task/steps/template_consul.hpp"
#include "core/client/task/steps/template_services.hpp"
#include "core/client/task/steps/template_variables.hpp"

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
  file.reading = turn.work.next(turn.key());
  turn.out.emplace_back(world::ReadTaskFile{.token = *file.reading,
                                            .key = turn.key(),
                                            .path = path,
                                            .limit = largest_file,
                                            .on_host = path.starts_with('/')});
}

std::optional<std::optional<std::string>> TemplateFiles::find(StepTurn& turn, const std::string& path) {
  File& file = files_[path];
  if (!file.text && !file.reading) read(turn, path, file);
  return file.text;
}

bool TemplateFiles::read(StepTurn& turn, const world::TaskFileRead& answer) {
  const auto found = std::ranges::find_if(files_, [&](const auto& one) { return one.second.reading == answer.token; });
  if (found == files_.end()) return false;
  File& file = found->second;
  file.reading.reset();
  std::optional<std::string> text;
  // One that does not fit beside the others counts as missing, like one that is too large by itself.
  if (file.text && *file.text) held_bytes_ -= (*file.text)->size();
  if (answer.error.empty() && held_bytes_ + answer.bytes.size() <= most_of_all_files) text = answer.bytes;
  if (text) held_bytes_ += text->size();
  changed_ = changed_ || (file.text && *file.text != text);
  // One that is not there may come: a sidecar writes it, or an artifact's script.
  if (!text && look_at_ == Instant::never()) look_at_ = turn.now.instant + look_period;
  file.text = std::move(text);
  return true;
}

void TemplateFiles::watch(const StepTurn& turn) {
  look_at_ = files_.empty() ? Instant::never() : turn.now.instant + look_period;
}

void TemplateFiles::look_again(StepTurn& turn) {
  look_at_ = turn.now.instant + look_period;
  for (auto& [path, file] : files_)
    if (!file.reading) read(turn, path, file);
}

void TemplateFiles::stop(StepTurn& turn) {
  look_at_ = Instant::never();
  for (auto& [path, file] : files_) {
    if (!file.reading) continue;
    turn.out.emplace_back(world::EndWork{*file.reading});
    turn.work.forget(*file.reading);
    file.reading.reset();
  }
}

std::expected<std::optional<templates::Value>, std::string> TemplateSource::find(
    const templates::Dependency& wanted) const {
  using Kind = templates::Dependency::Kind;
  if (wanted.kind == Kind::nomad_service || wanted.kind == Kind::nomad_services)
    return find_services(turn_.catalogue, wanted, turn_.place.alloc.namespace_, turn_.key());
  if (wanted.kind == Kind::nomad_variable || wanted.kind == Kind::nomad_variables)
    return find_variables(turn_.catalogue, wanted, turn_.place.alloc.namespace_, turn_.key());
  if (wanted.kind == Kind::consul && turn_.consul != nullptr && reads_from_consul(wanted.function))
    return find_in_consul(*turn_.consul, wanted, turn_.key(), turn_.place.node);
  if (wanted.kind == Kind::vault) return vault_.find(turn_, wanted);
  if (wanted.kind != Kind::file) return Source::find(wanted);
  const auto path = readable_path(turn_, paths_, wanted.subject, false);
  if (!path) return std::unexpected("'" + wanted.subject + "' is outside of sandbox");
  const auto text = files_.find(turn_, *path);
  if (!text || !*text) return std::nullopt;
  return templates::Value(**text);
}

}  // namespace core::client
