#include "agent/cli/files.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>
#include <optional>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>
#include <boost/json/stream_parser.hpp>

#include "core/hcl/utf8.hpp"

namespace agent::cli {
namespace {

std::string system_words() {
  std::string why = std::strerror(errno);
  if (!why.empty() && why[0] >= 'A' && why[0] <= 'Z') why[0] = static_cast<char>(why[0] - 'A' + 'a');
  return why;
}

class Descriptor {
 public:
  explicit Descriptor(int number) : number_(number) {}
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;
  ~Descriptor() {
    if (number_ >= 0) ::close(number_);
  }
  int number() const { return number_; }

 private:
  int number_;
};

constexpr std::size_t max_json_file_depth = 100;

// Nothing for pipes and devices.
std::optional<std::uint64_t> regular_size(const Descriptor& file) {
  struct stat status{};
  if (::fstat(file.number(), &status) != 0 || !S_ISREG(status.st_mode)) return std::nullopt;
  return static_cast<std::uint64_t>(status.st_size);
}

std::expected<std::string, std::string> read_to_end(const Descriptor& file, std::size_t most) {
  const auto too_large = [&] { return std::unexpected(fmt::format("the file is larger than {} bytes", most)); };
  const std::uint64_t size = regular_size(file).value_or(0);
  if (size > most) return too_large();
  std::string out;
  out.reserve(size);
  char buffer[65536];
  for (;;) {
    const ssize_t count = ::read(file.number(), buffer, sizeof buffer);
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return std::unexpected(system_words());
    if (count == 0) return out;
    if (static_cast<std::size_t>(count) > most - out.size()) return too_large();
    out.append(buffer, static_cast<std::size_t>(count));
  }
}

std::expected<std::string, std::string> read_at(const Descriptor& file, std::uint64_t offset, std::size_t length) {
  std::string out(length, '\0');
  for (std::size_t done = 0; done < length;) {
    const ssize_t count = ::pread(file.number(), &out[done], length - done, static_cast<off_t>(offset + done));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0)
      return std::unexpected(count < 0 ? system_words() : "the file was truncated while it was being read");
    done += static_cast<std::size_t>(count);
  }
  return out;
}

std::expected<core::server::PackedBytes, std::string> held_in_memory(std::expected<std::string, std::string> bytes) {
  if (!bytes) return std::unexpected(bytes.error());
  const auto held = std::make_shared<const std::string>(std::move(*bytes));
  return core::server::PackedBytes(
      held->size(), [held](std::uint64_t offset, std::size_t length) { return held->substr(offset, length); });
}

}  // namespace

std::expected<std::string, std::string> read_file(const Streams& io, const std::string& path, std::size_t most) {
  if (io.read_file) return io.read_file(path);
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.number() < 0) return std::unexpected(system_words());
  return read_to_end(file, most);
}

std::expected<std::string, std::string> read_input(const Streams& io, const std::string& path) {
  if (path == "-") {
    std::string bytes = io.read_all();
    if (bytes.size() <= max_input_bytes) return bytes;
    return std::unexpected(fmt::format("the standard input is larger than {} bytes", max_input_bytes));
  }
  auto bytes = read_file(io, path, max_input_bytes);
  if (!bytes) return std::unexpected(fmt::format("open {}: {}", path, bytes.error()));
  return bytes;
}

std::expected<std::string, std::string> read_text_input(const Streams& io, const std::string& path) {
  auto bytes = read_input(io, path);
  if (!bytes) return bytes;
  auto text = core::hcl::decode_file(std::move(*bytes));
  if (!text) return std::unexpected(fmt::format("{}: {}", path == "-" ? "stdin" : path, text.error().text()));
  return std::move(*text);
}

std::expected<Json, std::string> parse_json_file(std::string bytes) {
  const auto text = core::hcl::decode_file(std::move(bytes));
  if (!text) return std::unexpected(text.error().text());
  boost::json::stream_parser parser({}, {.max_depth = max_json_file_depth});
  boost::system::error_code error;
  const std::size_t read = parser.write(*text, error);
  if (!error) parser.finish(error);
  if (error) return std::unexpected(fmt::format("{} at {}", error.message(), core::hcl::place_in(*text, read).text()));
  return parser.release();
}

std::expected<core::server::PackedBytes, std::string> open_packed_file(const Streams& io, const std::string& path) {
  if (io.read_file) return held_in_memory(io.read_file(path));
  const auto file = std::make_shared<const Descriptor>(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file->number() < 0) return std::unexpected(system_words());
  const auto size = regular_size(*file);
  if (!size) return held_in_memory(read_to_end(*file, max_file_bytes));
  return core::server::PackedBytes(
      *size, [file](std::uint64_t offset, std::size_t length) { return read_at(*file, offset, length); });
}

bool file_exists(const Streams& io, const std::string& path) {
  if (io.read_file) return io.read_file(path).has_value();
  std::error_code ignored;
  return std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
}

bool is_file(const Streams& io, const std::string& path) {
  std::error_code ignored;
  return file_exists(io, path) && (io.read_file || !std::filesystem::is_directory(path, ignored));
}

