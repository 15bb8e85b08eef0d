// The outside as the command line sees it: what it prints to, reads from and asks. Tests put their own in.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/cli/allocs/terminal.hpp"
#include "io-real/net/http/http_client.hpp"
#include "io-real/net/http/websocket_client.hpp"

namespace agent::cli {

using NameFilter = std::function<bool(const std::string& name)>;

struct Streams {
  std::function<void(std::string_view)> out;  // bytes for stdout
  std::function<void(std::string_view)> err;
  std::function<std::optional<std::string>()> read_line;  // from stdin, without the newline
  std::function<std::string()> read_all;                  // stdin; it stops beyond max_input_bytes: see read_input
  /// What comes next on stdin, or nothing at its end. It may be called from another thread, and wait for ever.
  /// Null: there is no input.
  std::function<std::optional<std::string>()> read_some;
  bool has_input = false;              // stdin is a file or a pipe
  bool runs_programs = false;          // commands may start others on this machine
  std::shared_ptr<Terminal> terminal;  // that stdin and stdout both are; null: they are not
  bool is_terminal = false;            // stdout is one that can show colours
  std::map<std::string, std::string> environment;
  std::function<std::int64_t()> now;        // nanoseconds since 1970
  std::function<void(std::int64_t)> sleep;  // nanoseconds
  std::function<std::expected<io_real::net::http::HttpAnswer, std::string>(const io_real::net::http::HttpCall&)> http;
  std::function<std::expected<io_real::net::http::WebSocketClosed, std::string>(io_real::net::http::WebSocketCall)>
      talk;
  /// The bytes of a file, or why not ("no such file or directory"). Null: from the disk.
  std::function<std::expected<std::string, std::string>(const std::string& path)> read_file;
  /// A new file. Null: on the disk.
  std::function<std::expected<void, std::string>(const std::string& path, std::string_view bytes)> write_file;
  /// Implements list_files() of files.hpp. Null: from the disk.
  std::function<std::expected<std::vector<std::string>, std::string>(const std::string& folder, const NameFilter&)>
      list_files;
  /// Random numbers for the functions of job files. Null: from the kernel.
  std::function<std::uint64_t()> random;
  std::string working_directory;  // for the function `abspath`; empty: that of the process
};

/// The largest file or standard input that is read.
inline constexpr std::size_t max_input_bytes = std::size_t{32} << 20;

/// The process's own.
Streams real_streams();

}  // namespace agent::cli
