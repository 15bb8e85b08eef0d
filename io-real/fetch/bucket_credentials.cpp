#include "io-real/fetch/bucket_credentials.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>

#include "core/base/text.hpp"
#include "core/cloud/aws_credentials.hpp"
#include "core/cloud/google_credentials.hpp"
#include "core/cloud/metadata.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

namespace cloud = core::cloud;
using core::artifact::Source;
using FoundCredentials = std::expected<cloud::StoreCredentials, Report>;

constexpr std::size_t max_credentials_bytes = 1024 * 1024;

struct CredentialFile {
  Source::Kind kind;
  const char* variable;  // names another path
  const char* name;      // relative to the home directory
};
constexpr CredentialFile aws_keys_file{Source::Kind::s3, "AWS_SHARED_CREDENTIALS_FILE", ".aws/credentials"};
constexpr CredentialFile aws_config_file{Source::Kind::s3, "AWS_CONFIG_FILE", ".aws/config"};
constexpr CredentialFile google_key_file{Source::Kind::gcs, "GOOGLE_APPLICATION_CREDENTIALS",
                                         ".config/gcloud/application_default_credentials.json"};

// Whether an entry such as "d:r:/root/.aws" allows reading `path`.
bool allows_reading(std::string_view extra, const std::string& path) {
  const std::size_t end = extra.find(":/");
  if (end == std::string_view::npos || !extra.substr(0, end).contains('r')) return false;
  std::string allowed(extra.substr(end + 1));
  if (!allowed.ends_with('/')) allowed += '/';
  return (path + '/').starts_with(allowed);
}

std::optional<std::string> read_copy(const std::string& home, const CredentialFile& file) {
  return host::read_small_file(home + '/' + file.name, max_credentials_bytes);
}

// Keeps the status, by which the client decides whether to retry.
std::unexpected<Report> failure_of(std::string_view what, Report report) {
  report.error = std::string(what) + ": " + report.error;
  return std::unexpected(std::move(report));
}

FoundCredentials aws_instance_credentials(HttpSession& http, const core::world::MetadataService& service) {
  constexpr std::string_view failed = "failed to get the instance's credentials";
  const bool has_token = http.call(cloud::aws_token_request(service), max_credentials_bytes).error.empty();
  const std::string token = has_token ? http.response().body : "";
  Report report = http.call(cloud::aws_metadata_request(service, token, cloud::aws_roles_path), max_credentials_bytes);
  if (report.status == 404) return cloud::StoreCredentials{};  // the instance has no role
  if (!report.error.empty()) return failure_of(failed, report);
  const std::string path = cloud::aws_role_path(http.response().body);
  report = http.call(cloud::aws_metadata_request(service, token, path), max_credentials_bytes);
  if (!report.error.empty()) return failure_of(failed, report);
  auto credentials = cloud::aws_role_credentials(http.response().body);
  if (!credentials) return failure_of(failed, {credentials.error()});
  return cloud::StoreCredentials{.aws = std::move(*credentials)};
}

FoundCredentials aws_credentials(HttpSession& http, const Order& order, const core::artifact::ObjectLocation& object,
                                 const std::string& home) {
  auto configured = cloud::configured_aws_credentials(aws_sources(order, object, home));
  if (!configured) {
    const bool has_files = read_copy(home, aws_keys_file) || read_copy(home, aws_config_file);
    return std::unexpected(
        Report{configured.error() +
               (has_files ? "" : ": add the agent's ~/.aws to client.artifact.filesystem_isolation_extra_paths")});
  }
  if (*configured || order.artifact.instance.cloud != "aws" ||
      core::base::lower_case(cloud::variable(order.env, "AWS_EC2_METADATA_DISABLED")) == "true")
    return cloud::StoreCredentials{.aws = std::move(*configured)};
  return aws_instance_credentials(http, order.artifact.instance);
}

FoundCredentials google_credentials(HttpSession& http, const Order& order, const std::string& home) {
  constexpr std::string_view failed = "failed to get a Google access token";
  if (std::string token = cloud::variable(order.env, "GOOGLE_OAUTH_ACCESS_TOKEN"); !token.empty())
    return cloud::StoreCredentials{.google_token = std::move(token)};
  Report report;
  if (const auto file = read_copy(home, google_key_file)) {
    auto request =
        cloud::google_token_request(*file, "https://www.googleapis.com/auth/devstorage.read_only", signing_time());
    if (!request)
      return failure_of(failed, {"the credentials file has neither a service account key nor user credentials"});
    request->to_service = true;
    report = http.call(*request, max_credentials_bytes);
  } else if (const std::string path = cloud::variable(order.env, google_key_file.variable); !path.empty()) {
    return failure_of(failed, {"cannot read " + path});
  } else if (order.artifact.instance.cloud == "gce") {
    report = http.call(cloud::metadata_request(order.artifact.instance, cloud::gce_token_path), max_credentials_bytes);
    if (report.status == 404) return cloud::StoreCredentials{};  // the instance has no service account
  } else {
    return cloud::StoreCredentials{};
  }
  if (!report.error.empty()) return failure_of(failed, report);
  auto token = cloud::access_token_of(http.response().body);
  if (!token) return failure_of(failed, {"the response has none"});
  return cloud::StoreCredentials{.google_token = std::move(*token)};
}

}  // namespace

std::vector<HomeFile> credential_files(const Order& order, const Source& source) {
  std::vector<HomeFile> files;
  for (const CredentialFile& file : {aws_keys_file, aws_config_file, google_key_file}) {
    if (file.kind != source.kind) continue;
    const std::string usual = order.home + '/' + file.name;
    const auto allows = [&](const std::string& extra) { return allows_reading(extra, usual); };
    if (std::string named = cloud::variable(order.env, file.variable); !named.empty())
      files.push_back({std::move(named), file.name});
    else if (!order.home.empty() && (!order.isolate || std::ranges::any_of(order.extra_paths, allows)))
      files.push_back({usual, file.name});
  }
  return files;
}

FoundCredentials find_credentials(HttpSession& http, const Order& order, const Source& source,
                                  const std::string& home) {
  return source.kind == Source::Kind::s3 ? aws_credentials(http, order, source.object, home)
                                         : google_credentials(http, order, home);
}

core::WallTime signing_time() {
  return {std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count()};
}

cloud::AwsSources aws_sources(const Order& order, const core::artifact::ObjectLocation& object,
                              const std::string& home) {
  return {.given = {object.access_key_id, object.access_key_secret, object.access_token},
          .environment = order.env,
          .profile = object.profile,
          .credentials_file = read_copy(home, aws_keys_file).value_or(""),
          .config_file = read_copy(home, aws_config_file).value_or("")};
}

}  // namespace io_real::fetch
