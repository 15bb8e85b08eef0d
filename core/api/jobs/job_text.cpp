#include "core/api/jobs/job_text.hpp"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/api/call.hpp"
#include "core/base/base64.hpp"
#include "core/hcl/hcl.hpp"
#include "core/hcl/utf8.hpp"
#include "core/jobspec/jobspec.hpp"

namespace core::api {
namespace {

constexpr const char* variables_file_name = "variables.hcl";

std::expected<std::optional<JobText::Strings>, std::string> strings_member(const boost::json::object& body,
                                                                           std::string_view name) {
  const boost::json::value* const given = member(body, name);
  if (given == nullptr) return std::nullopt;
  if (!given->is_object()) return std::unexpected(fmt::format("{}: expected an object", name));
  JobText::Strings out;
  for (const auto& [key, value] : given->get_object()) {
    if (!value.is_string()) return std::unexpected(fmt::format("{}: expected string values", name));
    out.emplace(key, value.get_string());
  }
  return out;
}

// Overwrites each value that a later one overrides with spaces, so that errors keep their line numbers.
std::string without_overridden_values(std::string text) {
  const hcl::ParseResult parsed = hcl::parse_any(variables_file_name, text, {.keeps_repeats = true});
  // Positions refer to the decoded text.
  if (!parsed.ok() || parsed.file.source->text() != text) return text;
  std::set<std::string_view> later;
  const auto& attributes = parsed.file.body->attributes();
  for (auto attribute = attributes.rbegin(); attribute != attributes.rend(); ++attribute) {
    if (later.insert(attribute->name).second) continue;
    for (std::size_t at = attribute->range.start.byte; at < std::min(attribute->range.end.byte, text.size()); ++at)
      if (text[at] != '\n') text[at] = ' ';
  }
  return text;
}

// `files` must outlive the functions.
void add_supplied_files(const JobText::Strings& files, hcl::Functions& out) {
  const auto add = [&](const char* name, hcl::CallResult (*result_of)(const std::string&)) {
    out[name].parameters = {{"path", hcl::ParameterKind::string}};
    out[name].call = [&files, result_of](hcl::Arguments given, hcl::Budget& budget) -> hcl::CallResult {
      const auto found = files.find(given[0].as_string());
      // Even `fileexists` fails, because only the caller knows whether the file exists.
      if (found == files.end())
        return hcl::call_error(fmt::format("the file \"{}\" was not supplied", given[0].as_string()), 0);
      if (!budget.spend(2 * found->second.size())) return hcl::too_much();
      return result_of(found->second);
    };
  };
  add("file", [](const std::string& bytes) -> hcl::CallResult {
    if (hcl::find_invalid_utf8(bytes)) return hcl::call_error("the file is not valid UTF-8; use filebase64", 0);
    return hcl::Value(bytes);
  });
  add("filebase64", [](const std::string& bytes) -> hcl::CallResult { return hcl::Value(base::to_base64(bytes)); });
  add("fileexists", [](const std::string&) -> hcl::CallResult { return hcl::Value(true); });
}

// The parser rejects files larger than max_source_bytes.
std::uint64_t bytes_to_parse(const JobText& text) {
  const auto size = [](const std::string& one) { return std::min(one.size(), hcl::max_source_bytes); };
  std::uint64_t out = size(text.source) + size(text.variables);
  if (!text.variable_flags) return out;
  for (const auto& [name, value] : *text.variable_flags) out += size(name) + size(value);
  return out + size(text.variables);
}

}  // namespace

std::expected<JobText, std::string> job_text_in(const boost::json::object& body) {
  auto source = text_member(body, "JobHCL");
  if (!source) return std::unexpected(std::move(source.error().body));
  if (source->empty()) return std::unexpected("Job spec is empty");
  auto variables = text_member(body, "Variables");
  if (!variables) return std::unexpected(std::move(variables.error().body));
  auto flags = strings_member(body, "VariableFlags");
  if (!flags) return std::unexpected(std::move(flags.error()));
  auto files = strings_member(body, "Files");
  if (!files) return std::unexpected(std::move(files.error()));
  JobText out{std::move(*source), std::move(*variables), std::move(*flags), std::move(*files)};
  if (!out.files) return out;
  for (auto& [path, content] : *out.files) {
    auto bytes = base::from_base64(content);
    if (!bytes) return std::unexpected(fmt::format("Files: the content of \"{}\" is not Base64", path));
    content = std::move(*bytes);
  }
  return out;
}

std::expected<model::Job, std::string> job_of_text(const JobText& text, Rng& rng, base::Budget& budget,
                                                   boost::json::object* as_written) {
  using From = jobspec::VariableInput::From;
  // The syntax tree uses up to 150 times the size of the source (core/hcl/limits.hpp).
  const std::uint64_t parsed = bytes_to_parse(text);
  if (!budget.spend(30 * parsed, 100 * parsed)) return std::unexpected("");
  const std::uint64_t steps = std::min(hcl::max_evaluation_steps, budget.steps_left() + 1);
  hcl::Budget evaluation(steps);
  hcl::Functions functions;
  functions["uuidv4"].call = [&rng](hcl::Arguments, hcl::Budget&) -> hcl::CallResult { return hcl::Value(rng.uuid()); };
  if (text.files) add_supplied_files(*text.files, functions);
  jobspec::ParseJobOptions options{.functions = &functions, .as_written = as_written, .budget = &evaluation};
  if (!text.variables.empty())
    options.variables.push_back({From::file, variables_file_name,
                                 text.variable_flags ? without_overridden_values(text.variables) : text.variables});
  if (text.variable_flags)
    for (const auto& [name, value] : *text.variable_flags) options.variables.push_back({From::flag, name, value});
  auto job = jobspec::parse_job(text.source, "input.hcl", options);
  budget.spend(steps - evaluation.left(), steps - evaluation.left());
  if (!job) return std::unexpected("Failed to parse job: " + hcl::one_line(job.error()));
  return std::move(*job);
}

}  // namespace core::api
