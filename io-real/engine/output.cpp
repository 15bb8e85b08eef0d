#include "io-real/engine/output.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <utility>

namespace io_real::engine {
namespace {

// Docker's frame header: the stream ID, three zero bytes and a big-endian length.
constexpr std::size_t frame_head_bytes = 8;
constexpr char stderr_stream = 2;
constexpr char error_stream = 3;  // engine errors, which have no timestamp
// Docker splits longer lines into parts of this size, each with its own timestamp and no newline.
constexpr std::size_t part_bytes = 16 * 1024;

std::size_t frame_length(std::string_view head) {
  std::size_t length = 0;
  for (std::size_t i = 4; i < frame_head_bytes; ++i) length = length << 8 | static_cast<unsigned char>(head[i]);
  return length;
}

}  // namespace

Output::Output(std::string folder, std::string name, host::RotatedLog::Limits limits)
    : folder_(std::move(folder)), name_(std::move(name)), log_(folder_, name_, limits) {}

void Output::begin_new() {
  progress_ = {};
  known_until_.clear();
  skipped_ = 0;
}

void Output::go_on(const Progress& progress) {
  progress_ = progress;
  known_until_ = progress.at;
  grown_ = grown_since(progress);
  skipped_ = progress.bytes_at + grown_;
  progress_.bytes_at = 0;  // recounted, because all messages with that timestamp are resent
}

std::uint64_t Output::grown_since(const Progress& progress) const {
  std::uint64_t all = 0;
  const auto end = log_.end().file;
  for (auto file = progress.file; file <= end; ++file) {
    struct stat status{};
    if (::stat((folder_ + '/' + name_ + '.' + std::to_string(file)).c_str(), &status) != 0) continue;
    all += static_cast<std::uint64_t>(status.st_size);
  }
  return all - std::min(all, progress.file_bytes);
}

void Output::take(std::string_view message) {
  const auto space = message.find(' ');
  if (space == std::string_view::npos) return;
  const auto at = message.substr(0, space);
  auto text = message.substr(space + 1);
  if (at < known_until_) return;
  // The engine keeps only recent output, so the messages with the saved timestamp may be gone.
  if (!known_until_.empty() && at > known_until_) skipped_ = grown_;
  known_until_.clear();  // from now on, an earlier timestamp means that the clock was set back
  if (at != progress_.at) progress_.bytes_at = 0;
  progress_.at = at;
  progress_.bytes_at += text.size();
  const auto known = std::min<std::uint64_t>(skipped_, text.size());
  skipped_ -= known;
  text.remove_prefix(known);
  unwritten_ += text;
}

void Output::flush() {
  log_.write(unwritten_);
  unwritten_.clear();
}

Progress Output::progress() const {
  Progress now = progress_;
  const auto end = log_.end();
  now.file = end.file;
  now.file_bytes = end.bytes;
  return now;
}

Splitter::Splitter(bool tty, std::array<Output, 2>& outputs)
    : tty_(tty),
      on_message_([&outputs](std::size_t stream, std::string_view message) { outputs[stream].take(message); }),
      outputs_(outputs) {}

void Splitter::take(std::string_view bytes) {
  unread_ += bytes;
  std::string_view rest = unread_;
  while (tty_ ? take_line(rest) : take_frame(rest)) continue;
  unread_.erase(0, unread_.size() - rest.size());
  for (Output& output : outputs_) output.flush();
}

void Splitter::end() {
  if (tty_) on_message_(0, unread_);
  for (Output& output : outputs_) output.flush();
  unread_.clear();
}

bool Splitter::take_frame(std::string_view& rest) {
  if (rest.size() < frame_head_bytes) return false;
  const auto length = frame_length(rest);
  if (rest.size() < frame_head_bytes + length) return false;
  if (rest[0] != error_stream) on_message_(rest[0] == stderr_stream ? 1 : 0, rest.substr(frame_head_bytes, length));
  rest.remove_prefix(frame_head_bytes + length);
  return true;
}

bool Splitter::take_line(std::string_view& rest) {
  const auto space = rest.find(' ');
  if (space == std::string_view::npos) return false;
  const auto part_end = space + 1 + part_bytes;
  const auto line_end = rest.substr(0, part_end + 1).find('\n', space);
  if (line_end == std::string_view::npos && rest.size() <= part_end) return false;
  const auto length = line_end == std::string_view::npos ? part_end : line_end + 1;
  on_message_(0, rest.substr(0, length));
  rest.remove_prefix(length);
  return true;
}

}  // namespace io_real::engine
