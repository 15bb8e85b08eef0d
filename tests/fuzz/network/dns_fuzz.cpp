// Fuzzes a DNS query from its bytes to its response. The response must fit in a datagram, and ldns must read it as a
// response to that query.
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <vector>

#include "core/client/dns/zone.hpp"
#include "io-real/dns/response.hpp"

namespace dns = io_real::dns;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const dns::Parser parser = dns::Parser::load().value();
  const auto query = parser.parse({reinterpret_cast<const char*>(data), size});
  if (!query) return 0;
  std::string bytes = dns::encode_error(*query, query->rejection());
  if (query->rejection() == dns::Rcode::no_error) {
    const std::vector<std::string> labels = query->labels();
    std::vector<core::client::DnsInstance> instances;
    for (std::uint16_t port = 0; port < query->id % 128; ++port) {
      // A job can register any text as its address.
      const std::string host = port < labels.size() ? labels[port] : "fd00::" + std::to_string(port);
      instances.push_back({host, core::client::dns_address(host, port), {"a"}});
    }
    std::vector<const core::client::DnsInstance*> all;
    for (const auto& instance : instances) all.push_back(&instance);
    core::Rng rng(size);
    const auto name = core::client::parse_dns_name(labels, "nomad");
    bytes =
        dns::encode_response(*query, dns_records(name, query->type, all, "nomad", rng), dns::datagram_limit(*query));
  }
  const auto response = parser.parse(bytes);
  if (bytes.size() > dns::datagram_limit(*query) || !response || !response->responds_to(*query) ||
      response->name != query->name || response->edns_bytes.has_value() != query->edns_bytes.has_value())
    std::abort();
  return 0;
}
