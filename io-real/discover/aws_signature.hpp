// AWS Signature Version 4.
#pragma once

#include <ctime>
#include <string>

#include "io-real/net/http/http_client.hpp"

namespace io_real::discover {

struct AwsCredentials {
  std::string key_id;
  std::string secret;
  std::string session_token;  // of temporary ones
};

/// Adds the headers that sign a request to EC2. Its URL is "scheme://host/": all that it says is in the body.
void sign_for_ec2(net::http::HttpCall& call, const AwsCredentials& credentials, const std::string& region,
                  std::time_t now);

}  // namespace io_real::discover
