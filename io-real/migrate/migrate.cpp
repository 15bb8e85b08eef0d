#include "io-real/migrate/migrate.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include "io-real/host/fd.hpp"
#include "io-real/host/files.hpp"
#include "io-real/host/folder.hpp"
#include "io-real/migrate/remote_files.hpp"

namespace io_real::migrate {
namespace {

using host::errno_text;
using host::Fd;

constexpr std::size_t deepest = 200;  // folders in one another
constexpr auto look_period = std::chrono::seconds(1);

// "Lrwxr-x---": the last nine letters, and what the ones before say beside the kind of file.
mode_t mode_of(const std::string& text) {
  if (text.size() < 9) return 0600;
  mode_t mode = 0;
  for (std::size_t i = 0; i < 9; ++i)
    if (text[text.size() - 9 + i] != '-') mode |= 0400u >> i;
  const auto says = [&](char letter) { return text.substr(0, text.size() - 9).find(letter) != std::string::npos; };
  // No setuid or setgid programs. On a directory the setgid bit only passes its group on.
  return mode | (says('d') && says('g') ? S_ISGID : 0) | (says('t') ? S_ISVTX : 0);
}

// Errors are whole sentences; nothing when all went well.
class Copy {
 public:
  explicit Copy(const RemoteFiles& from) : from_(from) {}

  std::string folder(const Fd& into, const std::string& path, std::size_t depth = 0) {
    if (depth > deepest) return path + " lies too deep";
    const auto files = from_.list(path);
    if (!files) return files.error();
    for (const RemoteFile& file : *files) {
      if (!host::is_plain_name(file.name)) return path + " holds a file whose name is no name";
      if (std::string error = entry(into, path + '/' + file.name, file, depth); !error.empty()) return error;
    }
    return "";
  }

 private:
  std::string entry(const Fd& into, const std::string& path, const RemoteFile& file, std::size_t depth) {
    const char kind = file.mode.empty() ? '-' : file.mode.front();
    const char* const name = file.name.c_str();
    if (kind == 'L') {
      if (::symlinkat(file.link.c_str(), into.get(), name) != 0 && errno != EEXIST) return errno_text(path, errno);
      return owned(into, path, file, AT_SYMLINK_NOFOLLOW);
    }
    if (kind == 'd') {
      if (::mkdirat(into.get(), name, 0700) != 0 && errno != EEXIST) return errno_text(path, errno);
      const Fd inner(::openat(into.get(), name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
      if (!inner) return errno_text(path, errno);
      if (std::string error = folder(inner, path, depth + 1); !error.empty()) return error;
      return finished(into, inner, path, file);
    }
    if (kind == 'p' || kind == 'S' || kind == 'D') return "";  // nothing in them could be taken along
    const Fd copy(::openat(into.get(), name, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
    if (!copy) return errno_text(path, errno);
    std::string failed;
    const auto read = from_.read(path, [&](std::string_view bytes) {
      if (!host::write_all(copy.get(), bytes)) failed = errno_text("write " + path, errno);
      return failed.empty();
    });
    if (!read) return read.error();
    return failed.empty() ? finished(into, copy, path, file) : failed;
  }

  static std::string finished(const Fd& into, const Fd& copy, const std::string& path, const RemoteFile& file) {
    if (std::string error = owned(into, path, file, AT_SYMLINK_NOFOLLOW); !error.empty()) return error;
    return ::fchmod(copy.get(), mode_of(file.mode)) == 0 ? "" : errno_text(path, errno);
  }
  static std::string owned(const Fd& into, const std::string& path, const RemoteFile& file, int flags) {
    if (::geteuid() != 0 || ::fchownat(into.get(), file.name.c_str(), file.uid, file.gid, flags) == 0) return "";
    return errno_text(path, errno);
  }

  const RemoteFiles& from_;
};

std::string wait_for_end(const RemoteFiles& from) {
  while (true) {
    const auto state = from.state();
    if (!state) return state.error();
    if (state == RemoteFiles::State::ended) return "";
    if (state == RemoteFiles::State::lost) return "its node is down";
    std::this_thread::sleep_for(look_period);
  }
}

std::string copy_data(const std::vector<std::string>& folders, const host::Folder& root, const RemoteFiles& from) {
  if (std::string error = wait_for_end(from); !error.empty()) return error;
  Copy copy(from);
  for (const std::string& path : folders) {
    const host::Folder into = root.exact_folder(path);
    if (!into) return errno_text(path, errno);
    if (std::string error = copy.folder(into.fd(), path); !error.empty()) return error;
    // The agent notes on its disk that the data is there.
    if (::syncfs(into.get()) != 0) return errno_text("sync " + path, errno);
  }
  return "";
}

// Half of a database is worse than none.
void clear(const std::vector<std::string>& folders, const host::Folder& root) {
  for (const std::string& path : folders) {
    const host::Folder folder = root.exact_folder(path);
    for (const std::string& name : folder.names()) folder.remove(name);
  }
}

}  // namespace

int migrate_main(int argc, char** argv) {
  constexpr int first_task = 6;
  if (argc < first_task) return 2;
  const host::Folder root = host::Folder::of_allocation(argv[3], argv[5]);
  std::vector<std::string> folders{"alloc/data"};
  for (int i = first_task; i < argc; ++i) folders.push_back(std::string(argv[i]) + "/local");
  const std::string error = copy_data(folders, root, RemoteFiles(argv[2], argv[4]));
  if (error.empty()) return 0;
  clear(folders, root);
  std::fprintf(stderr, "%s\n", error.c_str());
  return 1;
}

}  // namespace io_real::migrate
