#include "core/cloud/aws_credentials.hpp"

#include <map>

#include "core/artifact/url.hpp"
#include "core/template/text.hpp"

namespace core::cloud {
namespace {

using Profile = std::map<std::string, std::string>;

std::string_view without_spaces(std::string_view text) { return templates::trim_any(text, " \t\r", true, true); }

// A comment after a value starts with white space.
std::string_view without_comment(std::string_view line) {
  for (const std::string_view start : {" #", " ;", "\t#", "\t;"}) line = line.substr(0, line.find(start));
  return without_spaces(line);
}

// Adds the settings of the INI section "[NAME]" or "[profile NAME]". Returns false if there is no such section.
bool read_profile(std::string_view file, std::string_view name, Profile& profile) {
  constexpr std::string_view prefix = "profile ";
  bool is_found = false;
  bool is_inside = false;
  std::string parent;  // a key without a value, followed by indented settings
  for (const std::string& whole : templates::split(file, "\n")) {
    const std::string_view line = without_comment(whole);
    if (line.starts_with('[')) {
      std::string_view section = templates::trim_any(line, "[] \t", true, true);
      if (section.starts_with(prefix)) section = without_spaces(section.substr(prefix.size()));
      is_inside = section == name;
      parent.clear();
      is_found = is_found || is_inside;
    } else if (const std::size_t equals = line.find('='); is_inside && equals != std::string_view::npos) {
      const std::string key = artifact::lowered(without_spaces(line.substr(0, equals)));
      const std::string_view value = templates::trim_any(line.substr(equals + 1), " \t\"'", true, true);
      if (whole.front() != ' ' && whole.front() != '\t') parent = value.empty() ? key + '.' : "";
      profile[value.empty() ? key : parent + key] = value;
    }
  }
  return is_found;
}

std::string first_variable(const Environment& environment, std::initializer_list<const char*> names) {
  for (const char* const name : names)
    if (std::string value = variable(environment, name); !value.empty()) return value;
  return "";
}

std::string profile_name(const AwsSources& sources) {
  const std::string named = sources.profile.empty()
                                ? first_variable(sources.environment, {"AWS_PROFILE", "AWS_DEFAULT_PROFILE"})
                                : sources.profile;
  return named.empty() ? "default" : named;
}

bool is_complete(const AwsCredentials& one) { return !one.key_id.empty() && !one.secret.empty(); }

}  // namespace

std::expected<std::optional<AwsCredentials>, std::string> configured_aws_credentials(const AwsSources& sources) {
  const Environment& environment = sources.environment;
  AwsCredentials of_environment{first_variable(environment, {"AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY"}),
                                first_variable(environment, {"AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY"}),
                                variable(environment, "AWS_SESSION_TOKEN")};
  if (sources.profile.empty() && is_complete(sources.given)) return sources.given;
  if (sources.profile.empty() && is_complete(of_environment)) return of_environment;

  const std::string name = profile_name(sources);
  Profile profile;
  const bool in_config = read_profile(sources.config_file, name, profile);
  const bool in_credentials = read_profile(sources.credentials_file, name, profile);
  if (!in_config && !in_credentials && name != "default")
    return std::unexpected("the AWS profile \"" + name + "\" was not found");
  for (const char* const setting : {"role_arn", "credential_process", "sso_session", "sso_start_url"})
    if (profile.contains(setting))
      return std::unexpected("the AWS profile \"" + name + "\" uses " + setting + ", which is not supported");
  const AwsCredentials of_profile{profile["aws_access_key_id"], profile["aws_secret_access_key"],
                                  profile["aws_session_token"]};
  return is_complete(of_profile) ? std::optional(of_profile) : std::nullopt;
}

AwsSettings aws_settings(const AwsSources& sources) {
  Profile profile;
  read_profile(sources.config_file, profile_name(sources), profile);
  read_profile(sources.credentials_file, profile_name(sources), profile);
  read_profile(sources.config_file, "services " + profile["services"], profile);
  const auto setting = [&](const char* key, std::initializer_list<const char*> variables) {
    const std::string value = first_variable(sources.environment, variables);
    return value.empty() ? profile[key] : value;
  };
  const auto is = [&](std::string_view value, const char* key, const char* name) {
    return artifact::lowered(setting(key, {name})) == value;
  };
  AwsSettings out{
      .region = setting("region", {"AWS_REGION", "AWS_DEFAULT_REGION"}),
      .s3_endpoint = setting("s3.endpoint_url", {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"}),
      .ca_bundle = setting("ca_bundle", {"AWS_CA_BUNDLE"}),
      .verifies_checksums = !is("when_required", "response_checksum_validation", "AWS_RESPONSE_CHECKSUM_VALIDATION"),
      .is_dual_stack = is("true", "use_dualstack_endpoint", "AWS_USE_DUALSTACK_ENDPOINT"),
      .is_fips = is("true", "use_fips_endpoint", "AWS_USE_FIPS_ENDPOINT")};
  if (out.s3_endpoint.empty()) out.s3_endpoint = profile["endpoint_url"];
  if (is("true", "ignore_configured_endpoint_urls", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")) out.s3_endpoint.clear();
  return out;
}

std::string aws_role_path(std::string_view roles) {
  return aws_roles_path + artifact::escaped_where_needed(without_spaces(roles.substr(0, roles.find('\n'))));
}

std::expected<AwsCredentials, std::string> aws_role_credentials(const Text& answer) {
  const auto found = json_of(answer);
  if (!found) return std::unexpected(found.error());
  AwsCredentials credentials{text_at(*found, "/AccessKeyId"), text_at(*found, "/SecretAccessKey"),
                             text_at(*found, "/Token")};
  if (!is_complete(credentials)) return std::unexpected("the instance's IAM role has no credentials");
  return credentials;
}

}  // namespace core::cloud
