#include "agent/cli/variables/var_format.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "agent/cli/output/times.hpp"
#include "core/base/text.hpp"

namespace agent::cli {
namespace {

constexpr std::size_t line_width = 80;

std::string quoted_json(std::string_view words) { return boost::json::serialize(boost::json::string(words)); }

std::string object_of_texts(const Json& value, std::string_view indent) {
  std::string out;
  for (const auto& [name, item] : members(value))
    out += fmt::format("{}{}  {}: {}", out.empty() ? "" : ",\n", indent, quoted_json(name), quoted_json(text(*item)));
  return out.empty() ? "{}" : fmt::format("{{\n{}\n{}}}", out, indent);
}

// Quotes a name that is not a valid HCL identifier.
std::string hcl_name(const std::string& name) {
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
  };
  const bool is_attribute =
      !name.empty() && std::ranges::all_of(name, is_plain) && (name[0] < '0' || name[0] > '9') && name[0] != '-';
  return is_attribute ? name : quoted(name);
}

// Wraps the text and prefixes each line with `before`.
std::string wrapped(std::string_view words, std::string_view before) {
  std::string out;
  std::string line;
  std::size_t from = 0;
  while (from < words.size()) {
    const std::size_t end = std::min(words.find(' ', from), words.size());
    const std::string_view word = words.substr(from, end - from);
    from = end + 1;
    if (!line.empty() && before.size() + line.size() + 1 + word.size() > line_width) {
      out += fmt::format("{}{}\n", before, line);
      line.clear();
    }
    if (!line.empty()) line += ' ';
    line += word;
  }
  return out + std::string(before) + line;
}

}  // namespace

std::string plain_path(std::string_view written) { return std::string(core::base::trimmed(written, "/ \t\r\n")); }

std::string var_path(const std::string& written) {
  const std::string path = plain_path(written);
  // Slashes are not escaped, because the variable path is part of the URL path.
  std::string out = "/v1/var/";
  for (std::size_t from = 0; from <= path.size();) {
    const std::size_t slash = std::min(path.find('/', from), path.size());
    out += url_escaped(path.substr(from, slash - from));
    if (slash < path.size()) out += '/';
    from = slash + 1;
  }
  return out;
}

void VarOutput::add_to(Call& call, const std::string& on_a_terminal) {
  form = call.io().is_terminal ? on_a_terminal : "json";
  call.flags.add(
      "out", form,
      "Output format: go-template, hcl, json, none or table. Default json, or " + on_a_terminal + " on a terminal.",
      "format");
  call.flags.add("template", text, "The template for -out=go-template.", "template");
}

std::string VarOutput::mistake() const {
  if (form != "go-template" && !text.empty())
    return "The '-template' flag is only valid when using 'go-template' formatting";
  if (form == "go-template" && text.empty())
    return "A template must be supplied using '-template' when using go-template formatting";
  for (const char* const one : {"go-template", "hcl", "json", "none", "table"})
    if (form == one) return "";
  return R"(Invalid value for "-out"; valid values are [go-template, hcl, json, none, table])";
}

int VarOutput::print(Call& call, const Json& variable) const {
  if (form == "json") call.output(var_json(variable));
  if (form == "hcl") call.output(var_hcl(variable));
  if (form == "table") call.output(format_var(variable, call.paint()));
  if (form == "go-template") return call.print_by_template(variable, text);
  return 0;
}

std::string var_json(const Json& variable) {
  std::string out = "{\n";
  for (const char* const name : {"Namespace", "Path"})
    out += fmt::format("  \"{}\": {},\n", name, quoted_json(text(variable, name)));
  for (const char* const name : {"CreateIndex", "ModifyIndex", "CreateTime", "ModifyTime"})
    out += fmt::format("  \"{}\": {},\n", name, number(variable, name));
  const Json& items = at(variable, "Items");
  out += "  \"Items\": " + (items.is_object() ? object_of_texts(items, "  ") : std::string("null"));
  if (const Json& lock = at(variable, "Lock"); lock.is_object()) {
    std::string fields;
    for (const char* const name : {"ID", "TTL", "LockDelay"})
      fields += fmt::format("{}    \"{}\": {}", fields.empty() ? "" : ",\n", name, quoted_json(text(lock, name)));
    out += ",\n  \"Lock\": {\n" + fields + "\n  }";
  }
  return out + "\n}";
}

std::string var_hcl(const Json& variable) {
  std::size_t width = 0;
  for (const auto& [name, item] : members(variable, "Items")) width = std::max(width, hcl_name(name).size());
  std::string items;
  for (const auto& [name, item] : members(variable, "Items"))
    items += fmt::format("  {:>{}} = {}\n", hcl_name(name), width, quoted(text(*item)));
  return fmt::format(
      "\nnamespace    = \"{}\"\npath         = \"{}\"\ncreate_index = {}  # Set by server\nmodify_index = {}  # Set by "
      "server; consulted for check-and-set\ncreate_time  = {}   # Set by server\nmodify_time  = {}   # Set by "
      "server\n\nitems = {{\n{}}}\n",
      text(variable, "Namespace"), text(variable, "Path"), number(variable, "CreateIndex"),
      number(variable, "ModifyIndex"), number(variable, "CreateTime"), number(variable, "ModifyTime"), items);
}

std::string format_var(const Json& variable, const Paint& paint) {
  std::vector<Row> basics{{"Namespace", text(variable, "Namespace")},
                          {"Path", text(variable, "Path")},
                          {"Create Time", format_time(number(variable, "CreateTime"))}};
  if (number(variable, "CreateTime") != number(variable, "ModifyTime"))
    basics.push_back({"Modify Time", format_time(number(variable, "ModifyTime"))});
  basics.push_back({"Check Index", std::to_string(number(variable, "ModifyIndex"))});
  std::vector<Row> items;
  for (const auto& [name, item] : members(variable, "Items")) items.push_back({name, text(*item)});
  return format_pairs(basics) + "\n\n" + paint.bold("Items") + "\n" + format_pairs(items, 0);  // people copy the values
}

int tell_var_conflict(Call& call, std::uint64_t index, const std::string& body) {
  const auto there = parse_json(body);
  const std::int64_t now = there ? number(*there, "ModifyIndex") : 0;
  std::string words = fmt::format(
      "Your provided check-index ({}) does not match the server-side index ({}).{} If you are sure you want to perform "
      "this operation, add the -force or -check-index={} flag before the positional arguments.",
      index, now,
      now > 0 ? fmt::format(" The server-side item was last updated on {}.", format_time(number(*there, "ModifyTime")))
              : "",
      now);
  call.error("\nCheck-and-Set conflict\n");
  call.io().err(wrapped(words, "    ") + "\n\n");
  return 1;
}

}  // namespace agent::cli
