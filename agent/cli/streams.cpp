#include "agent/cli/streams.hpp"

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <iostream>
#include <thread>
#include <utility>

#include <sys/ioctl.h>
#include <sys/stat.h>
#include <termios.h>
#include <unistd.h>

namespace agent::cli {
namespace {

void print(std::FILE* file, std::string_view bytes) {
  std::fwrite(bytes.data(), 1, bytes.size(), file);
  std::fflush(file);
}

std::string read_all_input() {
  std::string out;
  char buffer[65536];
  while (out.size() <= max_input_bytes) {
    const auto count = std::fread(buffer, 1, sizeof buffer, stdin);
    if (count == 0) break;
    out.append(buffer, count);
  }
  return out;
}

std::map<std::string, std::string> whole_environment() {
  std::map<std::string, std::string> out;
  for (char** entry = environ; entry && *entry; ++entry) {
    const std::string_view words = *entry;
    if (const auto equals = words.find('='); equals != std::string_view::npos) {
      out.emplace(words.substr(0, equals), words.substr(equals + 1));
    }
  }
  return out;
}

std::optional<std::string> read_some_input() {
  char buffer[16 * 1024];
  while (true) {
    const auto count = ::read(STDIN_FILENO, buffer, sizeof buffer);
    if (count > 0) return std::string(buffer, static_cast<std::size_t>(count));
    if (count == 0 || errno != EINTR) return std::nullopt;
  }
}

class RealTerminal final : public Terminal {
 public:
  ~RealTerminal() override { restore(); }
  void make_raw() override {
    if (::tcgetattr(STDIN_FILENO, &before_) != 0) return;
    termios raw = before_;
    ::cfmakeraw(&raw);
    is_raw_ = ::tcsetattr(STDIN_FILENO, TCSANOW, &raw) == 0;
  }
  void restore() override {
    if (std::exchange(is_raw_, false)) ::tcsetattr(STDIN_FILENO, TCSANOW, &before_);
  }
  TerminalSize size() const override {
    winsize size{};
    ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);
    return {size.ws_row, size.ws_col};
  }

 private:
  termios before_{};
  bool is_raw_ = false;
};

std::shared_ptr<Terminal> terminal_of_process() {
  const bool both = isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1;
  return both ? std::make_shared<RealTerminal>() : nullptr;
}

bool has_input() {
  struct stat input{};
  return ::fstat(STDIN_FILENO, &input) == 0 && !S_ISCHR(input.st_mode);
}

bool shows_colours() {
  const char* term = std::getenv("TERM");
  return isatty(STDOUT_FILENO) == 1 && term && std::string_view(term) != "dumb";
}

}  // namespace

Streams real_streams() {
  return {.out = [](std::string_view bytes) { print(stdout, bytes); },
          .err = [](std::string_view bytes) { print(stderr, bytes); },
          .read_line = []() -> std::optional<std::string> {
            std::string line;
            if (!std::getline(std::cin, line)) return std::nullopt;
            return line;
          },
          .read_all = read_all_input,
          .read_some = read_some_input,
          .has_input = has_input(),
          .runs_programs = true,
          .terminal = terminal_of_process(),
          .is_terminal = shows_colours(),
          .environment = whole_environment(),
          .now =
              [] {
                return std::chrono::duration_cast<std::chrono::nanoseconds>(
                           std::chrono::system_clock::now().time_since_epoch())
                    .count();
              },
          .sleep = [](std::int64_t nanos) { std::this_thread::sleep_for(std::chrono::nanoseconds(nanos)); },
          .http = [](const io_real::net::http::HttpCall& call) { return io_real::net::http::request(call); },
          .talk = [](io_real::net::http::WebSocketCall call) { return io_real::net::http::talk(std::move(call)); },
          .read_file = {},
          .write_file = {}};
}

}  // namespace agent::cli
