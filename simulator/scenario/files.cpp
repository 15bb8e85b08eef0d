#include "simulator/scenario/files.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <vector>

#include "agent/cli/files.hpp"
#include "simulator/scenario/problem.hpp"

namespace simulator {
namespace {

std::string normal_path(const std::string& path) { return std::filesystem::path(path).lexically_normal().string(); }

}  // namespace

void Files::set(const std::string& path, std::string text) {
  texts_[path] = std::move(text);
  given_[normal_path(path)] = path;
}

std::expected<std::vector<std::string>, std::string> Files::list(
    const std::string& folder, const std::function<bool(const std::string&)>& is_wanted) {
  const std::string key = normal_path((std::filesystem::path(folder) / "**").string());
  std::set<std::string> names;
  std::istringstream remembered(texts_.contains(key) ? texts_.at(key) : "");
  for (std::string name; std::getline(remembered, name);) names.insert(name);
  if (!only_these_) {
    const auto on_disk = agent::cli::list_files({}, folder.empty() ? "." : folder, is_wanted);
    if (!on_disk) return on_disk;
    names.insert(on_disk->begin(), on_disk->end());
    const std::string prefix = key.substr(0, key.size() - 2);
    for (const auto& [normal, path] : given_)
      if (normal.starts_with(prefix) && !normal.substr(prefix.size()).starts_with("../") &&
          normal[prefix.size()] != '/')
        names.insert(normal.substr(prefix.size()));
    std::string& lines = texts_[key] = "";
    for (const std::string& name : names) lines += name + '\n';
  }
  std::vector<std::string> out;
  for (const std::string& name : names)
    if (is_wanted(name)) out.push_back(name);
  return out;
}

std::optional<std::string> Files::read(const std::string& path) {
  if (const auto known = texts_.find(path); known != texts_.end()) return known->second;
  if (const auto given = given_.find(normal_path(path)); given != given_.end())
    return texts_.emplace(path, texts_.at(given->second)).first->second;
  std::error_code ignored;
  if (only_these_ || !std::filesystem::is_regular_file(path, ignored)) return std::nullopt;
  std::ifstream in(path, std::ios::binary);
  if (!in) return std::nullopt;
  std::string text(max_bytes + 1, '\0');
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(in.gcount()));
  if (text.size() > max_bytes) return std::nullopt;
  text.shrink_to_fit();
  return texts_.emplace(path, std::move(text)).first->second;
}

bool Files::exists(const std::string& path) const {
  std::error_code ignored;
  return texts_.contains(path) || (!only_these_ && std::filesystem::exists(path, ignored));
}

std::string Files::nearest_beside(const std::string& path) const {
  std::vector<std::string> names;
  std::error_code error;
  const std::filesystem::path folder = std::filesystem::path(path).parent_path();
  for (const auto& entry : std::filesystem::directory_iterator(folder.empty() ? "." : folder, error))
    if (entry.path().extension() == ".yaml") names.push_back(entry.path().filename().string());
  std::sort(names.begin(), names.end());
  return nearest(std::filesystem::path(path).filename().string(), {names.begin(), names.end()});
}

std::string Files::why_not(const std::string& path, const char* missing) const {
  std::error_code error;
  const bool is_long = !only_these_ && std::filesystem::is_regular_file(path, error) &&
                       std::filesystem::file_size(path, error) > max_bytes && !error;
  return is_long ? "a file of more than 1 MiB" : missing;
}

}  // namespace simulator
