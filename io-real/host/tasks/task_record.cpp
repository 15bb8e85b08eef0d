#include "io-real/host/tasks/task_record.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <system_error>
#include <vector>

#include "core/base/text.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/tasks/supervisors.hpp"

namespace io_real::host {
namespace {

constexpr std::string_view heading = "nomad task 1";
constexpr std::string_view last_line = "whole";
constexpr std::size_t max_record_bytes = 1024 * 1024;

template <class Number>
bool parse_number(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size();
}

bool parse_process(std::string_view text, ProcessName& process) {
  const auto parts = core::base::split(text, " ", core::base::EmptyParts::keep);
  return parts.size() == 2 && parse_number(parts[0], process.pid) && parse_number(parts[1], process.start_ticks);
}

// Parses a list such as "3 5 7", which may be empty.
bool parse_numbers(std::string_view text, std::vector<std::uint64_t>& numbers) {
  if (text.empty()) return true;
  for (const auto part : core::base::split(text, " ", core::base::EmptyParts::keep))
    if (!parse_number(part, numbers.emplace_back())) return false;
  return true;
}

bool parse_user(std::string_view text, TaskUser& user) {
  std::vector<std::uint64_t> numbers;
  if (!parse_numbers(text, numbers) || numbers.size() < 2) return false;
  user = {numbers[0], numbers[1], {numbers.begin() + 2, numbers.end()}};
  return true;
}

bool parse_end(std::string_view text, std::optional<TaskEnd>& end) {
  const auto parts = core::base::split(text, " ", core::base::EmptyParts::keep);
  TaskEnd found;
  int oom_killed = 0;
  if (parts.size() != 4 || !parse_number(parts[0], found.exit_code) || !parse_number(parts[1], found.signal) ||
      !parse_number(parts[2], oom_killed) || !parse_number(parts[3], found.unix_ns))
    return false;
  found.oom_killed = oom_killed != 0;
  end = found;
  return true;
}

// Reverses the escaping of add_text(). Returns nullopt if an escape is incomplete.
std::optional<std::string> unescaped(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\\') {
      out += text[i];
      continue;
    }
    ++i;
    if (i == text.size() || (text[i] != 'n' && text[i] != '\\')) return std::nullopt;
    out += text[i] == 'n' ? '\n' : '\\';
  }
  return out;
}

// Appends a string field to the record. A value that contains a newline is escaped, and the field's name gets a
// trailing backslash. Other values are written verbatim so that earlier releases can read them.
void add_text(std::string& record, std::string_view name, std::string_view text) {
  const bool escapes = text.contains('\n');
  record.append("\n").append(name).append(escapes ? "\\ " : " ");
  for (const char c : text) {
    if (escapes && (c == '\n' || c == '\\')) record += '\\';
    record += c == '\n' ? 'n' : c;
  }
}

bool parse_line(std::string_view line, TaskRecord& record) {
  const auto space = line.find(' ');
  if (space == std::string_view::npos) return false;
  auto name = line.substr(0, space);
  std::optional<std::string> text(line.substr(space + 1));
  if (name.ends_with('\\')) {
    name.remove_suffix(1);
    text = unescaped(*text);
  }
  if (!text) return false;
  const std::string& value = *text;
  if (name == "user") return parse_user(value, record.user.emplace());
  if (name == "capabilities") return parse_numbers(value, record.capabilities.emplace());
  if (name == "end") return parse_end(value, record.end);
  if (name == "after" && value == "SIGTERM" && record.end) return record.end->after_sigterm = true;
  // Release 0.2.0 did not escape newlines in `work_dir`. The fields below are always written before the directory, so a
  // line that appears after it is a continuation of the directory's value.
  if (!record.directory.empty()) return record.directory += '\n' + std::string(line), true;
  if (name == "boot") return record.boot_id = value, !value.empty();
  if (name == "supervisor") return parse_process(value, record.supervisor);
  if (name == "task") return parse_process(value, record.task);
  if (name == "cgroup") return record.cgroup = value, true;
  if (name == "limits") return record.limit_groups.emplace_back(value), true;
  if (name == "directory") return record.directory = value, true;
  return false;
}

// Only these errors prove that the file does not exist.
bool is_not_found(int error) { return error == ENOENT || error == ENOTDIR; }

/// Returns the first error that `look` reports for an entry of `folder`, or the error from listing it.
template <class Look>
std::string first_error_in(const std::filesystem::path& folder, Look look) {
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end; at.increment(error))
    if (std::string wrong = look(at->path()); !wrong.empty()) return wrong;
  if (!error || is_not_found(error.value())) return "";
  return errno_text("list " + folder.string(), error.value());
}

