// A provider discovers server addresses through a series of requests, each based on earlier responses. Each provider
// has its own file.
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/discovery_query.hpp"
#include "core/base/time.hpp"
#include "core/world/calls.hpp"
#include "core/world/work.hpp"

namespace core::agent::clouds {

/// The variables from `environment_names` that are set for the agent.
using Environment = std::map<std::string, std::string>;
/// The variables that providers read.
inline constexpr const char* environment_names[] = {"ARM_CLIENT_ID",
                                                    "ARM_CLIENT_SECRET",
                                                    "ARM_SUBSCRIPTION_ID",
                                                    "ARM_TENANT_ID",
                                                    "AWS_ACCESS_KEY_ID",
                                                    "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                                                    "AWS_SECRET_ACCESS_KEY",
                                                    "AWS_SESSION_TOKEN",
                                                    "AZURE_CLIENT_ID",
                                                    "AZURE_CLIENT_SECRET",
                                                    "AZURE_TENANT_ID",
                                                    "GCE_METADATA_HOST",
                                                    "GOOGLE_APPLICATION_CREDENTIALS"};

/// The operator's configuration of a provider.
struct Settings {
  base::DiscoveryQuery query;
  Environment environment;

  std::string variable(const std::string& name, std::string_view otherwise = "") const {
    const auto found = environment.find(name);
    return found == environment.end() || found->second.empty() ? std::string(otherwise) : found->second;
  }
};

/// The result of a request: the body of a 200 response, a successful program's output or a file's contents. On failure
/// it holds the error message.
using Text = std::expected<std::string, std::string>;

/// IP addresses or host names, with or without a port. An empty string stands for a machine without a suitable address,
/// and is skipped.
struct Listed {
  std::vector<std::string> hosts;
};
struct Failed {
  std::string error;
};
/// The next request (with its token unset) or the final result.
using Next = std::variant<Failed, Listed, world::CallHttp, world::RunProgram, world::ReadTaskFile>;

class Provider {
 public:
  virtual ~Provider() = default;
  virtual Next begin(WallTime now) = 0;
  /// Handles the response to the last request.
  virtual Next on(WallTime now, const Text& answer) = 0;
};

std::unique_ptr<Provider> make_aws(Settings settings);
std::unique_ptr<Provider> make_azure(Settings settings);
std::unique_ptr<Provider> make_digitalocean(Settings settings);
std::unique_ptr<Provider> make_gce(Settings settings);
std::unique_ptr<Provider> make_program(Settings settings);
std::unique_ptr<Provider> make_srv(Settings settings);

}  // namespace core::agent::clouds
