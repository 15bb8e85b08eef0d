// provider=azure: network interfaces with a tag, or those of a scale set.
#include <fmt/format.h>

#include "core/base/url.hpp"
#include "io-real/discover/cloud.hpp"
#include "io-real/discover/providers.hpp"

namespace io_real::discover {
namespace {

using core::base::url_escaped;

// Of a service principal if one is given, else of the machine's managed identity.
Text azure_token(const Query& query, const std::string& resource) {
  const std::string tenant =
      query.get("tenant_id", from_environment("ARM_TENANT_ID", from_environment("AZURE_TENANT_ID")));
  const std::string client =
      query.get("client_id", from_environment("ARM_CLIENT_ID", from_environment("AZURE_CLIENT_ID")));
  const std::string secret =
      query.get("secret_access_key", from_environment("ARM_CLIENT_SECRET", from_environment("AZURE_CLIENT_SECRET")));
  if (!tenant.empty() && !client.empty() && !secret.empty())
    return fetch_token(
        form_post(fmt::format("{}/{}/oauth2/token", query.get("login_endpoint", "https://login.microsoftonline.com"),
                              url_escaped(tenant)),
                  {{"grant_type", "client_credentials"},
                   {"client_id", client},
                   {"client_secret", secret},
                   {"resource", resource}}));
  return fetch_token({.url = fmt::format("{}/metadata/identity/oauth2/token?api-version=2018-02-01&resource={}{}",
                                         query.get("login_endpoint", link_local_metadata), url_escaped(resource),
                                         client.empty() ? "" : "&client_id=" + url_escaped(client)),
                      .headers = {{"Metadata", "true"}}});
}

}  // namespace

Listed from_azure(const Query& query) {
  const std::string subscription = query.get("subscription_id", from_environment("ARM_SUBSCRIPTION_ID"));
  if (subscription.empty()) return std::unexpected("subscription_id is required");
  const bool by_tag = !query.get("tag_name").empty() && !query.get("tag_value").empty();
  const bool by_set = !query.get("resource_group").empty() && !query.get("vm_scale_set").empty();
  if (by_tag == by_set)
    return std::unexpected("either tag_name and tag_value, or resource_group and vm_scale_set are required");
  const std::string endpoint = query.get("endpoint", "https://management.azure.com");
  const Text token = azure_token(query, endpoint + '/');
  if (!token) return std::unexpected(token.error());
  const std::string owner =
      by_tag ? "providers/Microsoft.Network"
             : fmt::format("resourceGroups/{}/providers/Microsoft.Compute/virtualMachineScaleSets/{}",
                           url_escaped(query.get("resource_group")), url_escaped(query.get("vm_scale_set")));
  const std::string url =
      fmt::format("{}/subscriptions/{}/{}/networkInterfaces", endpoint, url_escaped(subscription), owner);
  std::vector<std::string> out;
  const auto read = fetch_pages(url + "?api-version=2018-10-01", *token, [&](const boost::json::value& page) {
    for (const boost::json::value& interface : list_at(page, "/value")) {
      const boost::json::value* const tag = object_at(interface, "/tags").if_contains(query.get("tag_name"));
      if (by_tag && (tag == nullptr || text_at(*tag, "") != query.get("tag_value"))) continue;
      for (const boost::json::value& one : list_at(interface, "/properties/ipConfigurations"))
        out.push_back(text_at(one, "/properties/privateIPAddress"));
    }
    const std::string next = text_at(page, "/nextLink");
    return next.contains('?') ? url + next.substr(next.find('?')) : "";
  });
  if (!read) return std::unexpected(read.error());
  return out;
}

}  // namespace io_real::discover
