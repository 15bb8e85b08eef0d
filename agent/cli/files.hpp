// Files as commands read and write them: by the streams where those have files of their own (the simulator's have), and
// on the disk otherwise. Errors are the system's words, in lower case as Go says them.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/cli/json.hpp"
#include "agent/cli/streams.hpp"
#include "core/server/archive/gzip_reader.hpp"
#include "core/world/disk.hpp"

namespace agent::cli {

/// The largest file that is read when it is no job: a snapshot, a segment of a log.
inline constexpr std::size_t max_file_bytes = std::size_t{1} << 30;

std::expected<std::string, std::string> read_file(const Streams& io, const std::string& path,
                                                  std::size_t most = max_file_bytes);
/// What an argument names: a file, or standard input ("-"). The error is Go's: "open PATH: no such file or directory".
std::expected<std::string, std::string> read_input(const Streams& io, const std::string& path);
/// The same for text, which is decoded by core::hcl::decode_file. HCL and `parse_json_file` decode by themselves.
std::expected<std::string, std::string> read_text_input(const Streams& io, const std::string& path);
/// The value in a user's JSON file. The error has its line and column.
std::expected<Json, std::string> parse_json_file(std::string bytes);
/// A saved state, to be read as a stream. Nothing is read yet, unless the file is a pipe.
std::expected<core::server::PackedBytes, std::string> open_packed_file(const Streams& io, const std::string& path);
bool file_exists(const Streams& io, const std::string& path);
/// The same for what is no folder.
bool is_file(const Streams& io, const std::string& path);
/// The sorted paths, relative to `folder`, of the regular files below it that `is_wanted` accepts.
std::expected<std::vector<std::string>, std::string> list_files(const Streams& io, const std::string& folder,
                                                                const NameFilter& is_wanted);
/// Never overwrites a file, and leaves none that is not whole. `mode`: who may do what with it.
std::expected<void, std::string> write_new_file(const Streams& io, const std::string& path, std::string_view bytes,
                                                int mode = 0600);
/// Puts a new file, for its owner alone, in the place of one in a single step. Links are followed.
std::expected<void, std::string> replace_file(const Streams& io, const std::string& path, std::string_view bytes);
/// Writes `after` over `before` in the same file, which keeps its owner and mode. If that fails, `before` stays.
std::expected<void, std::string> write_over(const std::string& path, std::string_view before, std::string_view after);
/// The regular files of a folder, sorted by name. One that is not there has none.
core::world::DirectoryRead read_directory(const std::string& path);

/// Appends bytes to a file, and returns false if that fails.
using AppendToFile = std::function<bool(std::string_view)>;
/// Like write_new_file(), for bytes that come in parts. `fill` may read what it has appended at `temporary`. The file
/// gets its name only if `fill` returns true.
std::expected<void, std::string> fill_new_file(
    const std::string& path, int mode,
    const std::function<bool(const AppendToFile& append, const std::string& temporary)>& fill);

}  // namespace agent::cli
