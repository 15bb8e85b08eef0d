// Implements exec=PROGRAM ARGUMENTS. The program runs without a shell and prints addresses separated by whitespace.
#include <algorithm>
#include <utility>

#include "core/agent/discovery/clouds/provider.hpp"
#include "core/template/text.hpp"

namespace core::agent::clouds {
namespace {

constexpr Duration program_timeout = 1min;
constexpr std::uint64_t program_output_limit = 1 << 20;

std::vector<std::string> words_of(std::string_view text) {
  constexpr std::string_view space = " \t\r\n\v\f";
  std::vector<std::string> words;
  for (std::size_t start = 0; (start = text.find_first_not_of(space, start)) != std::string_view::npos;) {
    const std::size_t end = std::min(text.find_first_of(space, start), text.size());
    words.emplace_back(text.substr(start, end - start));
    start = end;
  }
  return words;
}

class Program final : public Provider {
 public:
  explicit Program(std::vector<std::string> argv) : argv_(std::move(argv)) {}

  Next begin(WallTime /*now*/) override {
    if (argv_.empty()) return Failed{"exec= requires a program name"};
    return world::RunProgram{
        .argv = argv_, .timeout = program_timeout, .output_limit = program_output_limit, .inherits_env = true};
  }

  Next on(WallTime /*now*/, const Text& output) override {
    if (!output) return Failed{output.error()};
    Listed listed;
    for (const std::string& word : words_of(*output))
      // strip the quotes that tools such as jq print
      listed.hosts.emplace_back(templates::trim_any(word, "\"", true, true));
    return listed;
  }

 private:
  std::vector<std::string> argv_;
};

}  // namespace

// NOLINTNEXTLINE(performance-unnecessary-value-param): all providers are made alike
std::unique_ptr<Provider> make_program(Settings settings) {
  return std::make_unique<Program>(words_of(settings.query.get("command")));
}

}  // namespace core::agent::clouds
