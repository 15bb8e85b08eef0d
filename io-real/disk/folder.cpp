#include "io-real/disk/folder.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <memory>
#include <string>
#include <thread>

#include "io-real/disk/files.hpp"
#include "io-real/disk/path.hpp"

namespace io_real::disk {
namespace {

namespace world = core::world;

constexpr int max_tries = 50;
constexpr std::chrono::milliseconds between_tries{100};

/// An error. An empty text means success.
struct Failure {
  std::string text;
  bool passes = false;
  explicit operator bool() const { return !text.empty(); }
};

Failure failure(const char* operation, const std::string& path, int error) {
  const bool passes = error == EINTR || error == EMFILE || error == ENFILE || error == ENOMEM;
  return {error_text(operation, path, error), passes};
}

/// Distinguishes the two causes of ENOENT. A directory that was never created is not an error. A dangling symlink is an
/// error, because it may point to an unmounted volume that holds the Raft log.
Failure missing(int root, const std::string& path) {
  for (std::size_t end = 0; end != std::string::npos && !path.empty();) {
    end = path.find('/', end + 1);
    const std::string name = path.substr(0, end);
    struct stat status{};
    if (::fstatat(root, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0)
      return errno == ENOENT ? Failure{} : failure("stat", name, errno);
    if (!S_ISLNK(status.st_mode) || ::fstatat(root, name.c_str(), &status, 0) == 0) continue;
    if (errno != ENOENT) return failure("stat", name, errno);
    return {"open " + name + ": the symlink's target does not exist"};
  }
  return {};
}

class Folder {
 public:
  Folder(int root, std::string path) : root_(root), path_(std::move(path)) {}

  Failure read(std::vector<world::FileContents>& files) {
    const char* const name = path_.empty() ? "." : path_.c_str();
    Descriptor opened(::openat(root_, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!opened.is_open()) return errno == ENOENT ? missing(root_, path_) : failure("open", path_, errno);
    folder_ = opened.get();
    const std::unique_ptr<DIR, int (*)(DIR*)> entries(::fdopendir(folder_), &::closedir);
    if (!entries) return failure("open", path_, errno);
    opened.release();  // closedir closes the descriptor
    while (true) {
      errno = 0;  // only errno distinguishes the end of the directory from an error
      const dirent* const entry = ::readdir(entries.get());
      if (entry == nullptr) return errno == 0 ? Failure{} : failure("list", path_, errno);
      if (Failure failed = take(entry->d_name, files)) return failed;
    }
  }

 private:
  Failure take(const std::string& name, std::vector<world::FileContents>& files) {
    const std::string path = path_.empty() ? name : path_ + "/" + name;
    struct stat status{};
    if (::fstatat(folder_, name.c_str(), &status, 0) != 0) return failure("stat", path, errno);
    if (!S_ISREG(status.st_mode)) return {};
    const auto size = static_cast<std::uint64_t>(status.st_size);
    if (size > max_directory_read_bytes - total_) return failure("read", path, EFBIG);
    total_ += size;
    const Descriptor file(::openat(folder_, name.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.is_open()) return failure("open", path, errno);
    std::string& bytes = files.emplace_back(world::FileContents{.name = name, .bytes = std::string(size, '\0')}).bytes;
    for (std::size_t got = 0; got < size;) {
      const auto count = ::pread(file.get(), bytes.data() + got, size - got, static_cast<off_t>(got));
      if (count < 0 && errno == EINTR) continue;
      if (count < 0) return failure("read", path, errno);
      if (count == 0)
        return {"read " + path + ": unexpected end of file after " + std::to_string(got) + " of " +
                std::to_string(size) + " bytes"};
      got += static_cast<std::size_t>(count);
    }
    return {};
  }

  int root_;
  std::string path_;
  int folder_ = -1;
  std::uint64_t total_ = 0;
};

}  // namespace

world::DirectoryRead read_folder(int root, const world::ReadDirectory& read) {
  world::DirectoryRead answer{.token = read.token, .files = {}, .error = path_error_text(read.path)};
  if (!answer.error.empty()) return answer;
  Failure failed;
  for (int tries = 1;; ++tries) {
    answer.files.clear();
    failed = Folder(root, read.path).read(answer.files);
    if (!failed.passes || tries == max_tries) break;
    std::this_thread::sleep_for(between_tries);
  }
  if (failed) answer.files.clear();
  answer.error = std::move(failed.text);
  std::ranges::sort(answer.files, {}, &world::FileContents::name);
  return answer;
}

}  // namespace io_real::disk
