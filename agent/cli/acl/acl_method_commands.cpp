// Implements the `nomad acl auth-method` commands.
#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "agent/cli/acl/acl_format.hpp"
#include "agent/cli/commands.hpp"
#include "agent/cli/files.hpp"
#include "core/describe/text.hpp"

namespace agent::cli {
namespace {

constexpr std::string_view method_argument = "<acl_auth_method_name>";

std::string auth_method_path(const std::string& name) { return "/v1/acl/auth-method/" + url_escaped(name); }

std::string upper_case(std::string text) {
  std::ranges::transform(text, text.begin(),
                         [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; });
  return text;
}

struct MethodFlags {
  std::optional<std::string> type, locality, name_format, config;
  std::optional<bool> is_default;
  std::optional<core::Duration> max_ttl;

  void add_to(Call& call) {
    call.flags.add("type", type, "Type of the auth method: OIDC or JWT.", "type");
    call.flags.add("max-token-ttl", "duration",
                   "Lifetime of the tokens that the auth method creates, such as 30m or 8h.",
                   [this](std::string_view value) -> std::expected<void, std::string> {
                     max_ttl = core::describe::parse_duration(value);
                     if (!max_ttl) return std::unexpected("parse error");
                     return {};
                   });
    call.flags.add("token-locality", locality,
                   "Whether tokens are valid in this region (local) or in all regions (global).", "where");
    call.flags.add("token-name-format", name_format,
                   "Format of token names. Default ${auth_method_type}-${auth_method_name}.", "format");
    call.flags.add("default", is_default, "Make this the default auth method for logins.");
    call.flags.add("config", config,
                   "Auth method configuration as JSON. Use @PATH to read a file, or \"-\" for standard input.", "json");
    call.formats();
  }

  /// Writes the flag values into `method`. On error, prints a message and returns the exit code. If `all` is true,
  /// every required flag must be set.
  std::expected<void, int> write(Call& call, boost::json::object& method, bool all) const {
    const auto is_one_of = [](const std::string& text, std::string_view a, std::string_view b) {
      return text == a || text == b;
    };
    if ((all || locality) && !is_one_of(locality.value_or(""), "local", "global"))
      return std::unexpected(call.fail("Token locality must be set to either 'local' or 'global'"));
    if (!all && type && !is_one_of(upper_case(*type), "OIDC", "JWT")) return std::unexpected(wrong_type(call));
    if ((all || max_ttl) && max_ttl.value_or(core::Duration{}) <= core::Duration{})
      return std::unexpected(
          call.fail("Max token TTL must be set to a value between min and max TTL configured for the server."));
    if (all && !is_one_of(upper_case(type.value_or("")), "OIDC", "JWT")) return std::unexpected(wrong_type(call));
    if (all && config.value_or("").empty())
      return std::unexpected(call.fail("Must provide ACL auth method config in JSON format"));
    if (locality) method["TokenLocality"] = *locality;
    if (name_format) method["TokenNameFormat"] = *name_format;
    if (type) method["Type"] = upper_case(*type);
    if (max_ttl) method["MaxTokenTTL"] = go_duration(max_ttl->count());
    if (is_default) method["Default"] = *is_default;
    if (config.value_or("").empty()) return {};
    auto settings = read_config(call);
    if (!settings) return std::unexpected(settings.error());
    method["Config"] = std::move(*settings);
    return {};
  }

 private:
  static int wrong_type(Call& call) { return call.fail("ACL auth method type must be set to 'OIDC' or 'JWT'"); }

  std::expected<Json, int> read_config(Call& call) const {
    std::string bytes = *config;
    if (bytes == "-" || bytes.starts_with('@')) {
      auto read = read_input(call.io(), bytes == "-" ? bytes : bytes.substr(1));
      if (!read) return std::unexpected(call.fail("Error loading configuration: Failed to read file: " + read.error()));
      bytes = std::move(*read);
    }
    auto settings = parse_json_file(std::move(bytes));
    if (!settings) return std::unexpected(call.fail("Unable to parse config: " + settings.error()));
    if (!settings->is_object()) return std::unexpected(call.fail("Unable to parse config: it must be a JSON object"));
    return std::move(*settings);
  }
};

}  // namespace

int auth_method_create(Call& call) {
  MethodFlags flags;
  std::string name;
  call.flags.add("name", name, "Name, of up to 128 letters, digits and hyphens.", "name");
  flags.add_to(call);
  if (!call.parse_flags_only()) return call.exit();
  if (name.empty()) return call.fail("ACL auth method name must be specified using the -name flag");
  boost::json::object method{{"Name", name}};
  if (const auto written = flags.write(call, method, true); !written) return written.error();
  const Json body = std::move(method);
  const auto made = call.api().put("/v1/acl/auth-method", {}, &body);
  if (!made) return call.fail("Error creating ACL auth method: " + made.error().text);
  return call.print(without_hash(*made), format_auth_method(*made, call.paint()));
}

int auth_method_delete(Call& call) {
  if (!call.parse_one(method_argument)) return call.exit();
  const auto done = call.api().remove(auth_method_path(call.args[0]));
  if (!done) return call.fail("Error deleting ACL auth method: " + done.error().text);
  call.output(fmt::format("ACL auth method {} successfully deleted", call.args[0]));
  return 0;
}

int auth_method_info(Call& call) {
  call.formats();
  if (!call.parse_one(method_argument)) return call.exit();
  const auto method = call.api().get(auth_method_path(call.args[0]));
  if (!method) return call.fail("Error reading ACL auth method: " + method.error().text);
  return call.print(without_hash(*method), format_auth_method(*method, call.paint()));
}

int auth_method_list(Call& call) {
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const auto methods = call.api().get("/v1/acl/auth-methods");
  if (!methods) return call.fail("Error listing ACL auth methods: " + methods.error().text);
  return call.print(without_hash(*methods), format_auth_methods(*methods));
}

int auth_method_update(Call& call) {
  MethodFlags flags;
  flags.add_to(call);
  if (!call.parse_one(method_argument)) return call.exit();
  const auto method = call.api().get(auth_method_path(call.args[0]));
  if (!method) return call.fail("Error when retrieving ACL auth method: " + method.error().text);
  if (!flags.type && !flags.locality && !flags.name_format && !flags.max_ttl && !flags.config && !flags.is_default)
    return call.fail("Please provide at least one flag to update the ACL auth method");
  boost::json::object changed;
  if (method->is_object()) changed = method->as_object();
  changed.erase("Hash");
  if (const auto written = flags.write(call, changed, false); !written) return written.error();
  const Json body = std::move(changed);
  const auto done = call.api().put(auth_method_path(call.args[0]), {}, &body);
  if (!done) return call.fail("Error updating ACL auth method: " + done.error().text);
  return call.print(without_hash(*done), format_auth_method(*done, call.paint()));
}

}  // namespace agent::cli
