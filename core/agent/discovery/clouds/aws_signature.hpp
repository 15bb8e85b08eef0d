// Signs requests with AWS Signature Version 4.
#pragma once

#include <string>

#include "core/base/time.hpp"
#include "core/world/calls.hpp"

namespace core::agent::clouds {

struct AwsCredentials {
  std::string key_id;
  std::string secret;
  std::string session_token;  // only for temporary credentials
};

/// Adds the signature headers to an EC2 request. The URL must be "scheme://host/", with all parameters in the body.
void sign_for_ec2(world::CallHttp& call, const AwsCredentials& credentials, const std::string& region, WallTime now);

}  // namespace core::agent::clouds
