// Implements the `nomad tls ca` and `nomad tls cert` commands.
#include <ctime>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/output/columns.hpp"
#include "agent/cli/setup/certificates.hpp"

namespace agent::cli {
namespace {

constexpr std::int64_t authority_days = 1825;
constexpr std::int64_t certificate_days = 365;
constexpr std::int64_t seconds_a_day = 86'400;
constexpr int for_all_to_read = 0644;
constexpr int for_its_owner = 0600;

/// Writes a certificate and its key to new files. Prints an error and returns 1 if a file exists or cannot be written.
int save(Call& call, const KeyPair& made, const std::string& kind, const std::string& certificate,
         const std::string& key) {
  if (const auto written = write_new_file(call.io(), certificate, made.certificate, for_all_to_read); !written)
    return call.fail(fmt::format("Error writing {}: {}", certificate, written.error()));
  call.output(fmt::format("==> {} saved to{} {}", kind, kind.starts_with("CA") ? ":" : "", certificate));
  if (const auto written = write_new_file(call.io(), key, made.key, for_its_owner); !written)
    return call.fail(fmt::format("Error writing {}: {}", key, written.error()));
  call.output(fmt::format("==> {} key saved to{} {}", kind, kind.starts_with("CA") ? ":" : "", key));
  return 0;
}

std::string go_list(const std::vector<std::string>& items) { return fmt::format("[{}]", fmt::join(items, " ")); }

std::string go_time(std::int64_t unix) {
  return fmt::format("{:%Y-%m-%d %H:%M:%S} +0000 UTC", fmt::gmtime(static_cast<std::time_t>(unix)));
}

std::vector<Row> basic_rows(const CertificateInfo& info) {
  return {{"Serial Number", info.serial_number},
          {"Issuer CN", info.issuer},
          {"Common Name", info.subject},
          {"Expiry Date", go_time(info.expires_unix)}};
}

std::expected<CertificateInfo, std::string> read_one(Call& call, const char* kind) {
  const auto bytes = read_file(call.io(), call.args[0], max_input_bytes);
  if (!bytes)
    return std::unexpected(fmt::format("Error reading {} file: open {}: {}", kind, call.args[0], bytes.error()));
  return read_certificate(*bytes);
}

}  // namespace

int tls_ca_create(Call& call) {
  NewAuthority wanted{.subject = {}, .common_name = "", .days = authority_days, .permitted_domains = {}};
  std::string domain = "nomad";
  std::vector<std::string> more_domains;
  bool constrained = false;
  std::string country;
  std::string postal_code;
  std::string province;
  std::string locality;
  std::string street_address;
  std::string organization;
  std::string unit;
  call.flags
      .add("additional-domain", more_domains, "Additional domain to permit with -name-constraint. Can be repeated.",
           "domain")
      .add("common-name", wanted.common_name,
           "Common name, before the serial number. Default \"Nomad Agent CA\". A custom subject needs this flag, "
           "-country, -organization and -organizational-unit.",
           "name")
      .add("country", country, "Country of the CA.", "code")
      .add("days", wanted.days, "Number of days that the CA is valid. Default 1825.")
      .add("domain", domain, "Domain of the cluster. A custom domain requires -name-constraint. Default \"nomad\".",
           "domain")
      .add("locality", locality, "Locality of the CA.", "name")
      .add("name-constraint", constrained,
           "Restrict the CA to names in a custom -domain (required), -additional-domain, \"nomad\" and \"localhost\".")
      .add("organization", organization, "Organization of the CA.", "name")
      .add("organizational-unit", unit, "Organizational unit of the CA.", "name")
      .add("postal-code", postal_code, "Postal code of the CA.", "code")
      .add("province", province, "Province or state of the CA.", "name")
      .add("street-address", street_address, "Street address of the CA.", "text");
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  const bool custom =
      !(wanted.common_name + country + postal_code + province + locality + street_address + organization + unit)
           .empty();
  if (custom)
    for (const auto& [flag, value] : {std::pair<const char*, const std::string&>{"common-name", wanted.common_name},
                                      {"country", country},
                                      {"organization", organization},
                                      {"organizational-unit", unit}})
      if (value.empty()) return call.usage(fmt::format("Please provide the -{} flag when customizing the CA", flag));
  if (wanted.days <= 0) return call.usage("-days must be positive");
  if ((domain != "nomad" || !more_domains.empty()) && !constrained)
    return call.fail("Please provide the -name-constraint flag to use a custom domain constraint");
  if (domain == "nomad" && constrained)
    return call.fail("Please provide the -domain flag if you want to enable custom domain constraints");
  const std::string certificate = domain + "-agent-ca.pem";
  const std::string key = domain + "-agent-ca-key.pem";
  if (file_exists(call.io(), certificate))
    return call.fail(fmt::format("CA certificate file '{}' already exists", certificate));
  if (file_exists(call.io(), key)) return call.fail(fmt::format("CA key file '{}' already exists", key));
  if (!custom) {
    wanted.common_name = "Nomad Agent CA";
    unit = "Nomad";
  }
  wanted.subject = {
      {"C", country},      {"ST", province}, {"L", locality}, {"street", street_address}, {"postalCode", postal_code},
      {"O", organization}, {"OU", unit}};
  if (constrained) {
    wanted.permitted_domains = {domain, "localhost", "nomad"};
    wanted.permitted_domains.insert(wanted.permitted_domains.end(), more_domains.begin(), more_domains.end());
  }
  const auto made = make_authority(wanted);
  if (!made) return call.fail(made.error());
  return save(call, *made, "CA certificate", certificate, key);
}

int tls_cert_create(Call& call) {
  NewCertificate wanted{.common_name = "", .days = certificate_days, .dns_names = {}, .ip_addresses = {}};
  std::string ca;
  std::string ca_key;
  std::string domain = "nomad";
  std::string region = "global";
  if (const auto set = call.io().environment.find("NOMAD_REGION");
      set != call.io().environment.end() && !set->second.empty())
    region = set->second;
  bool server = false;
  bool client = false;
  bool cli = false;
  call.flags
      .add("additional-dnsname", wanted.dns_names,
           "Additional DNS name for the certificate. \"localhost\" is always included. Can be repeated.", "name")
      .add("additional-ipaddress", wanted.ip_addresses,
           "Additional IP address for the certificate. Agent certificates always include 127.0.0.1. Can be repeated.",
           "ip")
      .add("ca", ca, "CA certificate file. Default DOMAIN-agent-ca.pem.", "file")
      .add("cli", cli, "Create a CLI certificate.")
      .add("client", client, "Create a client certificate.")
      .add("days", wanted.days, "Number of days that the certificate is valid. Default 365.")
      .add("domain", domain, "Domain suffix of the certificate name. Default \"nomad\", which agents require.",
           "domain")
      .add("key", ca_key, "CA key file. Default DOMAIN-agent-ca-key.pem.", "file")
      .add("region", region, "Region of the certificate. Overrides NOMAD_REGION. Default \"global\".", "name")
      .add("server", server, "Create a server certificate.");
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  if (int{server} + int{client} + int{cli} != 1) return call.usage("Please provide either -server, -client, or -cli");
  if (wanted.days <= 0) return call.usage("-days must be positive");
  const std::string role = server ? "server" : client ? "client" : "cli";
  wanted.common_name = fmt::format("{}.{}.{}", role, region, domain);
  wanted.dns_names.push_back(wanted.common_name);
  wanted.dns_names.emplace_back("localhost");
  if (!cli) wanted.ip_addresses.emplace_back("127.0.0.1");
  const std::string certificate = fmt::format("{}-{}-{}.pem", region, role, domain);
  const std::string key = fmt::format("{}-{}-{}-key.pem", region, role, domain);
  if (file_exists(call.io(), certificate))
    return call.fail(fmt::format("Certificate file '{}' already exists", certificate));
  if (file_exists(call.io(), key)) return call.fail(fmt::format("Key file '{}' already exists", key));
  if (ca.empty()) ca = domain + "-agent-ca.pem";
  if (ca_key.empty()) ca_key = domain + "-agent-ca-key.pem";
  auto authority = read_file(call.io(), ca, max_input_bytes);
  if (!authority) return call.fail(fmt::format("Error reading CA: open {}: {}", ca, authority.error()));
  auto signer = read_file(call.io(), ca_key, max_input_bytes);
  if (!signer) return call.fail(fmt::format("Error reading CA key: open {}: {}", ca_key, signer.error()));
  if (server)
    call.error(
        "==> WARNING: anyone with a server certificate and its key can act as a server, and read or\n    change all "
        "cluster state. Keep both only on servers, and protect them like the CA key.");
  call.output(fmt::format("==> Using CA file {} and CA key {}", ca, ca_key));
  if (const auto info = read_certificate(*authority);
      info && (info->expires_unix - call.io().now() / std::nano::den) / seconds_a_day < wanted.days - 1)
    call.warn(fmt::format("==> WARNING: the CA expires at {}, and the certificate stops working with it.",
                          go_time(info->expires_unix)));
  const auto made = make_certificate(wanted, {std::move(*authority), std::move(*signer)});
  if (!made) return call.fail(made.error());
  return save(call, *made,
              server   ? "Server Certificate"
              : client ? "Client Certificate"
                       : "CLI Certificate",
              certificate, key);
}

int tls_ca_info(Call& call) {
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <file>");
  const auto info = read_one(call, "CA");
  if (!info) return call.fail(info.error());
  std::vector<Row> rows = basic_rows(*info);
  rows.push_back({"Permitted DNS Domains", go_list(info->permitted_domains)});
  call.output(format_table(rows));
  return 0;
}

int tls_cert_info(Call& call) {
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <file>");
  const auto info = read_one(call, "certificate");
  if (!info) return call.fail(info.error());
  std::vector<Row> rows = basic_rows(*info);
  rows.push_back({"DNS Names", go_list(info->dns_names)});
  rows.push_back({"IP Addresses", go_list(info->ip_addresses)});
  call.output(format_table(rows));
  return 0;
}

}  // namespace agent::cli
