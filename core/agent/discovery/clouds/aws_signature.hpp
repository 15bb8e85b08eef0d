// AWS Signature Version 4.
#pragma once

#include <string>

#include "core/base/time.hpp"
#include "core/world/calls.hpp"

namespace core::agent::clouds {

struct AwsCredentials {
  std::string key_id;
  std::string secret;
  std::string session_token;  // of temporary ones
};

/// Adds the headers that sign a request to EC2. Its URL is "scheme://host/": all that it says is in the body.
void sign_for_ec2(world::CallHttp& call, const AwsCredentials& credentials, const std::string& region, WallTime now);

}  // namespace core::agent::clouds
