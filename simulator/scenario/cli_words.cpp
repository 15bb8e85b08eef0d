#include "simulator/scenario/cli_words.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/cli.hpp"
#include "agent/cli/commands.hpp"
#include "simulator/scenario/job_files.hpp"
#include "simulator/scenario/problem.hpp"

namespace simulator {
namespace {

// Thrown where a command asks an agent, or waits: its words were right so far.
struct Asked {};

std::optional<WrongWords> wrong_command(const std::vector<std::string>& words) {
  std::string name;
  for (const std::string& word : words) {
    if (word.starts_with('-')) break;
    name += (name.empty() ? "" : " ") + word;
    const auto* const command = agent::cli::find_command(name);
    if (command == nullptr || command->run == nullptr) continue;
    if (command->asks) return std::nullopt;
    return WrongWords{fmt::format("\"{}\", which does not contact an agent", name), "a command that uses the HTTP API",
                      ""};
  }
  std::vector<std::string_view> known;
  for (const auto& command : agent::cli::commands())
    if (command.run != nullptr && command.asks) known.push_back(command.name);
  const std::string start = words.empty() ? "" : words.size() == 1 ? words[0] : words[0] + " " + words[1];
  std::string hint = nearest(start, known);
  if (hint.empty() && words.size() > 2) hint = nearest(start + " " + words[2], known);
  return WrongWords{fmt::format("\"{}\"", start), "a nomad CLI command", std::move(hint)};
}

}  // namespace

std::string what_it_told(std::string_view errors) {
  std::string out;
  for (bool more = true; more && !errors.empty();) {
    const std::string_view line = errors.substr(0, errors.find('\n'));
    errors.remove_prefix(std::min(line.size() + 1, errors.size()));
    const auto begins = line.find_first_not_of(' ');
    if (begins == std::string_view::npos) continue;
    out += fmt::format("{}{}", out.empty() ? "" : " ", line.substr(begins));
    more = line.ends_with(':');
  }
  return out;
}

std::expected<std::vector<std::string>, std::string> split_words(std::string_view text) {
  std::vector<std::string> out;
  bool in_word = false;
  char quote = 0;
  for (const char c : text) {
    if (quote != 0) {
      if (c == quote)
        quote = 0;
      else
        out.back() += c;
    } else if (c == ' ' || c == '\t' || c == '\n') {
      in_word = false;
    } else {
      if (!in_word) out.emplace_back();
      in_word = true;
      if (c == '\'' || c == '"')
        quote = c;
      else
        out.back() += c;
    }
  }
  if (quote != 0) return std::unexpected("an unterminated quote");
  return out;
}

std::optional<WrongWords> wrong_words(std::string_view text, const std::filesystem::path& folder, Files& files) {
  std::string registration;
  return wrong_words(text, folder, files, registration);
}

std::optional<WrongWords> wrong_words(std::string_view text, const std::filesystem::path& folder, Files& files,
                                      std::string& registration) {
  constexpr const char* wanted = "a valid nomad CLI command";
  auto words = split_words(text);
  if (!words) return WrongWords{words.error(), wanted, ""};
  if (!words->empty() && words->front() == "nomad") words->erase(words->begin());
  if (auto wrong = wrong_command(*words)) return wrong;
  std::string told;
  agent::cli::Streams streams;
  streams.out = [](std::string_view) {};
  streams.err = [&](std::string_view bytes) { told += bytes; };
  streams.read_line = []() -> std::optional<std::string> { return std::nullopt; };
  streams.read_all = [] { return std::string(); };
  streams.now = [] { return std::int64_t{0}; };
  streams.sleep = [](std::int64_t) { throw Asked{}; };
  streams.http = [&](const auto& call) -> std::expected<io_real::net::http::HttpAnswer, std::string> {
    if (call.url.substr(0, call.url.find('?')).ends_with("/v1/jobs")) registration = call.body;
    throw Asked{};
  };
  streams.talk = [](const auto&) -> std::expected<io_real::net::http::WebSocketClosed, std::string> { throw Asked{}; };
  // A snapshot is written by a command before.
  const bool of_snapshots = words->size() > 1 && (*words)[0] == "operator" && (*words)[1] == "snapshot";
  read_from(files, folder, 0, streams);
  streams.read_file = [read = streams.read_file, of_snapshots](const std::string& path) {
    auto bytes = read(path);
    if (!bytes && of_snapshots) throw Asked{};
    return bytes;
  };
  try {
    if (agent::cli::run(*words, streams) == 0) return std::nullopt;
  } catch (const Asked&) {
    return std::nullopt;
  }
  return WrongWords{fmt::format("\"{}\" ({})", text, what_it_told(told)), wanted, ""};
}

}  // namespace simulator
