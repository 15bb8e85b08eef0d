#include "agent/config/nomads_names.hpp"

#include <string_view>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace agent::config {
namespace {

struct OtherName {
  std::string_view block;  // empty for a top-level setting
  std::string_view ours;
  std::string_view nomads;
  enum class Form { same, list_of_one, list_of_named } form = Form::same;
};

// In this table, a block's fields must come before the block itself, so that the copy of the block includes their Nomad
// names.
constexpr OtherName other_names[] = {
    {"Client", "CPUTotalCompute", "CpuCompute"},
    {"Client", "CniConfigDir", "CNIConfigDir"},
    {"Client", "CniPath", "CNIPath"},
    {"Client", "HostNetwork", "HostNetworks", OtherName::Form::list_of_named},
    {"Client", "HostVolume", "HostVolumes", OtherName::Form::list_of_named},
    {"Client", "MemoryTotalMB", "MemoryMB"},
    {"Client", "NoHostUuid", "NoHostUUID"},
    {"Consul", "Address", "Addr"},
    {"Consul", "CaFile", "CAFile"},
    {"Consul", "Ssl", "EnableSSL"},
    {"Consul", "VerifySsl", "VerifySSL"},
    {"Limits", "HttpsHandshakeTimeout", "HTTPSHandshakeTimeout"},
    {"Server", "OidcIssuer", "OIDCIssuer"},
    {"Server", "RetryMax", "RetryMaxAttempts"},
    {"TLS", "CaFile", "CAFile"},
    {"TLS", "HTTP", "EnableHTTP"},
    {"TLS", "RPC", "EnableRPC"},
    {"TLS", "VerifyHttpsClient", "VerifyHTTPSClient"},
    {"Telemetry", "DatadogAddress", "DataDogAddr"},
    {"Telemetry", "DatadogTags", "DataDogTags"},
    {"Telemetry", "StatsdAddress", "StatsdAddr"},
    {"Telemetry", "StatsiteAddress", "StatsiteAddr"},
    {"", "Consul", "Consuls", OtherName::Form::list_of_one},
    {"", "HTTPApiResponseHeaders", "HTTPAPIResponseHeaders"},
    {"", "LeaveOnInterrupt", "LeaveOnInt"},
    {"", "LeaveOnTerminate", "LeaveOnTerm"},
    {"", "Name", "NodeName"},
    {"", "Plugin", "Plugins", OtherName::Form::list_of_named},
    {"", "TLS", "TLSConfig"},
};

boost::json::value in_form(const boost::json::value& setting, OtherName::Form form) {
  if (form == OtherName::Form::same || !setting.is_object()) return setting;
  boost::json::array out;
  if (form == OtherName::Form::list_of_one) {
    out.push_back(setting);
    return out;
  }
  for (const auto& [name, block] : setting.get_object()) out.emplace_back(block).as_object()["Name"] = name;
  return out;
}

}  // namespace

void add_nomads_names(boost::json::value& config) {
  for (const OtherName& row : other_names) {
    boost::json::object& block = (row.block.empty() ? config : config.at(row.block)).as_object();
    boost::json::value setting = in_form(block.at(row.ours), row.form);
    block[row.nomads] = std::move(setting);
  }
  boost::json::array providers;
  if (const auto* const blocks = config.at("Keyring").if_object())
    for (const auto& [id, block] : *blocks)
      providers.push_back(boost::json::object{{"Provider", id.substr(0, id.find('.'))},
                                              {"Name", block.at("Name")},
                                              {"Active", block.at("Active") == true}});
  config.as_object()["KEKProviders"] = std::move(providers);
}

}  // namespace agent::config
