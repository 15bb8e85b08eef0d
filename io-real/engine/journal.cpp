#include "io-real/engine/journal.hpp"

#include <unistd.h>

#include <sstream>

#include "io-real/host/system/files.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::engine {
namespace {

constexpr std::size_t journal_bytes = 1024;
constexpr std::size_t max_error_bytes = 300;
constexpr std::string_view first_word = "output-1";

// Fields are separated by whitespace, so an empty field is written as "-".
std::string word(const std::string& text) { return text.empty() ? "-" : text; }
std::string unword(const std::string& text) { return text == "-" ? "" : text; }

}  // namespace

std::filesystem::path journal_path(const std::filesystem::path& state_dir, const core::world::TaskKey& key) {
  return host::record_path(state_dir, key).parent_path() / "output";
}

std::string format_journal(const Journal& journal) {
  std::ostringstream out;
  out << first_word << ' ' << word(journal.container) << ' ' << journal.pid << ' ' << journal.start_ticks << ' '
      << journal.done << '\n';
  for (const Progress& each : journal.outputs)
    out << word(each.at) << ' ' << each.bytes_at << ' ' << each.file << ' ' << each.file_bytes << '\n';
  std::string error = journal.error.substr(0, max_error_bytes);
  for (char& c : error) c = c == '\n' ? ' ' : c;
  out << error << '\n';
  std::string text = out.str();
  text.resize(journal_bytes, '\n');
  return text;
}

std::optional<Journal> parse_journal(const std::string& text) {
  if (text.size() != journal_bytes) return {};
  std::istringstream in(text);
  std::string kind;
  Journal journal;
  in >> kind >> journal.container >> journal.pid >> journal.start_ticks >> journal.done;
  for (Progress& each : journal.outputs) {
    in >> each.at >> each.bytes_at >> each.file >> each.file_bytes;
    each.at = unword(each.at);
  }
  if (!in || kind != first_word) return {};
  in.ignore();
  std::getline(in, journal.error);
  journal.container = unword(journal.container);
  return journal;
}

std::optional<Journal> read_journal(const std::filesystem::path& path) {
  const auto text = host::read_small_file(path.string(), 2 * journal_bytes);
  return text ? parse_journal(*text) : std::nullopt;
}

bool write_journal(const host::Fd& file, const Journal& journal) {
  const std::string text = format_journal(journal);
  return ::pwrite(file.get(), text.data(), text.size(), 0) == static_cast<ssize_t>(text.size());
}

}  // namespace io_real::engine
