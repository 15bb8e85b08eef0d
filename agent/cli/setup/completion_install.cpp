#include "agent/cli/setup/completion_install.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "agent/cli/files.hpp"
#include "agent/cli/output/columns.hpp"

namespace agent::cli {
namespace {

namespace fs = std::filesystem;

/// The completion lines of one shell configuration file.
struct ShellLines {
  fs::path file;
  bool is_own = false;  // the file contains only the completion lines
  std::vector<std::string> lines;
};

std::optional<fs::path> home_of(Streams& io) {
  const auto home = io.environment.find("HOME");
  if (home != io.environment.end() && !home->second.empty()) return home->second;
  io.err("Cannot find shell configuration files: HOME is not set\n");
  return std::nullopt;
}

std::vector<ShellLines> shells_in(const fs::path& home) {
  std::error_code ignored;
  const std::string program = fs::read_symlink("/proc/self/exe", ignored).string();
  const std::string name = fs::path(program).filename().string();
  std::vector<ShellLines> out;
  for (const char* const file : {".bashrc", ".bash_profile", ".bash_login", ".profile"}) {
    if (!fs::exists(home / file, ignored)) continue;
    out.push_back({.file = home / file, .lines = {fmt::format("complete -C {} {}", program, name)}});
    break;
  }
  if (fs::exists(home / ".zshrc", ignored))
    out.push_back({.file = home / ".zshrc",
                   .lines = {"autoload -U +X bashcompinit && bashcompinit",
                             fmt::format("complete -o nospace -C {} {}", program, name)}});
  if (fs::is_directory(home / ".config/fish", ignored))
    out.push_back({.file = home / ".config/fish/completions" / (name + ".fish"),
                   .is_own = true,
                   .lines = {fmt::format("complete -c {} -a '(env COMP_LINE=(commandline -cp) {})'", name, program)}});
  return out;
}

/// Calls `change` on the file's lines and rewrites the file if `change` returns true. Returns false on error.
template <class Change>
bool change_lines(Streams& io, const fs::path& file, const Change& change) {
  std::error_code ignored;
  const bool is_new = !fs::exists(file, ignored);
  const std::expected<std::string, std::string> before =
      is_new ? std::string() : read_file({}, file.string(), max_input_bytes);
  const auto fail = [&](const std::string& why) {
    io.err(fmt::format("{}: {}\n", file.string(), why));
    return false;
  };
  if (!before) return fail(before.error());
  std::vector<std::string> lines = lines_of(*before);
  if (lines.back().empty()) lines.pop_back();
  if (!change(lines)) return true;
  const std::string after = join(lines, "\n") + "\n";
  if (is_new) fs::create_directories(file.parent_path(), ignored);
  const auto written =
      is_new ? write_new_file({}, file.string(), after, 0644) : write_over(file.string(), *before, after);
  return written || fail(written.error());
}

int no_shell(Streams& io) {
  io.err("No bash, zsh or fish configuration found\n");
  return 1;
}

}  // namespace

int install_completion(Streams& io) {
  const auto home = home_of(io);
  if (!home) return 1;
  const std::vector<ShellLines> shells = shells_in(*home);
  if (shells.empty()) return no_shell(io);
  int code = 0;
  for (const ShellLines& shell : shells) {
    const auto add = [&](std::vector<std::string>& lines) {
      const std::size_t before = lines.size();
      for (const std::string& line : shell.lines)
        if (std::ranges::find(lines, line) == lines.end()) lines.push_back(line);
      return lines.size() > before;
    };
    if (!change_lines(io, shell.file, add)) code = 1;
  }
  return code;
}

int uninstall_completion(Streams& io) {
  const auto home = home_of(io);
  if (!home) return 1;
  int code = 0;
  for (const ShellLines& shell : shells_in(*home)) {
    std::error_code error;
    if (shell.is_own) {
      fs::remove(shell.file, error);
      continue;
    }
    // Keep the bashcompinit line, which other programs may need.
    const auto remove = [&](std::vector<std::string>& lines) { return std::erase(lines, shell.lines.back()) > 0; };
    if (!change_lines(io, shell.file, remove)) code = 1;
  }
  return code;
}

}  // namespace agent::cli
