#include "io-real/fetch/workplace.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <iterator>
#include <vector>

#include "io-real/fetch/bucket.hpp"
#include "io-real/fetch/bucket_credentials.hpp"
#include "io-real/fetch/confine.hpp"
#include "io-real/fetch/worker.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

namespace fs = std::filesystem;
using core::artifact::Source;
using host::errno_text;
using host::Fd;

constexpr std::size_t max_home_file = 1024 * 1024;

Fd open_folder(const fs::path& path) { return Fd(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)); }

// Removes the staging directories that no running fetch has locked.
void remove_leftovers(const fs::path& all) {
  std::error_code ignored;
  std::vector<fs::path> left;
  for (const auto& path : host::paths_in(all)) {
    const Fd folder = open_folder(path);
    if (!folder || ::flock(folder.get(), LOCK_EX | LOCK_NB) == 0) left.push_back(path);
  }
  for (const auto& path : left) fs::remove_all(path, ignored);
}

bool give_away(const fs::path& path) { return ::geteuid() != 0 || ::lchown(path.c_str(), nobody, nobody) == 0; }

bool make_folder(const fs::path& path) {
  return (::mkdir(path.c_str(), 0700) == 0 || errno == EEXIST) && give_away(path);
}

std::vector<HomeFile> files_for(const Order& order, const Source& source) {
  std::vector<HomeFile> files = credential_files(order, source);
  if (const auto list = checksum_object(source); list && list->kind != source.kind)
    std::ranges::move(credential_files(order, *list), std::back_inserter(files));
  const auto add = [&](const std::string& name) { files.push_back({order.home + '/' + name, name}); };
  const auto netrc = order.env.find("NETRC");
  if (order.home.empty()) return files;
  if (source.url.scheme != "ssh") add(".netrc");
  if (source.url.scheme != "ssh" && netrc != order.env.end()) files.back().from = netrc->second;
  if (source.kind == Source::Kind::git)
    for (const char* const name : {".gitconfig", ".config/git/config"}) add(name);
  if (source.url.scheme == "ssh")
    for (const char* const name : {".ssh/known_hosts", ".ssh/id_ed25519", ".ssh/id_ecdsa", ".ssh/id_rsa"}) add(name);
  return files;
}

std::string copy_home(const Order& order, const Source& source, const fs::path& home) {
  if (!make_folder(home)) return errno_text(home.string(), errno);
  for (const auto& file : files_for(order, source)) {
    const auto bytes = host::read_small_file(file.from, max_home_file);
    if (!bytes) continue;
    fs::path folder = home;
    for (const auto& part : fs::path(file.to).parent_path()) {
      folder /= part;
      if (!make_folder(folder)) return errno_text(folder.string(), errno);
    }
    const fs::path path = home / file.to;
    const Fd copy(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (!copy || !host::write_all(copy.get(), *bytes) || !give_away(path)) return errno_text(path.string(), errno);
  }
  return "";
}

}  // namespace

std::expected<Workplace, std::string> Workplace::make(const Order& order, const Source& source) {
  const fs::path all = fs::path(order.alloc_dir) / ".fetch";
  // Mode 0711 lets the unprivileged worker traverse this directory without listing it. The worker needs that access
  // when it has no private mount namespace.
  if (::mkdir(all.c_str(), 0711) != 0 && errno != EEXIST) return std::unexpected(errno_text(all.string(), errno));
  if (::chmod(all.c_str(), 0711) != 0) return std::unexpected(errno_text(all.string(), errno));  // Override the umask.
  // Lock the parent directory, so that another fetch cannot remove the new staging directory before it is locked.
  const Fd turn = open_folder(all);
  if (!turn || ::flock(turn.get(), LOCK_EX) != 0) return std::unexpected(errno_text(all.string(), errno));
  remove_leftovers(all);
  std::string name = (all / "XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr) return std::unexpected(errno_text(all.string(), errno));
  Workplace workplace(name, open_folder(name));
  if (!workplace.lock_ || ::flock(workplace.lock_.get(), LOCK_EX | LOCK_NB) != 0 || ::chmod(name.c_str(), 0711) != 0)
    return std::unexpected(errno_text(name, errno));
  if (!make_folder(workplace.path())) return std::unexpected(errno_text(workplace.path(), errno));
  if (auto error = copy_home(order, source, fs::path(workplace.path()) / home_name); !error.empty())
    return std::unexpected(error);
  return workplace;
}

Workplace::~Workplace() {
  std::error_code ignored;
  if (lock_) fs::remove_all(root_, ignored);
}

}  // namespace io_real::fetch
