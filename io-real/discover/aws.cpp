// provider=aws: running EC2 instances with a tag.
#include <optional>
#include <sstream>

#include <boost/property_tree/ptree.hpp>
#include <boost/property_tree/xml_parser.hpp>

#include "core/template/text.hpp"
#include "io-real/discover/aws_signature.hpp"
#include "io-real/discover/cloud.hpp"
#include "io-real/discover/providers.hpp"

namespace io_real::discover {
namespace {

using Xml = boost::property_tree::ptree;

std::string without_last_slash(const std::string& url) {
  return std::string(core::templates::trim_any(url, "/", false, true));
}

/// The instance's metadata service. Version 2 wants a token first; where none is given out, version 1 is tried.
class InstanceMetadata {
 public:
  HttpCall about(const std::string& path) {
    if (!token_)
      token_ = fetch_text({.method = "PUT",
                           .url = url_ + "/latest/api/token",
                           .headers = {{"X-aws-ec2-metadata-token-ttl-seconds", "300"}}})
                   .value_or("");
    HttpCall call{.url = url_ + "/latest/meta-data/" + path};
    if (!token_->empty()) call.headers["X-aws-ec2-metadata-token"] = *token_;
    return call;
  }

 private:
  std::string url_ = without_last_slash(from_environment("AWS_EC2_METADATA_SERVICE_ENDPOINT", link_local_metadata));
  std::optional<std::string> token_;
};

std::expected<AwsCredentials, std::string> aws_credentials(const Query& query, InstanceMetadata& metadata) {
  const AwsCredentials given[] = {
      {query.get("access_key_id"), query.get("secret_access_key"), query.get("session_token")},
      {from_environment("AWS_ACCESS_KEY_ID"), from_environment("AWS_SECRET_ACCESS_KEY"),
       from_environment("AWS_SESSION_TOKEN")}};
  for (const AwsCredentials& one : given)
    if (!one.key_id.empty() && !one.secret.empty()) return one;
  const std::string roles = "iam/security-credentials/";
  const Text role = fetch_text(metadata.about(roles));
  if (!role) return std::unexpected("no credentials are given, and the instance has no role: " + role.error());
  const auto found = fetch_json(metadata.about(roles + role->substr(0, role->find('\n'))));
  if (!found) return std::unexpected(found.error());
  return AwsCredentials{text_at(*found, "/AccessKeyId"), text_at(*found, "/SecretAccessKey"),
                        text_at(*found, "/Token")};
}

// The texts at a path of elements, each of which may be there many times.
void collect_texts(const Xml& element, std::string_view path, std::vector<std::string>& out) {
  const std::size_t slash = path.find('/');
  for (const auto& [name, child] : element) {
    if (name != path.substr(0, slash)) continue;
    if (slash == std::string_view::npos)
      out.push_back(child.data());
    else
      collect_texts(child, path.substr(slash + 1), out);
  }
}

// Gives the token of the next page.
Text read_instances(const std::string& body, const std::string& address_type, std::vector<std::string>& out) {
  Xml page;
  try {
    std::istringstream in(body);
    boost::property_tree::read_xml(in, page);
  } catch (const boost::property_tree::ptree_error&) {
    return std::unexpected("the answer is not XML");
  }
  const std::string address = address_type == "public_v6" ? "networkInterfaceSet/item/ipv6AddressesSet/item/ipv6Address"
                              : address_type == "public_v4" ? "ipAddress"
                                                            : "privateIpAddress";
  collect_texts(page, "DescribeInstancesResponse/reservationSet/item/instancesSet/item/" + address, out);
  return page.get("DescribeInstancesResponse.nextToken", "");
}

}  // namespace

Listed from_aws(const Query& query) {
  if (query.get("service") == "ecs") return std::unexpected("service=ecs is not supported");
  if (query.get("tag_key").empty()) return std::unexpected("tag_key and tag_value are required");
  InstanceMetadata metadata;
  const Text region =
      query.get("region").empty() ? fetch_text(metadata.about("placement/region")) : query.get("region");
  if (!region) return std::unexpected("no region is given, and the instance does not tell it: " + region.error());
  const auto credentials = aws_credentials(query, metadata);
  if (!credentials) return std::unexpected(credentials.error());
  const std::string endpoint =
      query.get("endpoint", "https://ec2." + *region + ".amazonaws.com" + (region->starts_with("cn-") ? ".cn" : ""));
  if (!endpoint.contains("://")) return std::unexpected("endpoint is not a URL");
  std::map<std::string, std::string> fields{{"Action", "DescribeInstances"},
                                            {"Version", "2016-11-15"},
                                            {"Filter.1.Name", "tag:" + query.get("tag_key")},
                                            {"Filter.1.Value.1", query.get("tag_value")},
                                            {"Filter.2.Name", "instance-state-name"},
                                            {"Filter.2.Value.1", "running"}};
  std::vector<std::string> out;
  for (int count = 0; count < max_pages; ++count) {
    HttpCall call = form_post(without_last_slash(endpoint) + '/', fields);
    sign_for_ec2(call, *credentials, *region, std::time(nullptr));
    const Text body = fetch_text(std::move(call));
    if (!body) return std::unexpected(body.error());
    const Text next = read_instances(*body, query.get("addr_type"), out);
    if (!next) return std::unexpected(next.error());
    if (next->empty()) return out;
    fields["NextToken"] = *next;
  }
  return std::unexpected(endless_list);
}

}  // namespace io_real::discover
