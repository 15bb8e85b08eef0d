// The files that `nomad operator debug` collects.
#pragma once

#include <expected>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <tuple>

#include "agent/cli/api.hpp"

namespace agent::cli {

/// All functions may be called from several threads.
class DebugBundle {
 public:
  DebugBundle(Streams io, ApiOptions options, bool stale, bool verbose);

  /// Appends `bytes` to `file` in the bundle. Returns false if the file has reached its size limit.
  bool append(const std::string& file, std::string_view bytes);
  void add_error(const std::string& file, const std::string& error);
  /// Requests `path` and returns the response or the error. The result is also stored in the bundle as `file`.
  std::expected<Json, ApiError> ask(const std::string& file, const std::string& path, Query query = {});
  /// Like ask(), but does not return the response.
  void collect(const std::string& file, const std::string& path, const Query& query = {}) {
    std::ignore = ask(file, path, query);
  }
  /// Streams from `path` for at most `time` and stores the data as `file`. Creates no file if no data arrives.
  std::expected<void, ApiError> download(const std::string& file, const std::string& path, const Query& query,
                                         core::Duration time);

  /// write_folder() and write_archive() write the collected files and an index, and then clear the bundle. The output
  /// is readable only by its owner.
  std::expected<void, std::string> write_folder(const std::string& path);
  std::expected<void, std::string> write_archive(const std::string& path, const std::string& top_folder);

  Streams& io() { return io_; }

 private:
  Api api_for(core::Duration time);
  std::map<std::string, std::string> take_files();

  Streams io_;
  ApiOptions options_;
  bool stale_;
  bool verbose_;
  std::mutex mutex_;
  std::map<std::string, std::string> files_;  // guarded by mutex_
};

/// Sanitizes a name for use as a path component, so that it cannot escape the bundle and fits in a tar header.
std::string bundle_name(std::string_view name);

}  // namespace agent::cli
