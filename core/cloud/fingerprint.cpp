#include "core/cloud/fingerprint.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/artifact/url.hpp"
#include "core/base/check.hpp"
#include "core/base/utf8.hpp"
#include "core/cloud/metadata.hpp"
#include "core/cloud/requests.hpp"
#include "core/template/text.hpp"

namespace core::cloud {
namespace {

constexpr Duration attribute_timeout = 2s;

// How a response becomes attributes.
enum class Reading { text, last_segment, first_line, gce_networks, gce_tags, gce_attributes, azure_tags };

struct MetadataRow {
  std::string_view cloud;
  std::string_view path;
  std::string_view attribute;  // without "platform.CLOUD."; a leading "unique." moves to the front
  Reading reading = Reading::text;
};

// A cloud's first row must yield a value. That shows that the service belongs to this cloud.
constexpr MetadataRow metadata_rows[] = {
    {"aws", "ami-id", "ami-id"},
    {"aws", "hostname", "unique.hostname"},
    {"aws", "instance-id", "unique.instance-id"},
    {"aws", "instance-life-cycle", "instance-life-cycle"},
    {"aws", "instance-type", "instance-type"},
    {"aws", "local-hostname", "unique.local-hostname"},
    {"aws", "local-ipv4", "unique.local-ipv4"},
    {"aws", "public-hostname", "unique.public-hostname"},
    {"aws", "public-ipv4", "unique.public-ipv4"},
    {"aws", "mac", "unique.mac"},
    {"aws", "placement/availability-zone", "placement.availability-zone"},
    {"aws", "network/interfaces/macs/{mac}/ipv6s", "unique.public-ipv6", Reading::first_line},

    {"azure", "compute/vmId", "unique.id"},
    {"azure", "compute/name", "unique.name"},
    {"azure", "compute/location", "location"},
    {"azure", "compute/resourceGroupName", "resource-group"},
    {"azure", "compute/vmScaleSetName", "scale-set"},
    {"azure", "compute/vmSize", "vm-size"},
    {"azure", "compute/zone", "zone"},
    {"azure", "network/interface/0/ipv4/ipAddress/0/privateIpAddress", "unique.local-ipv4"},
    {"azure", "network/interface/0/ipv4/ipAddress/0/publicIpAddress", "unique.public-ipv4"},
    {"azure", "network/interface/0/ipv6/ipAddress/0/privateIpAddress", "unique.local-ipv6"},
    {"azure", "network/interface/0/ipv6/ipAddress/0/publicIpAddress", "unique.public-ipv6"},
    {"azure", "network/interface/0/macAddress", "unique.mac"},
    {"azure", "compute/tagsList", "", Reading::azure_tags},

    {"digitalocean", "region", "region"},
    {"digitalocean", "id", "unique.id"},
    {"digitalocean", "hostname", "unique.hostname"},
    {"digitalocean", "interfaces/private/0/ipv4/address", "unique.private-ipv4"},
    {"digitalocean", "interfaces/public/0/ipv4/address", "unique.public-ipv4"},
    {"digitalocean", "interfaces/private/0/ipv6/address", "unique.private-ipv6"},
    {"digitalocean", "interfaces/public/0/ipv6/address", "unique.public-ipv6"},
    {"digitalocean", "interfaces/public/0/mac", "unique.mac"},

    {"gce", "machine-type", "machine-type", Reading::last_segment},
    {"gce", "zone", "zone", Reading::last_segment},
    {"gce", "hostname", "unique.hostname"},
    {"gce", "id", "unique.id"},
    {"gce", "cpu-platform", "cpu-platform"},
    {"gce", "scheduling/automatic-restart", "scheduling.automatic-restart"},
    {"gce", "scheduling/on-host-maintenance", "scheduling.on-host-maintenance"},
    {"gce", "scheduling/preemptible", "scheduling.preemptible"},
    {"gce", "network-interfaces/?recursive=true", "", Reading::gce_networks},
    {"gce", "tags", "", Reading::gce_tags},
    {"gce", "attributes/?recursive=true", "", Reading::gce_attributes},
};

std::size_t first_row_of(std::string_view cloud) {
  return static_cast<std::size_t>(std::ranges::find(metadata_rows, cloud, &MetadataRow::cloud) - metadata_rows);
}

// Adds "platform.CLOUD.GROUPNAME". A name that starts with "unique." gives "unique.platform.CLOUD.GROUPNAME".
void add_fact(InstanceFacts& facts, std::string_view cloud, std::string_view group, std::string_view name,
              std::string_view value) {
  constexpr std::string_view unique = "unique.";
  const std::size_t split = name.starts_with(unique) ? unique.size() : 0;
  std::string key = fmt::format("{}platform.{}.{}{}", name.substr(0, split), cloud, group, name.substr(split));
  // Tasks get attributes as strings that end at a NUL.
  const bool is_text = base::is_utf8(key) && base::is_utf8(value) && !key.contains('\0') && !value.contains('\0');
  if (is_text && key.size() + value.size() <= max_attribute_bytes && facts.attributes.size() < max_cloud_attributes)
    facts.attributes[std::move(key)] = value;
  else
    ++facts.omitted;
}

void add_gce_networks(InstanceFacts& facts, const boost::json::value& interfaces) {
  for (const boost::json::value& interface : list_at(interfaces, "")) {
    const std::string network(artifact::base_name(text_at(interface, "/network")));
    add_fact(facts, "gce", "network.", network, "true");
    add_fact(facts, "gce", "network.", "unique." + network + ".ip", text_at(interface, "/ip"));
    std::size_t index = 0;
    for (const boost::json::value& access : list_at(interface, "/accessConfigs"))
      add_fact(facts, "gce", "network.", fmt::format("unique.{}.external-ip.{}", network, index++),
               text_at(access, "/externalIp"));
  }
}

// Returns false if the response is not JSON.
bool add_json_facts(InstanceFacts& facts, const MetadataRow& row, std::string_view body) {
  const auto parsed = json_of(std::string(body));
  if (!parsed) return false;
  if (row.reading == Reading::gce_networks) add_gce_networks(facts, *parsed);
  if (row.reading == Reading::gce_tags)
    for (const boost::json::value& tag : list_at(*parsed, ""))
      add_fact(facts, row.cloud, "tag.", text_at(tag, ""), "true");
  if (row.reading == Reading::azure_tags)
    for (const boost::json::value& tag : list_at(*parsed, ""))
      add_fact(facts, row.cloud, "tag.", text_at(tag, "/name"), text_at(tag, "/value"));
  if (row.reading == Reading::gce_attributes)
    for (const auto& entry : object_at(*parsed, ""))
      add_fact(facts, row.cloud, "attr.", entry.key(),
               templates::trim_any(text_at(entry.value(), ""), "\n", true, true));
  return true;
}

bool add_facts(InstanceFacts& facts, const MetadataRow& row, std::string_view body) {
  if (row.attribute.empty()) return add_json_facts(facts, row, body);
  if (row.reading == Reading::last_segment) body = artifact::base_name(body);
  if (row.reading == Reading::first_line) body = body.substr(0, body.find('\n'));
  add_fact(facts, row.cloud, "", row.attribute, body);
  return true;
}

void add_link(InstanceFacts& facts, const std::string& cloud) {
  const auto fact = [&](const std::string& name) { return variable(facts.attributes, name); };
  if (cloud == "aws")
    facts.links["aws.ec2"] =
        fact("platform.aws.placement.availability-zone") + '.' + fact("unique.platform.aws.instance-id");
  else if (std::string id = fact("unique.platform." + cloud + ".id"); !id.empty())
    facts.links[cloud] = std::move(id);
}

world::CallHttp request_for(const world::MetadataService& service, const MetadataRow& row, const std::string& token,
                            const InstanceFacts& facts) {
  std::string path(row.path);
  if (row.cloud == "azure")
    path += row.attribute.empty() ? "?api-version=2019-06-04&format=json" : "?api-version=2019-06-04&format=text";
  if (row.cloud != "aws") return metadata_request(service, path);
  const std::string mac = artifact::escaped_where_needed(variable(facts.attributes, "unique.platform.aws.mac"));
  return aws_metadata_request(service, token, templates::replace(path, "{mac}", mac, max_metadata_bytes));
}

}  // namespace

Fingerprint::Fingerprint(world::MetadataService service)
    : service_(std::move(service)), row_(first_row_of(service_.cloud)) {
  base::check(row_ < std::size(metadata_rows), "a fingerprint is taken only of a known cloud");
}

std::optional<world::CallHttp> Fingerprint::next() const {
  if (row_ == std::size(metadata_rows) || metadata_rows[row_].cloud != service_.cloud) return std::nullopt;
  world::CallHttp call = needs_token() ? aws_token_request(service_)
                                       : request_for(service_, metadata_rows[row_], token_.value_or(""), facts_);
  call.timeout = attribute_timeout;
  call.answer_limit = max_metadata_bytes + 1;
  return call;
}

std::string Fingerprint::on(const world::HttpAnswered& answer) {
  base::check(next().has_value(), "a response arrives only for a request");
  const bool is_ok = answer.error.empty() && answer.status == 200;
  if (needs_token()) {
    token_ = is_ok ? answer.body : "";  // without a token, try version 1 of the service
    return "";
  }
  const MetadataRow& row = metadata_rows[row_];
  const auto failure = [&](std::string_view why) {
    token_.reset();  // it may have expired
    std::string error = fmt::format("{}: {}", row.path, why);
    // The first item shows that the service works. Another that keeps failing must not hold back the rest.
    constexpr int tries_of_an_item = 3;
    if (row_ == first_row_of(service_.cloud) || ++failures_ < tries_of_an_item) return error;
    facts_.unread.push_back(std::move(error));
    advance();
    return std::string();
  };
  if (!answer.error.empty()) return failure(answer.error);
  if (!is_ok && answer.status != 404) return failure(fmt::format("status {}", answer.status));
  if (answer.body.size() > max_metadata_bytes) return failure("the response is too large");
  const std::string_view body = is_ok ? templates::trim_any(answer.body, " \t\r\n", true, true) : "";
  if (body.empty() && row_ == first_row_of(service_.cloud))
    return failure("not found; this is not the metadata service of " + service_.cloud);
  if (!body.empty() && !add_facts(facts_, row, body)) return failure("the response is not valid JSON");
  advance();
  return "";
}

void Fingerprint::advance() {
  ++row_;
  failures_ = 0;
  if (!next()) add_link(facts_, service_.cloud);
}

}  // namespace core::cloud
