#include "simulator/search/shards/worker.hpp"

#include <chrono>
#include <filesystem>
#include <fstream>
#include <iterator>

#include <fmt/format.h>

#include "simulator/mutants/known_bugs.hpp"
#include "simulator/search/build_id.hpp"
#include "simulator/search/shards/messages.hpp"
#include "simulator/search/subject.hpp"

namespace simulator::shards {
namespace {

constexpr std::chrono::seconds progress_every{1};

bool print_now(std::FILE* out, const std::string& line) {
  return std::fwrite(line.data(), 1, line.size(), out) == line.size() && std::fflush(out) == 0;
}

search::Hunted run_shard(const ShardRequest& request, Scenario scenario, std::FILE* out) {
  const search::HuntOptions options{.first_seed = request.first_seed,
                                    .seeds = request.seeds,
                                    .jobs = request.threads,
                                    .guided = request.guided,
                                    .check_determinism = request.check_determinism,
                                    .keep_going = request.keep_going};
  auto printed = std::chrono::steady_clock::now();
  return search::hunt({std::move(scenario)}, options, [&](const search::Hunted& so_far) {
    const auto now = std::chrono::steady_clock::now();
    if (now - printed < progress_every) return;
    printed = now;
    print_now(out, progress_line(so_far.tallies[0].runs()));
  });
}

}  // namespace

std::expected<void, std::string> work(const std::string& request_file, std::FILE* out) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(request_file, ignored))
    return std::unexpected(fmt::format("{} is not a file", request_file));
  std::ifstream in(request_file, std::ios::binary);
  const std::string text{std::istreambuf_iterator<char>(in), {}};
  const std::string build = search::build_id();
  if (const std::string wanted = build_of(text); !wanted.empty() && wanted != build) {
    print_now(out, build_line(build));
    return std::unexpected(fmt::format("this is build {}, but the shard is for build {}", build, wanted));
  }
  const auto request = parse_request(text);
  if (!request) return std::unexpected(fmt::format("{} was not written by `nomad-sim run --on`", request_file));
  if (!request->mutant.empty() && !mutants::switch_on(request->mutant))
    return std::unexpected(fmt::format("this build does not have the known bug {}", request->mutant));
  print_now(out, build_line(build));
  Files files(request->files);
  const auto* const world = request->files.empty() ? search::find_small_world(request->scenario) : nullptr;
  auto scenario = world != nullptr ? search::Subject(*world, 0).scenario : load_scenario(request->scenario, files);
  if (!scenario) return std::unexpected(scenario.error());
  if (!print_now(out, result_line(run_shard(*request, std::move(*scenario), out))))
    return std::unexpected(std::string("cannot write the result"));
  return {};
}

}  // namespace simulator::shards
