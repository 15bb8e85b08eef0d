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

  /// False when the file has reached its limit.
  bool append(const std::string& file, std::string_view bytes);
  void add_error(const std::string& file, const std::string& error);
  /// Stores the answer of a route, or the error in its place, and returns it.
  std::expected<Json, ApiError> ask(const std::string& file, const std::string& path, Query query = {});
  /// The same where the answer is not needed.
  void collect(const std::string& file, const std::string& path, const Query& query = {}) {
    std::ignore = ask(file, path, query);
  }
  /// Stores what a route sends within `time`; no file if that is nothing.
  std::expected<void, ApiError> download(const std::string& file, const std::string& path, const Query& query,
                                         core::Duration time);

  /// Both add an index, and leave the bundle empty. What they write is for its owner alone.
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

/// A name from the cluster as one part of a file's path: it cannot lead out of the bundle, and fits into tar's header.
std::string bundle_name(std::string_view name);

}  // namespace agent::cli
