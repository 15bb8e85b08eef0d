// exec=PROGRAM ARGUMENTS: it prints addresses, separated by white space. No shell is involved.
#include <unistd.h>

#include <iterator>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "core/template/text.hpp"
#include "io-real/discover/cloud.hpp"
#include "io-real/discover/providers.hpp"
#include "io-real/host/programs.hpp"

namespace io_real::discover {
namespace {

constexpr std::chrono::minutes program_timeout{1};
constexpr std::uint64_t program_output_limit = 1 << 20;

std::vector<std::string> words_of(const std::string& text) {
  std::istringstream in(text);
  return {std::istream_iterator<std::string>(in), std::istream_iterator<std::string>()};
}

}  // namespace

Listed from_program(const Query& query) {
  core::world::RunProgram wanted{
      .argv = words_of(query.get("command")), .timeout = program_timeout, .output_limit = program_output_limit};
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (const auto pair = core::templates::split(*entry, "=", 2); pair.size() == 2) wanted.env[pair[0]] = pair[1];
  auto started = host::start_program({}, from_environment("PATH"), wanted);
  if (!started) return std::unexpected(started.error().text);
  boost::asio::io_context context{1};
  host::Programs programs(context);
  core::world::ProgramRan ran;
  programs.add(wanted, std::move(*started), [&](core::world::ProgramRan ended) {
    ran = std::move(ended);
    context.stop();
  });
  context.run();
  if (!ran.error.empty()) return std::unexpected(ran.error);
  if (ran.exit_code != 0)
    return std::unexpected(
        fmt::format("{} ended with exit code {}: {}", wanted.argv.front(), ran.exit_code, excerpt(ran.errors)));
  std::vector<std::string> out;
  for (const std::string& word : words_of(ran.output))
    out.emplace_back(core::templates::trim_any(word, "\"", true, true));  // as jq prints
  return out;
}

}  // namespace io_real::discover
