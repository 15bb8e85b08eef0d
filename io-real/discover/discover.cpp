#include "io-real/discover/discover.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "io-real/discover/providers.hpp"

namespace io_real::discover {
namespace {

Listed from_srv(const Query& query) {
  if (query.get("service").empty() || query.get("domain").empty())
    return std::unexpected("service and domain are required");
  const auto found =
      net::look_up(fmt::format("_{}._{}.{}", query.get("service"), query.get("proto", "tcp"), query.get("domain")));
  if (!found) return std::unexpected(found.error());
  std::vector<std::string> out;
  for (const core::Address& address : *found) out.push_back(address.text());
  return out;
}

struct Provider {
  std::string_view name;
  Listed (*list)(const Query&);
};
constexpr Provider providers[] = {{"aws", from_aws},      {"azure", from_azure}, {"digitalocean", from_digitalocean},
                                  {"exec", from_program}, {"gce", from_gce},     {"srv", from_srv}};
static_assert(std::ranges::equal(providers, core::base::discovery_providers, {}, &Provider::name));

}  // namespace

net::Addresses servers(const std::string& query) {
  const auto parsed = Query::parse(query);
  if (!parsed) return std::unexpected("discover: " + parsed.error());
  const auto failed = [&](const std::string& why) {
    return std::unexpected("discover-" + parsed->provider + ": " + why);
  };
  const Provider* const provider = std::ranges::find(providers, parsed->provider, &Provider::name);
  if (provider == std::end(providers)) return failed("this provider is not supported");
  const Listed listed = provider->list(*parsed);
  if (!listed) return failed(listed.error());
  std::vector<core::Address> out;
  for (const std::string& text : *listed) {
    if (text.empty()) continue;
    const auto address = core::Address::parse(text, 0);
    if (!address) return failed(fmt::format("\"{:.64}\" is not an IP address", text));
    out.push_back(*address);
  }
  if (out.empty()) return failed("no servers were found");
  return out;
}

}  // namespace io_real::discover
