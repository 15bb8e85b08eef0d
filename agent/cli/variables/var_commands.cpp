// Implements the `nomad var get`, `var init`, `var list` and `var purge` commands.
#include <algorithm>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "agent/cli/commands.hpp"
#include "agent/cli/example_file.hpp"
#include "agent/cli/list_flags.hpp"
#include "agent/cli/variables/var_format.hpp"

namespace agent::cli {
namespace {

constexpr std::string_view example_var_hcl =
    R"(# The variable's path. A path argument to `nomad var put` overrides it.
# path = "path/to/variable"

# The variable's namespace. The -namespace flag overrides it.
# namespace = "default"

# Only the items are required. They are encrypted together. Names without dots are easier to use in templates.
items {
  key1 = "value 1"
  key2 = "value 2"
}
)";

constexpr std::string_view example_var_json = R"({
  "Namespace": "default",
  "Path": "path/to/variable",
  "Items": {
    "key1": "value 1",
    "key2": "value 2"
  }
}
)";

std::string format_vars(const Json& list) {
  if (items(list).empty()) return "No matching variables found";
  std::vector<Row> rows{{"Namespace", "Path", "Last Updated"}};
  for (const Json& one : items(list))
    rows.push_back({text(one, "Namespace"), text(one, "Path"), format_time(number(one, "ModifyTime"))});
  std::sort(rows.begin() + 1, rows.end());
  return format_table(rows);
}

std::string format_paths(const Json& list, bool with_namespaces) {
  std::vector<Row> rows;
  for (const Json& one : items(list))
    rows.push_back(with_namespaces ? Row{text(one, "Namespace"), text(one, "Path")} : Row{text(one, "Path")});
  return format_table(rows);
}

}  // namespace

int var_get(Call& call) {
  VarOutput shown;
  std::string item;
  shown.add_to(call, "table");
  call.flags.add("item", item, "Print only the value of this item, without a trailing newline.", "name");
  call.takes_ui_flag();
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <path>");
  if (const std::string mistake = shown.mistake(); !mistake.empty()) return call.usage(mistake);
  if (call.api().options().name_space == "*") return call.fail(no_wildcard);
  const auto variable = call.api().get(var_path(call.args[0]));
  if (!variable && variable.error().status == 404) return call.fail("Variable not found");
  if (!variable) return call.fail("Error retrieving variable: " + variable.error().text);
  call.set_ui_page({"View variable details", "/variables/var/" + ui_name(call.api(), plain_path(call.args[0]))});
  if (item.empty()) return shown.print(call, *variable);
  const Json& value = at(*variable, {"Items", item});
  if (!value.is_string()) return call.fail(fmt::format("Variable does not contain {} item", quoted(item)));
  call.io().out(text(value));
  return 0;
}

int var_init(Call& call) {
  return init_specification(call, {.what = "variable specification",
                                   .stem = "spec.nv",
                                   .hcl = std::string(example_var_hcl),
                                   .json = std::string(example_var_json)});
}

int var_list(Call& call) {
  std::string form = call.io().is_terminal ? "table" : "json";
  std::string words;
  ListFlags flags;
  call.flags.add("out", form, "Output format: go-template, json, table or terse. Default json, or table on a terminal.",
                 "format");
  call.flags.add("template", words, "The template for -out=go-template.", "template");
  call.flags.add("filter", flags.filter, "Filter the results with an expression.");
  call.flags.add("per-page", flags.per_page, "Maximum number of results per page.");
  call.flags.add("page-token", flags.token, "Token of the next page.");
  call.takes_ui_flag();
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes flags and either no arguments or one: <prefix>");
  if (form != "go-template" && form != "json" && form != "table" && form != "terse")
    return call.usage(R"(Invalid value for "-out"; valid values are [go-template, json, table, terse])");
  if ((form == "go-template") == words.empty())
    return call.usage(words.empty() ? "A template must be supplied using '-template' when using go-template formatting"
                                    : "The '-template' flag is only valid when using 'go-template' formatting");
  Query query = flags.query();
  // No stored path starts with a slash. One at the end of a prefix selects a folder.
  std::string prefix = call.args.empty() ? "" : call.args[0];
  prefix.erase(0, prefix.find_first_not_of('/'));
  if (!prefix.empty()) query["prefix"] = prefix;
  const auto list = call.api().get("/v1/vars", query);
  if (!list) return call.fail("Error retrieving vars: " + list.error().text);
  call.set_ui_page({"View Nomad variables", prefix.empty() ? "/variables" : "/variables/path/" + url_escaped(prefix)});
  const std::string& next = call.api().next_token();
  if (form == "json") {
    const Json page = {{"Data", *list}, {"QueryMeta", {{"NextToken", next}}}};
    call.output(pretty(flags.per_page > 0 ? page : *list));
    return 0;
  }
  if (form == "go-template" && call.print_by_template(*list, words) != 0) return 1;
  if (form == "table") call.output(format_vars(*list));
  if (form == "terse") call.output(format_paths(*list, call.api().options().name_space == "*"));
  if (!next.empty()) call.warn("Next page token: " + next);
  return 0;
}

int var_purge(Call& call) {
  std::optional<std::int64_t> index;
  call.flags.add("check-index", index, "Delete the variable only if its modify index matches this value.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <path>");
  if (call.api().options().name_space == "*") return call.fail(no_wildcard);
  const auto done = call.api().remove(var_path(call.args[0]), index ? Query{{"cas", std::to_string(*index)}} : Query{});
  if (!done && done.error().status == 409 && index)
    return tell_var_conflict(call, static_cast<std::uint64_t>(*index), done.error().body);
  if (!done) return call.fail("Error purging variable: " + done.error().text);
  call.output(fmt::format("Successfully purged variable {}!", quoted(call.args[0])));
  return 0;
}

}  // namespace agent::cli
