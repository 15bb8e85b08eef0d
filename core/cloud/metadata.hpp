// The clouds whose instance metadata service the agent can read, and the addresses of those services.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "core/cloud/requests.hpp"
#include "core/world/calls.hpp"

namespace core::cloud {

struct CloudRow {
  std::string_view name;   // the value of `client.cloud`; "env_NAME" is the fingerprinter in Nomad's options
  std::string_view path;   // what follows the address in all requests
  const char* variable;    // the environment variable by which Nomad takes another address
  bool variable_has_path;  // the variable's value includes `path`
};
inline constexpr std::array cloud_rows{
    CloudRow{"aws", "/latest/", "AWS_EC2_METADATA_SERVICE_ENDPOINT", false},
    CloudRow{"azure", "/metadata/instance/", "AZURE_ENV_URL", true},
    CloudRow{"digitalocean", "/metadata/v1/", "DO_ENV_URL", true},
    CloudRow{"gce", "/computeMetadata/v1/instance/", "GCE_ENV_URL", true},
};
/// Returns null for an unknown name.
const CloudRow* find_cloud(std::string_view name);
/// Returns the cloud that sets a node attribute such as "unique.platform.aws.mac", or "" if none does.
std::string_view cloud_of_attribute(std::string_view attribute);

/// Returns MetadataService::url for a known cloud whose service is at `address` ("http://host:port"). An empty address
/// stands for the standard one.
std::string metadata_url(std::string_view cloud, std::string_view address);
/// Returns MetadataService::url for a known cloud from the value of its CloudRow::variable.
std::string metadata_url_from_variable(std::string_view cloud, std::string_view value);

/// Builds the request for `path`, with the headers that the cloud requires. The service must name a known cloud.
world::CallHttp metadata_request(const world::MetadataService& service, const std::string& path);

/// Requests a session token for version 2 of AWS's metadata service.
world::CallHttp aws_token_request(const world::MetadataService& service);
/// Requests `path` below "meta-data/". An empty token selects version 1 of the service.
world::CallHttp aws_metadata_request(const world::MetadataService& service, const std::string& token,
                                     const std::string& path);

}  // namespace core::cloud
