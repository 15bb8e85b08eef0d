// Signs EC2 requests with the signer of core/cloud.
#pragma once

#include <string>

#include "core/base/time.hpp"
#include "core/cloud/aws_signature.hpp"
#include "core/world/calls.hpp"

namespace core::agent::clouds {

using cloud::AwsCredentials;

/// Adds the signature headers to an EC2 request.
inline void sign_for_ec2(world::CallHttp& call, const AwsCredentials& credentials, const std::string& region,
                         WallTime now) {
  cloud::sign_for_aws(call, credentials, region, "ec2", now);
}

}  // namespace core::agent::clouds
