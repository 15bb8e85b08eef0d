#include "agent/cli/variables/var_spec.hpp"

#include <memory>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/object.hpp>

#include "agent/cli/files.hpp"
#include "agent/cli/variables/var_format.hpp"
#include "core/base/utf8.hpp"
#include "core/describe/json.hpp"
#include "core/hcl/hcl.hpp"
#include "core/jobspec/reader.hpp"

namespace agent::cli {
namespace {

bool is_file(const std::string& argument) { return argument.starts_with('@'); }

std::expected<VarSpec, std::string> spec_of_hcl(const std::string& bytes) {
  namespace hcl = core::hcl;
  const hcl::ParseResult parsed = hcl::parse("variable", bytes);
  hcl::Diagnostics problems = parsed.diagnostics;
  if (hcl::has_errors(problems)) return std::unexpected("error parsing hcl: " + hcl::one_line(problems));
  const hcl::Functions functions = hcl::standard_functions();
  const auto context = std::make_shared<hcl::EvalContext>();
  context->functions = &functions;
  core::jobspec::BodyReader reader({}, problems);
  const boost::json::object read = reader.read_as<VarSpec>(*parsed.file.body, context);
  if (hcl::has_errors(problems)) return std::unexpected("error parsing hcl: " + hcl::one_line(problems));
  auto spec = core::describe::from_json<VarSpec>(read);
  if (!spec) return std::unexpected("error parsing hcl: " + spec.error().text());
  return std::move(*spec);
}

std::expected<VarSpec, std::string> spec_of_json(const std::string& bytes) {
  auto json = parse_json_file(bytes);
  if (!json) return std::unexpected("error unmarshaling json: " + json.error());
  // JSON from the API may include another holder's lock, so drop it.
  if (json->is_object()) json->get_object().erase("Lock");
  auto spec = core::describe::from_json<VarSpec>(*json);
  if (!spec) return std::unexpected("error unmarshaling json: " + spec.error().text());
  return std::move(*spec);
}

// Returns the characters of `name` that are not valid in a template identifier.
std::set<std::string> unusual_characters(const std::string& name) {
  std::set<std::string> out;
  for (const char c : name) {
    const bool is_usual = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
                          static_cast<unsigned char>(c) >= 0x80;
    if (!is_usual) out.insert(fmt::format("\"{}\"", c));
  }
  return out;
}

}  // namespace

Json var_body(const VarSpec& spec) {
  boost::json::object items;
  for (const auto& [name, value] : spec.items) items[name] = value;
  return boost::json::object{{"Namespace", spec.namespace_},
                             {"Path", spec.path},
                             {"ModifyIndex", spec.modify_index},
                             {"Items", std::move(items)}};
}

std::expected<std::string, std::string> VarSpecReader::file(const std::string& argument) {
  const std::string path = argument.substr(1);
  if (path.ends_with(".json"))
    form_ = "json";
  else if (path.ends_with(".hcl"))
    form_ = "hcl";
  else
    return std::unexpected(fmt::format("Unable to determine format of {}; Use the -in flag to specify it.", path));
  note_(fmt::format("Reading whole {} variable specification from {}", form_ == "hcl" ? "HCL" : "JSON", quoted(path)));
  auto bytes = read_file(call_.io(), path, max_input_bytes);
  if (!bytes) return std::unexpected(fmt::format("Error reading {}: {}", quoted(path), bytes.error()));
  return std::move(*bytes);
}

std::expected<std::string, std::string> VarSpecReader::standard_input() {
  if (std::exchange(read_input_, true)) return std::unexpected("stdin already consumed");
  return read_input(call_.io(), "-");
}

std::expected<VarSpec, std::string> VarSpecReader::parse(const std::string& bytes) const {
  if (bytes.empty()) return VarSpec{};
  auto spec = form_ == "hcl" ? spec_of_hcl(bytes) : spec_of_json(bytes);
  if (!spec) return std::unexpected("Failed to parse variable data: " + spec.error());
  return spec;
}

std::expected<VarSpec, std::string> VarSpecReader::take(std::vector<std::string>& args, bool takes_stdin) {
  std::string path;
  std::string bytes;
  const auto is_source = [&] { return !args.empty() && (is_file(args[0]) || (takes_stdin && args[0] == "-")); };
  if (!is_source()) {
    path = plain_path(args[0]);
    note_(fmt::format("Writing to path {}", quoted(path)));
    args.erase(args.begin());
  }
  if (is_source()) {
    auto read = is_file(args[0]) ? file(args[0]) : standard_input();
    if (!read) return std::unexpected(read.error());
    bytes = std::move(*read);
    args.erase(args.begin());
  }
  auto spec = parse(bytes);
  if (!spec) return spec;
  spec->path = plain_path(spec->path);
  // A variable written to a different path or namespace is a copy, so the file's indexes do not apply.
  const std::string& name_space = call_.api().options().name_space;
  const bool is_elsewhere =
      (!name_space.empty() && name_space != spec->namespace_) || (!path.empty() && path != spec->path);
  if (!name_space.empty()) spec->namespace_ = name_space;
  if (!path.empty()) spec->path = path;
  if (is_elsewhere) spec->create_index = spec->modify_index = 0;
  return spec;
}

std::expected<void, std::string> VarSpecReader::add_item(const std::string& argument,
                                                         std::map<std::string, std::string>& into) {
  if (argument.empty()) return {};
  const std::size_t equals = argument.find('=');
  if (equals == std::string::npos) {
    if (argument != "-" && !is_file(argument)) return std::unexpected("format must be key=value");
    const auto bytes = argument == "-" ? standard_input() : read_file(call_.io(), argument.substr(1), max_input_bytes);
    if (!bytes) return std::unexpected(bytes.error());
    const auto json = parse_json_file(*bytes);
    if (!json) return std::unexpected(json.error());
    for (const auto& [name, value] : members(*json)) into[name] = value->is_string() ? text(*value) : pretty(*value);
    return {};
  }
  std::string value = argument.substr(equals + 1);
  if (value == "-") {
    auto bytes = standard_input();
    if (!bytes) return std::unexpected(bytes.error());
    value = std::move(*bytes);
  } else if (is_file(value)) {
    auto bytes = read_file(call_.io(), value.substr(1), max_input_bytes);
    if (!bytes) return std::unexpected("error reading file: " + bytes.error());
    value = std::move(*bytes);
  } else if (value.starts_with("\\@")) {
    value.erase(0, 1);
  }
  into[argument.substr(0, equals)] = std::move(value);
  return {};
}

std::expected<void, std::string> VarSpecReader::add_items(const std::vector<std::string>& args, VarSpec& into) {
  std::map<std::string, std::string> given;
  for (const std::string& argument : args)
    if (const auto added = add_item(argument, given); !added)
      return std::unexpected(fmt::format("Failed to parse K=V data: invalid key/value pair {}: {}",
                                         quoted(argument.substr(0, argument.find('='))), added.error()));
  for (auto& [name, value] : given) {
    if (!core::base::is_utf8(name) || !core::base::is_utf8(value))
      return std::unexpected(fmt::format("The item {} is not valid UTF-8. Convert it, or encode it in base64.",
                                         quoted(core::base::valid_utf8(name))));
    if (value.empty()) {
      note_(into.items.erase(name) > 0 ? fmt::format("Removed item {}", quoted(name))
                                       : fmt::format("Item {} does not exist, continuing...", quoted(name)));
      continue;
    }
    if (const auto unusual = unusual_characters(name); !unusual.empty())
      warnings_.push_back(fmt::format(
          "\"{}\" contains characters [{}] that require the 'index' function for direct access in templates", name,
          fmt::join(unusual, ",")));
    into.items[name] = std::move(value);
  }
  return {};
}

}  // namespace agent::cli
