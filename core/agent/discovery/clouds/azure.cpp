// Implements provider=azure, which finds the network interfaces that have a given tag or belong to a scale set.
#include <utility>

#include <fmt/format.h>

#include "core/agent/discovery/clouds/provider.hpp"
#include "core/agent/discovery/clouds/requests.hpp"
#include "core/base/url.hpp"

namespace core::agent::clouds {
namespace {

// Builds a token request for the configured service principal or, if there is none, for the machine's managed identity.
world::CallHttp azure_token_request(const Settings& settings, const std::string& resource) {
  const base::DiscoveryQuery& query = settings.query;
  const auto setting = [&](std::string_view argument, const std::string& variable) {
    return query.get(argument, settings.variable("ARM_" + variable, settings.variable("AZURE_" + variable)));
  };
  const std::string tenant = setting("tenant_id", "TENANT_ID");
  const std::string client = setting("client_id", "CLIENT_ID");
  const std::string secret = setting("secret_access_key", "CLIENT_SECRET");
  if (!tenant.empty() && !client.empty() && !secret.empty())
    return form_post(fmt::format("{}/{}/oauth2/token", query.get("login_endpoint", "https://login.microsoftonline.com"),
                                 base::url_escaped(tenant)),
                     {{"grant_type", "client_credentials"},
                      {"client_id", client},
                      {"client_secret", secret},
                      {"resource", resource}});
  return metadata_get(fmt::format("{}/metadata/identity/oauth2/token?api-version=2018-02-01&resource={}{}",
                                  query.get("login_endpoint", link_local_metadata), base::url_escaped(resource),
                                  client.empty() ? "" : "&client_id=" + base::url_escaped(client)),
                      {{"Metadata", {"true"}}});
}

class Azure final : public Provider {
 public:
  explicit Azure(Settings settings) : settings_(std::move(settings)) {}

  Next begin(WallTime /*now*/) override {
    const base::DiscoveryQuery& query = settings_.query;
    const std::string subscription = query.get("subscription_id", settings_.variable("ARM_SUBSCRIPTION_ID"));
    if (subscription.empty()) return Failed{"subscription_id is required"};
    const bool by_set = !query.get("resource_group").empty() && !query.get("vm_scale_set").empty();
    if (by_tag() == by_set) return Failed{"set either tag_name and tag_value, or resource_group and vm_scale_set"};
    const std::string endpoint = query.get("endpoint", "https://management.azure.com");
    const std::string owner =
        by_set
            ? fmt::format("resourceGroups/{}/providers/Microsoft.Compute/virtualMachineScaleSets/{}",
                          base::url_escaped(query.get("resource_group")), base::url_escaped(query.get("vm_scale_set")))
            : "providers/Microsoft.Network";
    url_ = fmt::format("{}/subscriptions/{}/{}/networkInterfaces", endpoint, base::url_escaped(subscription), owner);
    return azure_token_request(settings_, endpoint + '/');
  }

  Next on(WallTime /*now*/, const Text& answer) override {
    if (!token_.empty()) return on_page(answer);
    const Text token = access_token_of(answer);
    if (!token) return Failed{token.error()};
    token_ = *token;
    return api_get(url_ + "?api-version=2018-10-01", token_);
  }

 private:
  bool by_tag() const { return !settings_.query.get("tag_name").empty() && !settings_.query.get("tag_value").empty(); }

  Next on_page(const Text& answer) {
    const auto page = json_of(answer);
    if (!page) return Failed{page.error()};
    for (const boost::json::value& interface : list_at(*page, "/value")) {
      const boost::json::value* const tag = object_at(interface, "/tags").if_contains(settings_.query.get("tag_name"));
      if (by_tag() && (tag == nullptr || text_at(*tag, "") != settings_.query.get("tag_value"))) continue;
      for (const boost::json::value& one : list_at(interface, "/properties/ipConfigurations"))
        listed_.hosts.push_back(text_at(one, "/properties/privateIPAddress"));
    }
    // Use only the link's query string, so that the token is never sent to another host.
    const std::string next = text_at(*page, "/nextLink");
    if (!next.contains('?')) return listed_;
    return api_get(url_ + next.substr(next.find('?')), token_);
  }

  Settings settings_;
  std::string url_;
  std::string token_;  // empty until the token request completes
  Listed listed_;
};

}  // namespace

std::unique_ptr<Provider> make_azure(Settings settings) { return std::make_unique<Azure>(std::move(settings)); }

}  // namespace core::agent::clouds
