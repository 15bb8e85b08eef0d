// `nomad var put` writes a variable from a file, standard input or KEY=VALUE arguments.
#include <optional>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/variables/var_format.hpp"
#include "agent/cli/variables/var_spec.hpp"

namespace agent::cli {

int var_put(Call& call) {
  VarOutput shown;
  std::string form = "json";
  std::optional<std::int64_t> index;
  bool force = false;
  bool verbose = false;
  shown.add_to(call, "none");
  call.flags.add("in", form, "Format of standard input: hcl or json (the default).", "format");
  call.flags.add("check-index", index,
                 "Write the variable only if its modify index matches this value. Use 0 for a new variable.");
  call.flags.add("force", force, "Overwrite the variable regardless of its modify index.");
  call.flags.add("verbose", verbose, "Print progress messages to standard error.");
  call.takes_ui_flag();
  if (!call.parse()) return call.exit();
  if (call.api().options().name_space == "*") return call.fail(no_wildcard);
  if (call.args.empty()) return call.usage("Not enough arguments (expected >1, got 0)");
  if (call.args.size() == 1 && call.args[0] != "-" && !call.args[0].starts_with('@'))
    return call.usage("Must supply data");
  if (form != "hcl" && form != "json") return call.usage(R"(Invalid value for "-in"; valid values are [hcl, json])");
  if (const std::string mistake = shown.mistake(); !mistake.empty()) return call.usage(mistake);

  const auto note = [&](const std::string& words) {
    if (verbose) call.io().err(words + "\n");
  };
  VarSpecReader reader(call, form, note);
  std::vector<std::string> args = call.args;
  auto spec = reader.take(args, true);
  if (!spec) return call.fail(spec.error());
  if (const auto added = reader.add_items(args, *spec); !added) return call.fail(added.error());
  if (index) spec->modify_index = static_cast<std::uint64_t>(*index);
  const Json body = var_body(*spec);
  const auto done =
      call.api().put(var_path(spec->path), force ? Query{} : Query{{"cas", std::to_string(spec->modify_index)}}, &body);
  if (!done && done.error().status == 409 && !force)
    return tell_var_conflict(call, spec->modify_index, done.error().body);
  if (!done) return call.fail("Error creating variable: " + done.error().text);
  call.set_ui_page({"View variable details", "/variables/var/" + ui_name(call.api(), text(*done, "Path"))});
  if (!reader.warnings().empty()) {
    std::string words = fmt::format("Variable Warnings:\n{} warning{}:\n\n", reader.warnings().size(),
                                    reader.warnings().size() == 1 ? "" : "s");
    for (const std::string& warning : reader.warnings()) words += "* " + warning + "\n";
    call.warn(words);
  }
  const std::string success = fmt::format("Created variable {} with modify index {}", quoted(text(*done, "Path")),
                                          number(*done, "ModifyIndex"));
  if (shown.form == "none") {
    call.output(success);
    return 0;
  }
  note(success);
  return shown.print(call, *done);
}

}  // namespace agent::cli
