#include "agent/cli/cli.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/setup/completion.hpp"
#include "agent/cli/setup/completion_install.hpp"
#include "core/base/nearest.hpp"

namespace agent::cli {
namespace {

constexpr int no_such_command = 127;

/// The commands under `family` ("" for all), one line each.
std::string list_under(std::string_view family) {
  std::vector<Row> rows;
  for (const auto& command : commands()) {
    auto name = command.name;
    if (!family.empty()) {
      if (!name.starts_with(family) || name.size() <= family.size() || name[family.size()] != ' ') continue;
      name.remove_prefix(family.size() + 1);
    }
    if (name.find(' ') != std::string_view::npos) continue;
    rows.push_back({std::string(name), std::string(command.synopsis)});
  }
  std::string out;
  for (const auto& line : lines_of(format_table(rows))) out += "    " + line + "\n";
  return out;
}

std::string general_help() {
  return "Usage: nomad [-version] [-help] [-autocomplete-(un)install] <command> [args]\n\nCommands:\n" +
         list_under("") + "\nRun 'nomad <command> -help' for help on a command.\n";
}

std::string family_help(const Command& family) {
  return fmt::format("Usage: nomad {} {}\n\n{}.\n\nSubcommands:\n{}\nTry 'nomad {} <subcommand> -help' for more.\n",
                     family.name, family.arguments, family.synopsis, list_under(family.name), family.name);
}

bool is_help(std::string_view arg) { return arg == "-h" || arg == "-help" || arg == "--help"; }
bool is_version(std::string_view arg) { return arg == "-v" || arg == "-version" || arg == "--version"; }

/// " Did you mean "job run"?", where a command has nearly this name.
std::string meant(const std::string& name) {
  std::vector<std::string_view> known;
  for (const Command& command : commands()) {
    known.push_back(command.name);
    for (std::string_view rest = command.aliases; !rest.empty();) {
      const auto comma = std::min(rest.find(", "), rest.size());
      known.push_back(rest.substr(0, comma));
      rest.remove_prefix(std::min(comma + 2, rest.size()));
    }
  }
  const std::string near = core::base::nearest(name, known);
  return near.empty() ? "" : fmt::format(" Did you mean {}?", quoted(near));
}

/// Why there is nothing to run for what was typed. Empty where nothing was.
std::string unknown_command(std::span<const std::string> args, std::size_t words_of_family) {
  if (args.size() <= words_of_family || args[words_of_family].starts_with('-')) return "";
  std::string name;
  for (std::size_t i = 0; i <= words_of_family; ++i) name += (i == 0 ? "" : " ") + args[i];
  return is_missing_command(name)
             ? fmt::format("The command {} exists in HashiCorp's Nomad but is not supported by this program.\n\n",
                           quoted(name))
             : fmt::format("Unknown command {}.{}\n\n", quoted(name), meant(name));
}

struct Named {
  const Command* command;
  std::size_t words;  // of its name
};

/// The command with the longest name that the arguments begin with.
std::optional<Named> find(std::span<const std::string> args) {
  constexpr std::size_t most_words = 4;
  std::string name;
  std::optional<Named> found;
  for (std::size_t i = 0; i < std::min(args.size(), most_words); ++i) {
    name += (i == 0 ? "" : " ") + args[i];
    if (const auto* command = find_command(name)) found = Named{command, i + 1};
  }
  return found;
}

}  // namespace

int run(std::span<const std::string> args, Streams& io) {
  if (complete_for_shell(io)) return 0;
  const auto end_of_flags = std::ranges::find(args, "--");
  const bool wants_help = std::any_of(args.begin(), end_of_flags, is_help);
  while (!args.empty() && args[0].starts_with('-')) {
    if (is_version(args[0])) {
      Call call(*find_command("version"), {}, io);
      return version(call);
    }
    if (args[0] == "-autocomplete-install") return install_completion(io);
    if (args[0] == "-autocomplete-uninstall") return uninstall_completion(io);
    if (!is_help(args[0])) break;
    args = args.subspan(1);
  }
  const auto named = find(args);
  if (!named) {
    if (wants_help && args.empty()) {
      io.out(general_help());
      return 0;
    }
    io.err(unknown_command(args, 0) + general_help());
    return no_such_command;
  }
  const Command& command = *named->command;
  if (!command.run) {
    if (wants_help)
      io.out(family_help(command));
    else
      io.err(unknown_command(args, named->words) + family_help(command));
    return wants_help ? 0 : 1;
  }
  static const std::string help = "-help";
  Call call(command, wants_help ? std::span(&help, 1) : args.subspan(named->words), io);
  const int code = command.run(call);
  if (code == 0) call.print_ui_hint();
  return code;
}

}  // namespace agent::cli
