// Implements provider=digitalocean, which finds the private addresses of the droplets that have a given tag.
#include <utility>

#include "core/agent/discovery/clouds/provider.hpp"
#include "core/agent/discovery/clouds/requests.hpp"
#include "core/base/url.hpp"

namespace core::agent::clouds {
namespace {

class DigitalOcean final : public Provider {
 public:
  explicit DigitalOcean(base::DiscoveryQuery query) : query_(std::move(query)) {}

  Next begin(WallTime /*now*/) override {
    if (query_.get("tag_name").empty() || query_.get("api_token").empty())
      return Failed{"tag_name and api_token are required"};
    return ask_for_page();
  }

  Next on(WallTime /*now*/, const Text& answer) override {
    const auto page = json_of(answer);
    if (!page) return Failed{page.error()};
    const std::string region = query_.get("region");
    for (const boost::json::value& droplet : list_at(*page, "/droplets")) {
      if (!region.empty() && text_at(droplet, "/region/slug") != region) continue;
      for (const boost::json::value& network : list_at(droplet, "/networks/v4"))
        if (text_at(network, "/type") == "private") listed_.hosts.push_back(text_at(network, "/ip_address"));
    }
    return text_at(*page, "/links/pages/next").empty() ? listed_ : ask_for_page();
  }

 private:
  Next ask_for_page() {
    ++page_;
    return api_get(query_.get("endpoint", "https://api.digitalocean.com") + "/v2/droplets?per_page=200&tag_name=" +
                       base::url_escaped(query_.get("tag_name")) + (page_ > 1 ? "&page=" + std::to_string(page_) : ""),
                   query_.get("api_token"));
  }

  base::DiscoveryQuery query_;
  int page_ = 0;
  Listed listed_;
};

}  // namespace

std::unique_ptr<Provider> make_digitalocean(Settings settings) {
  return std::make_unique<DigitalOcean>(std::move(settings.query));
}

}  // namespace core::agent::clouds
