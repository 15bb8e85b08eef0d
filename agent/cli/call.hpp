// One command being carried out: its flags, its arguments, whom it asks and what it prints.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/cli/agent/ui.hpp"
#include "agent/cli/api.hpp"
#include "agent/cli/output/columns.hpp"
#include "agent/cli/output/style.hpp"
#include "agent/config/flags.hpp"

namespace agent::cli {

class Call;

/// A command as the table of its family has it. Its help, its completion and its place in the manual come from here
/// and from the flags that it declares.
struct Command {
  std::string_view name;        // "job run"
  std::string_view arguments;   // "[options] <path>"
  std::string_view synopsis;    // one line for the lists
  std::string_view help{};      // what it does
  int (*run)(Call&) = nullptr;  // null: a family of commands ("job")
  bool asks = true;             // takes the flags of every API command
  std::string_view aliases{};   // older names that work: "logs", "keygen, operator keygen"
  std::string_view examples{};  // command lines, one a line
};

class Call {
 public:
  Call(const Command& command, std::span<const std::string> args, Streams& io);

  // --- before parse() ---
  config::Flags flags;
  /// Adds -json and -t.
  void formats();
  /// Adds -ui. The command names its page with set_ui_page().
  void takes_ui_flag();
  /// False when the flags are wrong or want help, which has been told; return exit().
  bool parse();
  /// The same for commands that take no arguments beside flags.
  bool parse_flags_only();
  /// The same for commands that take one argument: `name` is what usage calls it, "<policy>".
  bool parse_one(std::string_view name);
  /// Makes parse() put the command's flags into `into` and return false: what the command takes, without doing it.
  void only_declare(config::Flags& into) { declared_ = &into; }
  int exit() const { return exit_; }
  /// Of the command: "job run".
  std::string_view name() const { return command_.name; }

  // --- after it ---
  std::vector<std::string> args;
  Api& api() { return api_; }
  /// What flag or environment say; the api's options may name that of the job in question.
  const std::string& asked_namespace() const { return asked_namespace_; }
  /// Whether the flag says it.
  bool names_namespace() const { return asked_namespace_ != usual_namespace_; }
  Streams& io() { return io_; }
  /// How to show values: full ids when `verbose`.
  Style style(bool verbose = false) const;
  Paint paint() const { return paint_; }

  /// One more line on stdout or stderr.
  void output(std::string_view words);
  void error(std::string_view words);
  void warn(std::string_view words);
  /// Says what is wrong with the arguments and where help is. Always 1.
  int usage(std::string_view words);
  /// Prints `words` as an error. Always 1.
  int fail(std::string_view words);

  bool wants_format() const { return json_ || wants_template(); }
  bool wants_template() const { return !template_.empty(); }
  /// Prints `value` as -json or -t ask. The exit code.
  int print_formatted(const Json& value);
  /// Prints what a Go template makes of `value`. The exit code.
  int print_by_template(const Json& value, const std::string& words);
  /// print_formatted(), or `words` when they ask for neither.
  int print(const Json& value, std::string_view words);
  /// After a list that has more pages: prints the command that shows the next one.
  void print_next_page();
  bool wants_json() const { return json_; }
  /// Names the command's page in the web UI, and opens it if -ui was given.
  void set_ui_page(UiPage page);
  /// After the command has succeeded: prints the URL of its page, if it has one and hints are wanted.
  void print_ui_hint();

 private:
  void read_environment();
  void print_help();

  const Command& command_;
  std::span<const std::string> given_;
  Streams& io_;
  Api api_;
  config::Flags asked_;  // of every command that asks an agent
  config::Flags* declared_ = nullptr;
  Paint paint_{.escape = Paint::mark};
  bool no_color_ = false;
  bool force_color_ = false;
  bool json_ = false;
  bool ui_ = false;
  std::optional<UiPage> ui_page_;
  std::string template_;
  std::string usual_namespace_;  // of the environment
  std::string asked_namespace_;
  int exit_ = 0;
};

/// Cuts a UUID prefix to a whole number of bytes, as the server's index wants it.
std::string even_prefix(std::string_view id);

}  // namespace agent::cli
