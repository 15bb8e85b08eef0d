#include "agent/cli/operator/debug_bundle.hpp"

#include <chrono>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "agent/cli/files.hpp"
#include "core/describe/hash.hpp"
#include "core/server/archive/tar.hpp"

namespace agent::cli {
namespace {

constexpr std::size_t max_bundle_file_bytes = std::size_t{256} << 20;
constexpr std::chrono::seconds bundle_request_timeout{60};

}  // namespace

DebugBundle::DebugBundle(Streams io, ApiOptions options, bool stale, bool verbose)
    : io_(std::move(io)), options_(std::move(options)), stale_(stale), verbose_(verbose) {}

Api DebugBundle::api_for(core::Duration time) {
  ApiOptions options = options_;
  options.patience = time;
  return {io_, std::move(options)};
}

bool DebugBundle::append(const std::string& file, std::string_view bytes) {
  const std::scoped_lock lock(mutex_);
  const auto [entry, is_new] = files_.try_emplace(file);
  if (is_new && verbose_) io_.out("Collecting " + file + "\n");
  return entry->second.append(bytes).size() < max_bundle_file_bytes;
}

void DebugBundle::add_error(const std::string& file, const std::string& error) {
  append(file, pretty(boost::json::object{{"Error", error}}) + "\n");
}

std::expected<Json, ApiError> DebugBundle::ask(const std::string& file, const std::string& path, Query query) {
  if (stale_) query["stale"] = "true";
  auto answer = api_for(bundle_request_timeout).get(path, query);
  if (answer)
    append(file, pretty(*answer) + "\n");
  else
    add_error(file, answer.error().text);
  return answer;
}

std::expected<void, ApiError> DebugBundle::download(const std::string& file, const std::string& path,
                                                    const Query& query, core::Duration time) {
  return api_for(time).stream(path, query, [&](std::string_view bytes) {
    if (append(file, bytes)) return true;
    add_error(file, "the file reached its size limit and was truncated");
    return false;
  });
}

std::map<std::string, std::string> DebugBundle::take_files() {
  const std::scoped_lock lock(mutex_);
  boost::json::array names;
  std::string page = "<!doctype html>\n<title>Nomad debug bundle</title>\n<ul>\n";
  for (const auto& [name, bytes] : files_) {
    names.emplace_back(name);
    page += fmt::format("<li><a href=\"{0}\">{0}</a></li>\n", name);
  }
  files_["index.json"] = pretty(names) + "\n";
  files_["index.html"] = page + "</ul>\n";
  return std::exchange(files_, {});
}

std::expected<void, std::string> DebugBundle::write_folder(const std::string& path) {
  for (const auto& [name, bytes] : take_files()) {
    const std::filesystem::path file = std::filesystem::path(path) / name;
    std::error_code error;
    if (!io_.write_file) std::filesystem::create_directories(file.parent_path(), error);
    if (error) return std::unexpected(error.message());
    if (auto written = write_new_file(io_, file, bytes); !written) return written;
  }
  return {};
}

std::expected<void, std::string> DebugBundle::write_archive(const std::string& path, const std::string& top_folder) {
  std::vector<core::server::TarFile> files;
  for (auto& [name, bytes] : take_files()) files.push_back({fmt::format("{}/{}", top_folder, name), std::move(bytes)});
  return write_new_file(io_, path, core::server::gzipped(core::server::make_tar(files, core::WallTime{io_.now()})));
}

std::string bundle_name(std::string_view name) {
  constexpr std::size_t longest = 70;
  std::string out = url_escaped(name).substr(0, longest);
  if (out == name && !out.starts_with('.')) return out;
  std::erase(out, '%');
  return fmt::format("{}-{:08x}", out, static_cast<std::uint32_t>(core::describe::hash_of(std::string(name))));
}

}  // namespace agent::cli
