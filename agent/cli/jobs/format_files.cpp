// `nomad fmt` formats job and configuration files.
#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "agent/cli/files.hpp"
#include "core/hcl/format.hpp"
#include "core/hcl/hcl.hpp"

namespace agent::cli {
namespace {

namespace fs = std::filesystem;

class Formatter {
 public:
  bool check = false, lists = true, writes = true, recursive = false, prints = false;

  explicit Formatter(Call& call) : call_(call) {}

  void take_path(const std::string& path) {
    std::error_code error;
    const fs::file_status status = fs::status(path, error);
    if (!fs::exists(status)) return fail(fmt::format("No file or directory at {}", path));
    if (fs::is_directory(status)) return take_folder(path);
    if (!is_known(path)) return fail("Only .nomad and .hcl files can be processed using nomad fmt");
    take_file(path);
  }
  void take_text(const std::string& name, const std::string& text) {
    if (text.size() > core::hcl::max_source_bytes) return fail(fmt::format("{} is too large", name));
    const core::hcl::ParseResult parsed = core::hcl::parse(name, text);
    if (!parsed.ok()) {
      call_.io().err(call_.paint().finish(core::hcl::render(parsed.diagnostics)));
      wrong_ = true;
      return;
    }
    const std::string after = core::hcl::formatted(*parsed.file.source);
    if (after != text) {
      if (lists) call_.output(name);
      differs_ = true;
      if (writes) {
        if (const auto done = write_over(name, text, after); !done)
          return fail(fmt::format("Failed to write file {}: {}", name, done.error()));
      }
    }
    if (prints) call_.io().out(after);
  }
  int finish() {
    std::string list;
    for (const std::string& error : errors_) list += "\n\t* " + error;
    if (!errors_.empty())
      call_.usage(fmt::format("{} error{} occurred:{}\n\n", errors_.size(), errors_.size() == 1 ? "" : "s", list));
    return wrong_ || !errors_.empty() || (check && differs_) ? 1 : 0;
  }

 private:
  static bool is_known(const fs::path& path) { return path.extension() == ".nomad" || path.extension() == ".hcl"; }
  void fail(std::string why) { errors_.push_back(std::move(why)); }

  void take_file(const std::string& path) {
    auto text = read_file(call_.io(), path, max_input_bytes);
    if (!text) return fail(fmt::format("Failed to read file {}: {}", path, text.error()));
    take_text(path, *text);
  }
  void take_folder(const fs::path& folder) {
    std::error_code error;
    std::vector<fs::path> inside;
    for (fs::directory_iterator at(folder, error); !error && at != fs::directory_iterator(); at.increment(error))
      inside.push_back(at->path());
    if (error) return fail(fmt::format("Failed to list directory {}: {}", folder.string(), error.message()));
    std::ranges::sort(inside);
    for (const fs::path& path : inside) {
      // Skip symlinks to directories, which could form a cycle.
      if (fs::is_directory(fs::symlink_status(path, error))) {
        if (recursive) take_folder(path);
      } else if (is_known(path) && fs::is_regular_file(path, error)) {
        take_file(path.lexically_normal().string());
      }
    }
  }

  Call& call_;
  bool differs_ = false, wrong_ = false;
  std::vector<std::string> errors_;
};

}  // namespace

int format_files(Call& call) {
  Formatter formatter(call);
  call.flags.add("check", formatter.check, "Do not write files; exit with 1 if any file needs formatting.")
      .add("list", formatter.lists, "List the files that need formatting. Default true.")
      .add("recursive", formatter.recursive, "Also process subdirectories.")
      .add("write", formatter.writes, "Overwrite the files with the formatted text. Default true.");
  if (!call.parse()) return call.exit();
  if (!call.args.empty() && call.args[0] == "-") {
    formatter.writes = formatter.lists = false;
    formatter.prints = true;
    formatter.take_text("<stdin>", call.io().read_all());
    return formatter.finish();
  }
  formatter.writes = formatter.writes && !formatter.check;
  formatter.prints = !formatter.lists && !formatter.writes;
  if (call.args.empty()) call.args = {"."};
  for (const std::string& path : call.args) formatter.take_path(path);
  return formatter.finish();
}

}  // namespace agent::cli
