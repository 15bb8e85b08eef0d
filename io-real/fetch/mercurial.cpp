#include "io-real/fetch/mercurial.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <vector>

#include "io-real/fetch/program.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

// The password goes into the user's configuration, because command lines are public and `.hg/hgrc` stays in the task
// directory.
std::string write_hgrc(const Clone& what) {
  const char* const ssh = std::getenv("GIT_SSH_COMMAND");
  std::string config = "[ui]\nssh = " + std::string(ssh != nullptr ? ssh : "ssh") + '\n';
  const core::artifact::Url& url = what.source.url;
  if (!url.user_info.empty() && url.scheme != "ssh") {
    const std::size_t colon = std::min(url.user_info.find(':'), url.user_info.size());
    const std::string user = core::artifact::unescaped(url.user_info.substr(0, colon));
    const std::string password =
        core::artifact::unescaped(url.user_info.substr(std::min(colon + 1, url.user_info.size())));
    if (std::ranges::any_of(user + password + url.host, [](unsigned char c) { return c < ' '; }))
      return "the URL's user, password or host contains a control character";
    config += "[auth]\nsource.prefix = " + url.scheme + "://" + url.host + "\nsource.username = " + user +
              "\nsource.password = " + password + '\n';
  }
  return write_secret(what.home + "/.hgrc", config) ? "" : host::errno_text("write Mercurial configuration", errno);
}

}  // namespace

std::string clone_mercurial(const Clone& what) {
  if (auto error = prepare_ssh(what); !error.empty()) return error;
  if (auto error = write_hgrc(what); !error.empty()) return error;
  ::setenv("HGPLAIN", "1", 1);
  std::vector<std::string> command{"hg", "clone", "--quiet", "--noninteractive"};
  if (what.insecure) command.emplace_back("--insecure");
  if (!what.source.ref.empty()) command.push_back("--updaterev=" + what.source.ref);
  command.insert(command.end(), {"--", what.url, what.folder});
  Ran ran = run_program(command, what.home);
  if (ran.exit_code == 0) return "";
  ran.output.erase(ran.output.find_last_not_of('\n') + 1);
  std::ranges::replace(ran.output, '\n', ' ');
  if (ran.exit_code < 0) return "hg must be available and on the PATH: " + ran.output;
  return "hg exited with " + std::to_string(ran.exit_code) + ": " + ran.output;
}

}  // namespace io_real::fetch
