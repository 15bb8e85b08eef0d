#include "agent/cli/setup/completion.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>

#include <boost/json/object.hpp>

#include "agent/cli/commands.hpp"
#include "agent/config/agent_flags.hpp"
#include "core/base/printable.hpp"

namespace agent::cli {
namespace {

/// Maps an argument name in a usage line to its /v1/search context.
struct ArgumentContext {
  std::string_view argument;
  std::string_view context;
};
constexpr std::array searched{ArgumentContext{"<allocation>", "allocs"},
                              ArgumentContext{"<evaluation>", "evals"},
                              ArgumentContext{"<job>", "jobs"},
                              ArgumentContext{"<node>", "nodes"},
                              ArgumentContext{"<node-pool>", "node_pools"},
                              ArgumentContext{"<namespace>", "namespaces"}};

/// Returns the words after the program name. The last word is incomplete and may be empty.
std::vector<std::string> split_words(std::string_view line) {
  std::vector<std::string> out{""};
  for (const char c : line) {
    if (c != ' ' && c != '\t')
      out.back() += c;
    else if (!out.back().empty())
      out.emplace_back();
  }
  out.erase(out.begin());
  return out;
}

/// Returns the next word of each command name that begins with `family`.
std::set<std::string> subcommand_names(std::string_view family) {
  std::set<std::string> out;
  for (const Command& command : commands()) {
    std::string_view name = command.name;
    if (!name.starts_with(family)) continue;
    name.remove_prefix(family.size());
    if (!family.empty()) {
      if (!name.starts_with(' ')) continue;
      name.remove_prefix(1);
    }
    out.emplace(name.substr(0, name.find(' ')));
  }
  return out;
}

config::Flags flags_of(const Command& command, Streams& io) {
  if (command.run == nullptr) {
    config::AgentFlags none;
    return config::agent_flags(none);
  }
  config::Flags out;
  Call call(command, {}, io);
  call.only_declare(out);
  command.run(call);
  return out;
}

/// Returns the name of the argument at `place`, such as "<job>" for the second argument of "[options] <job>
/// [<job>...]".
std::string_view argument_at(std::string_view usage, std::size_t place) {
  std::string_view last;
  for (std::size_t from = usage.find('<'); from != std::string_view::npos; from = usage.find('<', from + 1)) {
    last = usage.substr(from, usage.find('>', from) + 1 - from);
    if (place-- == 0) return last;
  }
  return usage.ends_with("...]") ? last : "";
}

std::set<std::string> ids_from_agent(const Command& command, std::string_view argument, const std::string& typed,
                                     Streams& io) {
  const auto found = std::ranges::find(searched, argument, &ArgumentContext::argument);
  // The <node> argument of `server force-leave` is a server, not a client.
  if (found == searched.end() || command.name.starts_with("server")) return {};
  Call call(command, {}, io);
  call.api().options().patience = std::chrono::seconds(1);
  const Json question = boost::json::object{{"Prefix", typed}, {"Context", found->context}};
  const auto answer = call.api().put("/v1/search", {}, &question);
  std::set<std::string> out;
  if (answer)
    for (const Json& id : items(at(*answer, {"Matches", found->context}))) out.insert(text(id));
  return out;
}

std::set<std::string> candidates(std::span<const std::string> words, Streams& io) {
  const std::string& typed = words.back();
  const Command* command = nullptr;
  std::string name;
  std::size_t at = 0;
  for (; at + 1 < words.size(); ++at) {
    const Command* const longer = find_command(name.empty() ? words[at] : name + " " + words[at]);
    if (longer == nullptr) break;
    command = longer;
    name = longer->name;
  }
  const bool is_family = command == nullptr || (command->run == nullptr && name != "agent");
  if (is_family) return at + 1 == words.size() ? subcommand_names(name) : std::set<std::string>{};

  const config::Flags flags = flags_of(*command, io);
  std::size_t arguments = 0;
  for (; at + 1 < words.size(); ++at) {
    if (!words[at].starts_with('-') || arguments > 0) {
      ++arguments;
    } else if (flags.wants_value(words[at])) {
      ++at;
      if (at + 1 == words.size()) return {};
    }
  }
  if (!typed.starts_with('-') || arguments > 0)
    return ids_from_agent(*command, argument_at(command->arguments, arguments), typed, io);
  std::set<std::string> out{"-help"};
  for (const std::string& flag : flags.names()) out.insert("-" + flag);
  return out;
}

}  // namespace

std::vector<std::string> completions(std::string_view line, Streams& io) {
  const std::vector<std::string> words = split_words(line);
  if (words.empty()) return {};
  std::vector<std::string> out;
  for (const std::string& word : candidates(words, io))
    if (word.starts_with(words.back())) out.push_back(word);
  return out;
}

bool complete_for_shell(Streams& io) {
  const auto line = io.environment.find("COMP_LINE");
  if (line == io.environment.end()) return false;
  std::size_t cursor = line->second.size();
  if (const auto point = io.environment.find("COMP_POINT"); point != io.environment.end())
    std::from_chars(point->second.data(), point->second.data() + point->second.size(), cursor);
  for (const std::string& word : completions(std::string_view(line->second).substr(0, cursor), io))
    io.out(core::base::printable(word, false) + "\n");
  return true;
}

}  // namespace agent::cli