std::expected<std::vector<std::string>, std::string> list_files(const Streams& io, const std::string& folder,
                                                                const NameFilter& is_wanted) {
  constexpr std::size_t max_scanned = 100'000;
  if (io.list_files) return io.list_files(folder, is_wanted);
  if (io.read_file) return std::unexpected("listing directories is not supported in this environment");
  std::vector<std::string> names;
  std::size_t seen = 0;
  std::error_code error;
  std::filesystem::recursive_directory_iterator at(folder, std::filesystem::directory_options::skip_permission_denied,
                                                   error);
  for (; !error && at != std::filesystem::recursive_directory_iterator(); at.increment(error)) {
    if (++seen > max_scanned)
      return std::unexpected(fmt::format("{} contains more than {} files", folder, max_scanned));
    std::error_code ignored;
    std::string name = at->path().lexically_relative(folder).generic_string();
    if (at->is_regular_file(ignored) && is_wanted(name)) names.push_back(std::move(name));
  }
  std::ranges::sort(names);
  return names;
}

std::expected<void, std::string> write_new_file(const Streams& io, const std::string& path, std::string_view bytes,
                                                int mode) {
  if (io.write_file) return io.write_file(path, bytes);
  return fill_new_file(path, mode, [&](const AppendToFile& append, const std::string&) { return append(bytes); });
}

std::expected<void, std::string> fill_new_file(
    const std::string& path, int mode,
    const std::function<bool(const AppendToFile& append, const std::string& temporary)>& fill) {
  // Under another name first: a command that is ended meanwhile leaves no half of a key or of a saved state.
  const std::string fresh = fmt::format("{}.new-{}", path, ::getpid());
  const Descriptor file(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
  if (file.number() < 0) return std::unexpected(system_words());
  const auto fail = [&] {
    std::string why = system_words();
    ::unlink(fresh.c_str());
    return std::unexpected(std::move(why));
  };
  int write_error = 0;
  const auto append = [&](std::string_view bytes) {
    while (!bytes.empty() && write_error == 0) {
      const ssize_t count = ::write(file.number(), bytes.data(), bytes.size());
      if (count >= 0) bytes.remove_prefix(static_cast<std::size_t>(count));
      if (count < 0 && errno != EINTR) write_error = errno;
    }
    return write_error == 0;
  };
  if (!fill(append, fresh) || write_error != 0) {
    errno = write_error != 0 ? write_error : ECANCELED;
    return fail();
  }
  if (::fsync(file.number()) != 0) return fail();
  if (::renameat2(AT_FDCWD, fresh.c_str(), AT_FDCWD, path.c_str(), RENAME_NOREPLACE) == 0) return {};
  // Not every file system can do that.
  if (errno != EINVAL || ::link(fresh.c_str(), path.c_str()) != 0) return fail();
  ::unlink(fresh.c_str());
  return {};
}

std::expected<void, std::string> replace_file(const Streams& io, const std::string& path, std::string_view bytes) {
  if (io.write_file) return io.write_file(path, bytes);
  std::error_code error;
  const std::string target = std::filesystem::canonical(path, error).string();
  if (error) return std::unexpected(error.message());
  const std::string fresh = fmt::format("{}.next-{}", target, ::getpid());
  if (auto written = write_new_file(io, fresh, bytes); !written) return written;
  if (::rename(fresh.c_str(), target.c_str()) == 0) return {};
  std::string why = system_words();
  ::unlink(fresh.c_str());
  return std::unexpected(std::move(why));
}

std::expected<void, std::string> write_over(const std::string& path, std::string_view before, std::string_view after) {
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
  if (file.number() < 0) return std::unexpected(system_words());
  const auto write_all = [&](std::string_view bytes) {
    const std::size_t whole = bytes.size();
    while (!bytes.empty()) {
      const ssize_t count =
          ::pwrite(file.number(), bytes.data(), bytes.size(), static_cast<off_t>(whole - bytes.size()));
      if (count < 0 && errno == EINTR) continue;
      if (count <= 0) return false;
      bytes.remove_prefix(static_cast<std::size_t>(count));
    }
    return ::ftruncate(file.number(), static_cast<off_t>(whole)) == 0;
  };
  if (write_all(after)) return {};
  std::string why = system_words();
  write_all(before);
  return std::unexpected(std::move(why));
}

core::world::DirectoryRead read_directory(const std::string& path) {
  core::world::DirectoryRead out;
  std::error_code error;
  std::filesystem::directory_iterator entries(path, error);
  if (error == std::errc::no_such_file_or_directory) return out;
  if (error) {
    out.error = error.message();
    return out;
  }
  const Streams disk;
  for (const auto& entry : entries) {
    if (!entry.is_regular_file(error)) continue;
    auto bytes = read_file(disk, entry.path().string(), SIZE_MAX);
    if (!bytes) {
      out.error = entry.path().string() + ": " + bytes.error();
      return out;
    }
    out.files.push_back({entry.path().filename().string(), std::move(*bytes)});
  }
  std::ranges::sort(out.files, {}, &core::world::FileContents::name);
  return out;
}

}  // namespace agent::cli
