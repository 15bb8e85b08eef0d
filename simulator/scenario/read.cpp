// From YAML to Scenario.
#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "simulator/scenario/include.hpp"
#include "simulator/scenario/language.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/scenario/shape.hpp"

namespace simulator {
namespace {

bool is_job_file(const std::string& file, const std::string& text) {
  return file.ends_with(".nomad") || file.ends_with(".hcl") || text.starts_with("job \"") || text.contains("\njob \"");
}

// They are needed while the other keys are read. The table of the language reports what is wrong with the key itself.
void add_inline_files(const yaml::Value& root, Reading& reading) {
  const yaml::Value* const files = value_of(root, "files");
  if (files == nullptr || files->map() == nullptr) return;
  for (const auto& [key, text] : *files->map()) {
    const std::string path = (reading.folder(key.place) / key.name).string();
    if (std::ranges::count(reading.sources, path) > 0)
      reading.fail(key.place, fmt::format("\"{}\", which is a scenario file", key.name), "another name");
    else if (text.scalar() != nullptr)
      reading.texts->set(path, *text.scalar());
  }
}

}  // namespace

std::expected<Scenario, std::string> load_scenario(const std::string& file, Files& files) {
  const auto text = files.read(file);
  if (!text && !files.exists(file)) {
    const std::string near = files.nearest_beside(file);
    return std::unexpected(
        fmt::format("{}: there is no such file{}", file, near.empty() ? "" : fmt::format(" (did you mean {}?)", near)));
  }
  if (text && text->starts_with("nomad-sim replay file"))
    return std::unexpected(
        fmt::format("{}:1:1: found a replay file, expected a scenario; run it with: nomad-sim replay {}", file, file));
  if (!text)
    return std::unexpected(fmt::format("{}:1:1: found {}, expected a scenario of at most {} KiB", file,
                                       files.why_not(file), yaml::max_bytes >> 10));
  auto root = yaml::parse(*text, 0);
  if ((!root || value_of(*root, "until") == nullptr) && !file.ends_with(".yaml") && is_job_file(file, *text))
    return std::unexpected(
        fmt::format("{}:1:1: found a job file, expected a scenario; run it with: nomad-sim try {}", file, file));
  if (!root) return std::unexpected(root.error().text(file));
  Reading reading{&files, {file}, {}, !files.is_recorded()};
  resolve_includes(*root, reading);
  add_inline_files(*root, reading);
  Scenario scenario;
  scenario.file = file;
  scenario.name = std::filesystem::path(file).stem().string();
  if (!reading.failed()) language().read(*root, &scenario, reading);
  if (reading.failed()) return std::unexpected(reading.problem->text(reading.sources[reading.problem->place.file]));
  scenario.files = files.texts();
  scenario.sources = std::move(reading.sources);
  return scenario;
}

std::string Scenario::line_of(const Place& place) const {
  return fmt::format("{}:{}", place.file < sources.size() ? sources[place.file] : file, place.line);
}

std::expected<Scenario, std::string> read_scenario(const std::string& file, std::string_view text) {
  Files files;
  files.set(file, std::string(text));
  return load_scenario(file, files);
}

std::expected<Scenario, std::string> load_scenario(const std::string& file) {
  std::error_code error;
  if (std::filesystem::is_directory(file, error))
    return std::unexpected(file + ":1:1: found a directory, expected a scenario file");
  Files files;
  return load_scenario(file, files);
}

}  // namespace simulator
