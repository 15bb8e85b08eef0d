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

net::Addresses addresses_of(const std::string& text) {
  if (const auto address = core::Address::parse(text, 0)) return std::vector{*address};
  const std::size_t colon = std::min(text.find(':'), text.size());
  const auto with_port = core::Address::parse("0.0.0.0" + text.substr(colon), 0);
  // The system would take a bare number for an IPv4 address.
  if (!with_port || text.find_first_not_of("0123456789.") >= colon)
    return std::unexpected(fmt::format("\"{:.64}\" is not host[:port]", text));
  net::Addresses found = net::look_up(text.substr(0, colon));
  if (found && with_port->port != 0)
    for (core::Address& address : *found) address.port = with_port->port;
  return found;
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
  std::string error = "no servers were found";
  for (const std::string& text : *listed) {
    if (text.empty()) continue;
    const net::Addresses found = addresses_of(text);
    if (found)
      out.insert(out.end(), found->begin(), found->end());
    else
      error = found.error();  // one bad entry does not hide the others
  }
  if (out.empty()) return failed(error);
  return out;
}

}  // namespace io_real::discover
