// Finds AWS credentials. The sources are, in order: the caller's own keys, the environment, the shared files, and the
// instance's IAM role. The first three need no request. For the role, read `aws_roles_path` and then aws_role_path()
// from the metadata service (metadata.hpp).
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "core/cloud/aws_signature.hpp"
#include "core/cloud/requests.hpp"

namespace core::cloud {

struct AwsSources {
  AwsCredentials given{};
  Environment environment{};
  std::string profile{};           // if set, `given` and the environment's keys are not used
  std::string credentials_file{};  // the contents of ~/.aws/credentials
  std::string config_file{};       // the contents of ~/.aws/config
};

/// Returns nullopt if no source has credentials. Fails if a named profile is missing or needs an unsupported feature.
std::expected<std::optional<AwsCredentials>, std::string> configured_aws_credentials(const AwsSources& sources);

/// What AWS's tools read besides credentials. A variable takes precedence over the profile.
struct AwsSettings {
  std::string region{};
  std::string s3_endpoint{};
  std::string ca_bundle{};
  bool verifies_checksums = true;
  bool is_dual_stack = false;
  bool is_fips = false;
};
AwsSettings aws_settings(const AwsSources& sources);

inline constexpr const char* aws_roles_path = "iam/security-credentials/";
/// Returns the metadata path of the credentials of the first role in the list.
std::string aws_role_path(std::string_view roles);
std::expected<AwsCredentials, std::string> aws_role_credentials(const Text& answer);

}  // namespace core::cloud
