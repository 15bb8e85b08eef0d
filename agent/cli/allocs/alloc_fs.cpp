// Implements `nomad alloc fs`, which lists and prints the files of an allocation.
#include <algorithm>

#include <fmt/format.h>
#include <boost/json/stream_parser.hpp>

#include "agent/cli/allocs/tail.hpp"
#include "agent/cli/commands.hpp"
#include "agent/cli/lookup.hpp"
#include "agent/cli/output/columns.hpp"
#include "agent/cli/output/times.hpp"
#include "core/base/base64.hpp"

namespace agent::cli {
namespace {

struct FsFlags {
  bool job = false, machine = false, stat = false, tail = false, follow = false, verbose = false;
  std::int64_t lines = -1, bytes = -1;
  std::string group;
};

std::string size_of(const Json& file, const FsFlags& flags) {
  const std::int64_t bytes = number(file, "Size");
  return flags.machine ? std::to_string(bytes) : binary_bytes(static_cast<double>(bytes));
}

std::string time_of(const Json& file) {
  const auto at = parse_time(text(file, "ModTime"));
  return at ? format_time(*at) : "";
}

std::string format_folder(const Json& files, const FsFlags& flags) {
  std::vector<Row> rows{{"Mode", "Size", "Modified Time", "Name"}};
  for (const Json& file : items(files))
    rows.push_back({text(file, "FileMode"), size_of(file, flags), time_of(file),
                    text(file, "Name") + (truth(file, "IsDir") ? "/" : "")});
  return format_table(rows);
}

std::string format_file(const Json& file, const FsFlags& flags) {
  return format_table({{"Mode", "Size", "Modified Time", "Content Type", "Name"},
                       {text(file, "FileMode"), size_of(file, flags), time_of(file), text(file, "ContentType"),
                        text(file, "Name") + (truth(file, "IsDir") ? "/" : "")}});
}

// Prints the file as it grows. The stream is read as JSON frames, the only format that HashiCorp's agents send.
int follow_file(Call& call, const std::string& alloc, const std::string& path, std::int64_t offset) {
  boost::json::stream_parser frames;
  boost::system::error_code error;
  const auto print = [&](std::string_view bytes) {
    while (!bytes.empty() && !error) {
      bytes.remove_prefix(frames.write_some(bytes.data(), bytes.size(), error));
      if (error || !frames.done()) continue;
      call.io().out(core::base::from_base64(text(frames.release(), "Data")).value_or(""));
      frames.reset();
    }
    return !error;
  };
  const auto followed = call.api().stream(
      "/v1/client/fs/stream/" + url_escaped(alloc),
      {{"path", path}, {"offset", std::to_string(offset)}, {"origin", "start"}, {"until_end", "true"}}, print);
  if (error) return call.fail("Error reading file: invalid frame: " + error.message());
  return followed ? 0 : call.fail("Error reading file: " + followed.error().text);
}

int show_file(Call& call, const std::string& alloc, const std::string& path, std::int64_t size, const FsFlags& flags) {
  const bool by_lines = flags.bytes < 0 && (flags.tail || flags.lines >= 0);
  const std::int64_t lines = flags.lines >= 0 ? flags.lines : default_tail_lines;
  const std::int64_t wanted = by_lines ? lines * bytes_a_line : flags.bytes >= 0 ? flags.bytes : size;
  std::int64_t at = std::max<std::int64_t>(size - wanted, 0);
  std::string end;
  // Read in chunks, because a file may exceed the response size limit. Data appended in the meantime is also printed.
  while (true) {
    const auto part = call.api().bytes("/v1/client/fs/readat/" + url_escaped(alloc),
                                       {{"path", path}, {"offset", std::to_string(at)}, {"limit", "1048576"}});
    if (!part) return call.fail("Error reading file: " + part.error().text);
    if (part->empty()) break;
    at += static_cast<std::int64_t>(part->size());
    by_lines ? void(end += *part) : call.io().out(*part);
  }
  if (by_lines && lines > 0) call.io().out(last_lines(end, lines));
  return flags.follow ? follow_file(call, alloc, path, at) : 0;
}

}  // namespace

int alloc_fs(Call& call) {
  FsFlags flags;
  call.flags.add("job", flags.job, "Treat the argument as a job ID and use one of its allocations.");
  call.flags.add("group", flags.group, "With -job, use an allocation of this group.", "group");
  call.flags.add("H", flags.machine, "Show sizes in bytes.");
  call.flags.add("stat", flags.stat, "Show file information instead of the contents.");
  call.flags.add("f", flags.follow, "Follow the file as it grows.");
  call.flags.add("tail", flags.tail, "Show the end of the file only.");
  call.flags.add("verbose", flags.verbose, "Has no effect.");
  call.flags.add("n", flags.lines, "Maximum number of lines from the end. Default 10 with -tail.");
  call.flags.add("c", flags.bytes, "Number of bytes to show from the end.");
  if (!call.parse()) return call.exit();
  if (call.args.empty()) return call.usage(flags.job ? "A job ID is required" : "An allocation ID is required");
  if (call.args.size() > 2) return call.usage("This command takes one or two arguments: <allocation> [<path>]");
  if (flags.lines > max_tail_lines) return call.fail(fmt::format("-n must be at most {}", max_tail_lines));
  const std::string path = call.args.size() == 2 ? call.args[1] : "/";
  const auto alloc = flags.job ? alloc_of_job(call, call.args[0], flags.group) : find_alloc(call, call.args[0]);
  if (!alloc) return alloc.error();
  const auto file = call.api().get("/v1/client/fs/stat/" + url_escaped(*alloc), {{"path", path}});
  if (!file) return call.fail(file.error().text);
  if (flags.stat) {
    call.output(format_file(*file, flags));
    return 0;
  }
  if (!truth(*file, "IsDir")) return show_file(call, *alloc, path, number(*file, "Size"), flags);
  const auto files = call.api().get("/v1/client/fs/ls/" + url_escaped(*alloc), {{"path", path}});
  if (!files) return call.fail("Error listing directory: " + files.error().text);
  call.output(format_folder(*files, flags));
  return 0;
}

}  // namespace agent::cli
