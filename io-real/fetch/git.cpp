#include "io-real/fetch/git.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string_view>
#include <vector>

#include "core/describe/json.hpp"
#include "io-real/fetch/program.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

namespace fs = std::filesystem;

// Reduces git's output to a one-line error by dropping the progress messages.
std::string error_line(std::string_view output) {
  std::string text;
  while (!output.empty()) {
    const auto line = output.substr(0, output.find('\n'));
    output.remove_prefix(std::min(output.size(), line.size() + 1));
    const bool is_error = !line.empty() && !line.starts_with("Cloning into") && !line.starts_with("Submodule ");
    if (is_error) text.append(text.empty() ? "" : "; ").append(line);
  }
  return text;
}

std::string explain(const Ran& ran) {
  if (ran.exit_code < 0 && !ran.output.empty())
    return "git must be available and on the PATH: " + error_line(ran.output);
  return "git exited with " + std::to_string(ran.exit_code) + ": " + error_line(ran.output);
}

}  // namespace

bool write_secret(const std::string& path, std::string_view text) {
  const host::Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  return file && host::write_all(file.get(), text);
}

// Pass keys and known_hosts explicitly, because ssh ignores $HOME and takes its home directory from the passwd
// database.
std::string prepare_ssh(const Clone& what) {
  const char* const given = std::getenv("GIT_SSH_COMMAND");
  std::string command = given != nullptr && *given != '\0' ? given : "ssh";
  const std::string folder = what.home + "/.ssh/";
  command += " -o BatchMode=yes";
  if (::access((folder + "known_hosts").c_str(), R_OK) == 0)
    command += " -o UserKnownHostsFile=" + folder + "known_hosts";
  if (!what.source.ssh_key.empty()) {
    // URL decoding may have turned the plus signs of the base64 text into spaces.
    std::string text = what.source.ssh_key;
    std::ranges::replace(text, ' ', '+');
    const auto key = core::describe::from_base64(text);
    if (!key) return "the sshkey option is not valid base64";
    const std::string path = what.home + "/artifact-key";
    if (!write_secret(path, key->ends_with('\n') ? *key : *key + '\n')) return host::errno_text("sshkey", errno);
    command += " -i " + path;
  }
  for (const char* const name : {"id_ed25519", "id_ecdsa", "id_rsa"})
    if (::access((folder + name).c_str(), R_OK) == 0) command += " -i " + folder + name;
  ::setenv("GIT_SSH_COMMAND", command.c_str(), 1);
  return "";
}

namespace {

std::string prepare(const Clone& what) {
  std::string config = host::read_small_file(what.home + "/.gitconfig").value_or("");
  // Mark all directories as safe, because git otherwise rejects a local source repository that another user owns.
  config += "\n[safe]\n\tdirectory = *\n[advice]\n\tdetachedHead = false\n";
  const core::artifact::Url& url = what.source.url;
  if (!url.user_info.empty() && url.scheme != "ssh") {
    const std::string store = what.home + "/credentials";
    if (!write_secret(store, url.scheme + "://" + url.user_info + '@' + url.host + '\n'))
      return host::errno_text("credentials", errno);
    config += "[credential]\n\thelper = store --file=" + store + '\n';
  }
  if (!write_secret(what.home + "/.gitconfig", config)) return host::errno_text("write git configuration", errno);
  ::setenv("GIT_TERMINAL_PROMPT", "0", 1);
  // Exclude "ext", which would let a repository's submodules run arbitrary commands.
  ::setenv("GIT_ALLOW_PROTOCOL", url.scheme == "file" ? "http:https:ssh:git:file" : "http:https:ssh:git", 1);
  if (what.insecure) ::setenv("GIT_SSL_NO_VERIFY", "1", 1);
  return prepare_ssh(what);
}

std::optional<std::string> find_commit(const std::string& folder, const std::string& ref) {
  for (const std::string& name : {ref, "refs/remotes/origin/" + ref, "refs/tags/" + ref}) {
    const Ran ran =
        run_program({"git", "rev-parse", "--verify", "--quiet", "--end-of-options", name + "^{commit}"}, folder);
    if (ran.exit_code == 0) return ran.output.substr(0, ran.output.find('\n'));
  }
  return std::nullopt;
}

bool looks_like_commit(std::string_view ref) {
  const auto hex = [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F'); };
  return ref.size() >= 7 && ref.size() <= 40 && std::ranges::all_of(ref, hex);
}

}  // namespace

std::string clone(const Clone& what) {
  if (auto error = prepare(what); !error.empty()) return error;
  const auto& source = what.source;
  std::vector<std::string> command{"git", "clone", "--quiet"};
  if (source.depth > 0) command.insert(command.end(), {"--depth", std::to_string(source.depth)});
  if (source.depth > 0 && !source.ref.empty()) command.insert(command.end(), {"--branch", source.ref});
  command.insert(command.end(), {"--", what.url, what.folder});
  if (const Ran ran = run_program(command, what.home); ran.exit_code != 0) {
    const bool hint = source.depth > 0 && looks_like_commit(source.ref);
    return explain(ran) + (hint ? " (note that setting 'depth' requires 'ref' to be a branch or tag name)" : "");
  }
  if (source.depth == 0 && !source.ref.empty()) {
    const auto commit = find_commit(what.folder, source.ref);
    if (!commit) return "invalid ref: \"" + source.ref + '"';
    if (const Ran ran = run_program({"git", "checkout", "--quiet", *commit}, what.folder); ran.exit_code != 0)
      return explain(ran);
  }
  if (!fs::exists(what.folder + "/.gitmodules")) return "";
  std::vector<std::string> submodules{"git", "submodule", "--quiet", "update", "--init", "--recursive"};
  if (source.depth > 0) submodules.insert(submodules.end(), {"--depth", std::to_string(source.depth)});
  const Ran ran = run_program(submodules, what.folder);
  return ran.exit_code == 0 ? "" : explain(ran);
}

}  // namespace io_real::fetch