/// Returns the supervisor's record path if it is a different file from `path`. That means the data directory was copied
/// from another client on this host, whose tasks we must not recover or kill.
std::string original_of(const std::filesystem::path& path, const TaskRecord& record) {
  if (record.end || record.boot_id != boot_id()) return "";
  const Fd supervisor = open_process(static_cast<pid_t>(record.supervisor.pid), record.supervisor.start_ticks);
  const std::filesystem::path kept = supervisor ? record_kept_by(record.supervisor.pid) : "";
  std::error_code error;
  // A moved directory (the old path is gone) or a second path to the same file is not a copy.
  const bool same = kept.empty() || kept == path || !std::filesystem::exists(kept, error) ||
                    std::filesystem::equivalent(kept, path, error) || error;
  return same ? "" : kept.string();
}

std::string describe(const ProcessName& process) {
  return std::to_string(process.pid) + ' ' + std::to_string(process.start_ticks);
}

std::string describe(const std::vector<std::uint64_t>& numbers) {
  std::string text;
  for (const auto number : numbers) text += (text.empty() ? "" : " ") + std::to_string(number);
  return text;
}

}  // namespace

std::vector<std::string> TaskRecord::groups() const {
  auto folders = limit_groups;
  if (!cgroup.empty()) folders.push_back(cgroup);
  return folders;
}

std::filesystem::path record_path(const std::filesystem::path& state_dir, const core::world::TaskKey& key) {
  return state_dir / "tasks" / key.alloc_id / key.task / "record";
}

std::string format_record(const TaskRecord& record) {
  std::string text(heading);
  add_text(text, "boot", record.boot_id);
  text += "\nsupervisor " + describe(record.supervisor);
  text += "\ntask " + describe(record.task);
  add_text(text, "cgroup", record.cgroup);
  for (const auto& folder : record.limit_groups) add_text(text, "limits", folder);
  if (!record.directory.empty()) add_text(text, "directory", record.directory);
  if (const auto& user = record.user) {
    std::vector<std::uint64_t> numbers{user->uid, user->gid};
    numbers.insert(numbers.end(), user->groups.begin(), user->groups.end());
    text += "\nuser " + describe(numbers);
  }
  if (record.capabilities) text += "\ncapabilities " + describe(*record.capabilities);
  if (const auto& end = record.end)
    text += "\nend " + std::to_string(end->exit_code) + ' ' + std::to_string(end->signal) + ' ' +
            std::to_string(end->oom_killed ? 1 : 0) + ' ' + std::to_string(end->unix_ns);
  if (record.end && record.end->after_sigterm) text += "\nafter SIGTERM";
  return text + '\n' + std::string(last_line) + '\n';
}

std::optional<TaskRecord> parse_record(std::string_view text) {
  const auto lines = core::base::split(text, "\n", core::base::EmptyParts::keep);
  // The final newline leaves an empty last element.
  if (lines.size() < 3 || lines.front() != heading || !lines.back().empty() || lines[lines.size() - 2] != last_line)
    return std::nullopt;
  TaskRecord record;
  for (std::size_t i = 1; i + 2 < lines.size(); ++i)
    if (!parse_line(lines[i], record)) return std::nullopt;
  if (record.boot_id.empty() || record.task.pid <= 0 || record.supervisor.pid <= 0) return std::nullopt;
  return record;
}

std::expected<std::optional<TaskRecord>, int> read_record(const std::filesystem::path& path) {
  errno = 0;
  const auto text = read_small_file(path.string(), max_record_bytes);
  if (text) return parse_record(*text);
  if (is_not_found(errno)) return std::nullopt;
  return std::unexpected(errno);
}

bool store_end(const std::filesystem::path& path, const TaskRecord& record) {
  const std::string text = format_record(record);
  const std::filesystem::path task = path.parent_path();
  if (!replace_file(path, text, true)) {
    // Overwrite the record in place. A full disk has no room for a new file, but the old record's disk block has room
    // for the longer text.
    const int error = errno;
    const Fd old(::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW));
    if (!old) return errno = error, false;
    if (!write_all(old.get(), text) || ::fsync(old.get()) != 0 || !sync_folder(task)) return false;
  }
  // Sync the parent directories too, because they were not synced when they were created at the task's start.
  const std::filesystem::path alloc = task.parent_path();
  return sync_folder(alloc) && sync_folder(alloc.parent_path()) && sync_folder(alloc.parent_path().parent_path());
}

// The new text is longer than the old one, so it replaces all of it.
bool store_end_unsynced(const std::filesystem::path& path, const TaskRecord& record) {
  const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  return file && write_all(file.get(), format_record(record));
}

std::string check_records(const std::filesystem::path& state_dir) {
  const auto look = [](const std::filesystem::path& task) -> std::string {
    const auto path = task / "record";
    const auto read = read_record(path);
    if (!read) return errno_text("read " + path.string(), read.error());
    const std::string original = *read ? original_of(path, **read) : "";
    if (original.empty()) return "";
    return path.string() + " is a copy of " + original +
           ", whose task is running: this data directory was copied from another client on this host. Use an empty "
           "data_dir for this client";
  };
  return first_error_in(state_dir / "tasks",
                        [&](const std::filesystem::path& alloc) { return first_error_in(alloc, look); });
}

}  // namespace io_real::host
