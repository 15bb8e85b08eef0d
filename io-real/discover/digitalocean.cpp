// provider=digitalocean: the private addresses of droplets with a tag.
#include "core/base/url.hpp"
#include "io-real/discover/cloud.hpp"
#include "io-real/discover/providers.hpp"

namespace io_real::discover {

Listed from_digitalocean(const Query& query) {
  if (query.get("tag_name").empty() || query.get("api_token").empty())
    return std::unexpected("tag_name and api_token are required");
  const std::string region = query.get("region");
  const std::string url = query.get("endpoint", "https://api.digitalocean.com") +
                          "/v2/droplets?per_page=200&tag_name=" + core::base::url_escaped(query.get("tag_name"));
  std::vector<std::string> out;
  int number = 1;
  const auto read = fetch_pages(url, query.get("api_token"), [&](const boost::json::value& page) {
    for (const boost::json::value& droplet : list_at(page, "/droplets")) {
      if (!region.empty() && text_at(droplet, "/region/slug") != region) continue;
      for (const boost::json::value& network : list_at(droplet, "/networks/v4"))
        if (text_at(network, "/type") == "private") out.push_back(text_at(network, "/ip_address"));
    }
    return text_at(page, "/links/pages/next").empty() ? "" : url + "&page=" + std::to_string(++number);
  });
  if (!read) return std::unexpected(read.error());
  return out;
}

}  // namespace io_real::discover
