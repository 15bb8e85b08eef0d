#include "simulator/tools/commands/cluster_options.hpp"

#include <fmt/format.h>

namespace simulator::commands {
namespace {

std::string parse_addresses(std::string text, std::vector<std::string>& into) {
  into.clear();
  for (text += ','; !text.empty();) {
    const std::string address = text.substr(0, text.find(','));
    text.erase(0, address.size() + 1);
    if (!address.starts_with("http://") && !address.starts_with("https://") && !address.starts_with("unix://"))
      return fmt::format("expects an address such as http://127.0.0.1:4646, found \"{}\"", address);
    into.push_back(address);
  }
  return "";
}

}  // namespace

void add_cluster_options(Options& options, shards::ClusterSettings& settings) {
  constexpr std::uint64_t max_parallel = 1024;
  constexpr std::uint64_t min_memory_mb = 10;
  constexpr std::uint64_t max_memory_mb = 1 << 20;
  options.custom("--on", "ADDRESS", "run the campaign on the Nomad cluster at these comma-separated agent addresses",
                 [&](const std::string& text) { return parse_addresses(text, settings.addresses); });
  options.text("--worker", settings.worker, "PATH",
               "path of nomad-sim on the workers, or a URL to download it from (default: this program's path)");
  options.custom("--driver", "NAME", "the task driver of the shards: raw_exec or exec (default: raw_exec)",
                 [&](const std::string& text) {
                   settings.driver = text;
                   const bool known = text == "raw_exec" || text == "exec";
                   return known ? "" : fmt::format("expects raw_exec or exec, found \"{}\"", text);
                 });
  options.text("--node-pool", settings.node_pool, "NAME",
               "node pool for the shards (default: the namespace's default pool)");
  options.number("--parallel", settings.parallel, "N",
                 "maximum number of shards that run at the same time (default: 32)", 1, max_parallel);
  options.number("--shard-memory", settings.memory_mb, "MB", "memory for each thread of a shard (default: 512)",
                 min_memory_mb, max_memory_mb);
  options.duration(
      "--patience", settings.patience, "T",
      "give up on a cluster or shard after this long without progress; must be longer than one run (default: 2m)",
      std::chrono::seconds(1));
}

std::string check_cluster_options(const Options& options) {
  if (options.given("--on")) return options.given("--seeds") ? "" : "--on needs --seeds";
  for (const char* name : {"--worker", "--driver", "--node-pool", "--parallel", "--shard-memory", "--patience"})
    if (options.given(name)) return fmt::format("{} needs --on", name);
  return "";
}

}  // namespace simulator::commands
