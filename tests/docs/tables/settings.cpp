// Generates the tables of agent settings, with each key's type, default, flag and description.
#include <algorithm>
#include <cstdlib>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/config/agent_flags.hpp"
#include "agent/config/changes.hpp"
#include "agent/config/config.hpp"
#include "agent/config/idle_settings.hpp"
#include "agent/config/settings.hpp"
#include "core/template/text.hpp"
#include "tests/docs/tables/described.hpp"
#include "tests/docs/tables/tables.hpp"

namespace tests::docs {
namespace {

namespace config = agent::config;

bool contains(std::span<const std::string_view> list, std::string_view key) {
  return std::ranges::find(list, key) != list.end();
}

// Checks that every key is listed exactly once, as either supported or ignored.
void check_complete(const std::vector<Leaf>& all) {
  for (const Leaf& leaf : all) {
    if (leaf.key == "dev_mode") continue;  // only the -dev flag sets it
    const bool acted_upon =
        std::ranges::find(config::settings(), leaf.key, &config::Setting::key) != config::settings().end();
    const int times = int{acted_upon} + int{!config::find_idle_setting(leaf.key).why.empty()};
    if (times == 1) continue;
    fmt::print(stderr, "{} is in {} of agent/config/settings.cpp and idle_settings.cpp, expected 1\n", leaf.key, times);
    std::exit(1);
  }
}

std::string row(const Leaf& leaf, std::string_view words) {
  std::string more;
  if (const auto flag = config::flag_for(leaf.json_path); !flag.empty()) more += fmt::format(" Flag `-{}`.", flag);
  if (contains(config::reloadable_settings(), leaf.key)) more += " Reloaded on SIGHUP.";
  const auto name = leaf.key.substr(leaf.key.rfind('.') + 1);
  return fmt::format("| `{}` | {} | {} | {}{} |\n", name, leaf.takes, leaf.shown_default(), words, more);
}

}  // namespace

std::string settings_table() {
  std::map<std::string_view, std::string_view> words;
  for (const config::Setting& setting : config::settings()) words[setting.key] = setting.words;
  std::string out;
  std::string block = "-";
  const std::vector<Leaf> all = leaves_with_lists<config::AgentConfig>();
  check_complete(all);
  for (const Leaf& leaf : all) {
    const auto found = words.find(leaf.key);
    if (found == words.end()) continue;
    const auto dot = leaf.key.rfind('.');
    const std::string here = dot == std::string::npos ? "" : leaf.key.substr(0, dot);
    if (here != block) {
      block = here;
      out += fmt::format("\n**{}**\n\n| key | type | default | description |\n| --- | --- | --- | --- |\n",
                         block.empty() ? "Top level" : "`" + leaf.place + "`");
    }
    out += row(leaf, found->second);
  }
  return out;
}

std::string idle_settings_table() {
  std::string out = "| keys | why they have no effect |\n| --- | --- |\n";
  for (const config::IdleSettings& idle : config::idle_settings()) {
    std::vector<std::string> keys = core::templates::split(idle.keys, " ");
    for (std::string& key : keys) key.resize(std::min(key.find('='), key.size()));
    out += fmt::format("| `{}` | {} |\n", fmt::join(keys, "`, `"), idle.why);
  }
  return out;
}

}  // namespace tests::docs
