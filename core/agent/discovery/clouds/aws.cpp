// Implements provider=aws, which finds the running EC2 instances that have a given tag.
#include <optional>
#include <utility>

#include "core/agent/discovery/clouds/aws_signature.hpp"
#include "core/agent/discovery/clouds/provider.hpp"
#include "core/agent/discovery/clouds/requests.hpp"
#include "core/agent/discovery/clouds/xml.hpp"
#include "core/cloud/aws_credentials.hpp"
#include "core/cloud/metadata.hpp"
#include "core/template/text.hpp"

namespace core::agent::clouds {
namespace {

std::string without_last_slash(const std::string& url) {
  return std::string(templates::trim_any(url, "/", false, true));
}

std::optional<AwsCredentials> given_credentials(const Settings& settings) {
  const base::DiscoveryQuery& query = settings.query;
  return cloud::configured_aws_credentials(
             {.given = {query.get("access_key_id"), query.get("secret_access_key"), query.get("session_token")},
              .environment = settings.environment})
      .value_or(std::nullopt);
}

class Aws final : public Provider {
 public:
  explicit Aws(Settings settings)
      : settings_(std::move(settings)),
        region_(settings_.query.get("region")),
        credentials_(given_credentials(settings_)) {}

  Next begin(WallTime now) override {
    if (settings_.query.get("service") == "ecs") return Failed{"service=ecs is not supported"};
    if (settings_.query.get("tag_key").empty()) return Failed{"tag_key and tag_value are required"};
    if (!region_.empty() && credentials_) return ask_for_page(now, "");
    asked_ = Asked::metadata_token;
    return cloud::aws_token_request(metadata_service());
  }

  Next on(WallTime now, const Text& answer) override {
    switch (asked_) {
      case Asked::metadata_token:
        // Version 2 of the metadata service requires a token. Without one, fall back to version 1.
        metadata_token_ = answer.value_or("");
        break;
      case Asked::region:
        if (!answer || answer->empty())
          return Failed{"region is not set and could not be read from the instance metadata: " +
                        (answer ? "the response is empty" : answer.error())};
        region_ = *answer;
        break;
      case Asked::role:
        if (!answer)
          return Failed{"no credentials are configured, and the instance has no IAM role: " + answer.error()};
        return ask_metadata(Asked::credentials, cloud::aws_role_path(*answer));
      case Asked::credentials: {
        const auto found = cloud::aws_role_credentials(answer);
        if (!found) return Failed{found.error()};
        credentials_ = *found;
        break;
      }
      case Asked::page:
        return answer ? on_page(now, *answer) : Failed{answer.error()};
    }
    if (region_.empty()) return ask_metadata(Asked::region, "placement/region");
    return credentials_ ? ask_for_page(now, "") : ask_metadata(Asked::role, cloud::aws_roles_path);
  }

 private:
  enum class Asked { metadata_token, region, role, credentials, page };

  // The query names the provider, which permits the use of its metadata service.
  world::MetadataService metadata_service() const {
    const std::string address = settings_.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT");
    return {"aws", cloud::metadata_url("aws", address)};
  }

  Next ask_metadata(Asked what, const std::string& path) {
    asked_ = what;
    return cloud::aws_metadata_request(metadata_service(), metadata_token_, path);
  }

  Next ask_for_page(WallTime now, const std::string& page_token) {
    const base::DiscoveryQuery& query = settings_.query;
    const std::string endpoint =
        query.get("endpoint", "https://ec2." + region_ + ".amazonaws.com" + (region_.starts_with("cn-") ? ".cn" : ""));
    if (!endpoint.contains("://")) return Failed{"endpoint is not a URL"};
    std::map<std::string, std::string> fields{{"Action", "DescribeInstances"},
                                              {"Version", "2016-11-15"},
                                              {"Filter.1.Name", "tag:" + query.get("tag_key")},
                                              {"Filter.1.Value.1", query.get("tag_value")},
                                              {"Filter.2.Name", "instance-state-name"},
                                              {"Filter.2.Value.1", "running"}};
    if (!page_token.empty()) fields["NextToken"] = page_token;
    asked_ = Asked::page;
    world::CallHttp call = form_post(without_last_slash(endpoint) + '/', fields);
    sign_for_ec2(call, *credentials_, region_, now);
    return call;
  }

  Next on_page(WallTime now, const std::string& page) {
    const std::string type = settings_.query.get("addr_type");
    const std::string address = type == "public_v6"   ? "networkInterfaceSet/item/ipv6AddressesSet/item/ipv6Address"
                                : type == "public_v4" ? "ipAddress"
                                                      : "privateIpAddress";
    const auto hosts = xml_texts(page, "DescribeInstancesResponse/reservationSet/item/instancesSet/item/" + address);
    const auto next = xml_texts(page, "DescribeInstancesResponse/nextToken");
    if (!hosts || !next) return Failed{"the response is not valid XML"};
    listed_.hosts.insert(listed_.hosts.end(), hosts->begin(), hosts->end());
    return next->empty() || next->front().empty() ? listed_ : ask_for_page(now, next->front());
  }

  Settings settings_;
  std::string region_;
  std::optional<AwsCredentials> credentials_;
  std::string metadata_token_;
  Asked asked_ = Asked::page;
  Listed listed_;
};

}  // namespace

std::unique_ptr<Provider> make_aws(Settings settings) { return std::make_unique<Aws>(std::move(settings)); }

}  // namespace core::agent::clouds
