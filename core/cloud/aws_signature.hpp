// Signs requests with AWS Signature Version 4.
#pragma once

#include <string>

#include "core/base/time.hpp"
#include "core/world/calls.hpp"

namespace core::cloud {

struct AwsCredentials {
  std::string key_id;
  std::string secret;
  std::string session_token;  // only for temporary credentials
};

/// Adds the signature headers for `service` ("ec2", "s3"). The URL must be in canonical form: it has a path, all
/// reserved characters are escaped, and the query parameters are sorted.
void sign_for_aws(world::CallHttp& call, const AwsCredentials& credentials, const std::string& region,
                  const std::string& service, WallTime now);

}  // namespace core::cloud
