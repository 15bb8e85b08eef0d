#include "core/client/task/secret_program.hpp"
#include "core/describe/loose_json.hpp"
#include "core/model/event_reason.hpp"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

namespace core::client {
namespace {

constexpr Duration provider_timeout = std::chrono::seconds(60);
constexpr std::size_t longest_provider_error = 1024;
constexpr std::size_t longest_provider_version = 128;

std::expected<boost::json::object, std::string> provider_answer(const world::ProgramRan& ran) {
  if (!ran.error.empty()) return std::unexpected(ran.error);
  if (ran.output.size() > max_secret_bytes)
    return std::unexpected(fmt::format("output exceeds {} bytes", max_secret_bytes));
  if (ran.errors.size() > max_secret_bytes)
    return std::unexpected(fmt::format("standard error exceeds {} bytes", max_secret_bytes));
  if (ran.exit_code != 0) return std::unexpected(fmt::format("exit status {}", ran.exit_code));
  boost::json::value answer = describe::parse_or_null(ran.output);
  if (!answer.is_object()) return std::unexpected("output is not a JSON object");
  return std::move(answer.get_object());
}

// Field names are case-insensitive, as in Go, because a provider written in Go may print "Result". `name` must be
// lowercase.
const boost::json::value* answer_field(const boost::json::object& answer, std::string_view name) {
  const auto is_same = [](unsigned char given, char wanted) { return std::tolower(given) == wanted; };
  for (const auto& field : answer)
    if (!field.value().is_null() && std::ranges::equal(field.key(), name, is_same)) return &field.value();
  return nullptr;
}

bool is_provider_version(std::string_view text) {
  if (text.starts_with('v')) text.remove_prefix(1);
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '+' || c == '~';
  };
  return !text.empty() && text.size() <= longest_provider_version && text.front() >= '0' && text.front() <= '9' &&
         std::ranges::all_of(text, is_allowed);
}

// Returns the error quoted, on one line, and truncated at a character boundary.
std::string quoted_provider_error(std::string_view text) {
  constexpr unsigned continuation_mask = 0xC0;
  constexpr unsigned continuation = 0x80;
  std::size_t end = std::min(text.size(), longest_provider_error);
  while (end > 0 && end < text.size() && (static_cast<unsigned char>(text[end]) & continuation_mask) == continuation)
    --end;
  return boost::json::serialize(boost::json::value(text.substr(0, end)));
}

}  // namespace

world::RunProgram secret_fingerprint_call(const std::string& program) {
  return {.argv = {program, "fingerprint"},
          .env = {{"CPI_OPERATION", "fingerprint"}},
          .timeout = provider_timeout,
          .output_limit = max_secret_bytes + 1,
          .ends_at_limit = true};
}

world::RunProgram secret_fetch_call(const std::string& program, const std::string& path,
                                    std::map<std::string, std::string> env) {
  env["CPI_OPERATION"] = "fetch";
  return {.argv = {program, "fetch", path},
          .env = std::move(env),
          .timeout = provider_timeout,
          .output_limit = max_secret_bytes + 1,
          .ends_at_limit = true};
}

std::expected<std::string, std::string> read_secret_fingerprint(const world::ProgramRan& ran) {
  const auto answer = provider_answer(ran);
  if (!answer) return std::unexpected(answer.error());
  const boost::json::value* const type = answer_field(*answer, "type");
  if (type == nullptr || !type->is_string() || type->get_string() != "secrets")
    return std::unexpected("the plugin type is not \"secrets\"");
  const boost::json::value* const version = answer_field(*answer, "version");
  if (version == nullptr || !version->is_string() || !is_provider_version(version->get_string()))
    return std::unexpected("the plugin did not report a valid version, such as \"1.0.0\"");
  return std::string(version->get_string());
}

std::expected<SecretItems, std::string> read_fetched_secret(const world::ProgramRan& ran, const std::string& provider,
                                                            const std::string& secret) {
  const auto failed = [&](std::string_view why) {
    return std::unexpected(
        model::provider_failed.with(fmt::format(R"("{}" for secret "{}": {})", provider, secret, why)));
  };
  const auto answer = provider_answer(ran);
  if (!answer) return failed(answer.error());
  if (const boost::json::value* const error = answer_field(*answer, "error")) {
    if (!error->is_string()) return failed("the \"error\" field is not a string");
    return std::unexpected(fmt::format("provider \"{}\" for secret \"{}\" response contained error: {}", provider,
                                       secret, quoted_provider_error(error->get_string())));
  }
  SecretItems items;
  const boost::json::value* const result = answer_field(*answer, "result");
  if (result == nullptr) return items;
  if (!result->is_object()) return failed("the \"result\" field is not an object");
  for (const auto& item : result->get_object()) {
    if (!item.value().is_string() && !item.value().is_null()) return failed("the values in \"result\" must be strings");
    items.emplace(item.key(), item.value().is_null() ? "" : std::string(item.value().get_string()));
  }
  return items;
}

}  // namespace core::client
