#include "core/cloud/metadata.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/template/text.hpp"

namespace core::cloud {
namespace {

std::string without_end_slashes(std::string_view url) {
  return std::string(templates::trim_any(url, "/", false, true));
}

const CloudRow& known_cloud(std::string_view name) {
  const CloudRow* const row = find_cloud(name);
  base::check(row != nullptr, "a metadata service is used only if a known cloud is named");
  return *row;
}

}  // namespace

const CloudRow* find_cloud(std::string_view name) {
  const auto* const found = std::ranges::find(cloud_rows, name, &CloudRow::name);
  return found == cloud_rows.end() ? nullptr : found;
}

std::string_view cloud_of_attribute(std::string_view attribute) {
  constexpr std::string_view unique = "unique.";
  constexpr std::string_view platform = "platform.";
  if (attribute.starts_with(unique)) attribute.remove_prefix(unique.size());
  if (!attribute.starts_with(platform)) return "";
  attribute.remove_prefix(platform.size());
  const CloudRow* const row = find_cloud(attribute.substr(0, attribute.find('.')));
  return row == nullptr ? "" : row->name;
}

std::string metadata_url(std::string_view cloud, std::string_view address) {
  return without_end_slashes(address.empty() ? link_local_metadata : address).append(known_cloud(cloud).path);
}

std::string metadata_url_from_variable(std::string_view cloud, std::string_view value) {
  if (value.empty() || !known_cloud(cloud).variable_has_path) return metadata_url(cloud, value);
  return without_end_slashes(value) + '/';
}

world::CallHttp metadata_request(const world::MetadataService& service, const std::string& path) {
  const std::string_view cloud = known_cloud(service.cloud).name;
  Headers headers;
  if (cloud == "gce") headers["Metadata-Flavor"] = {"Google"};
  if (cloud == "azure") headers["Metadata"] = {"true"};
  return metadata_get((service.url.empty() ? metadata_url(cloud, "") : service.url) + path, std::move(headers));
}

world::CallHttp aws_token_request(const world::MetadataService& service) {
  world::CallHttp call = metadata_request(service, "api/token");
  call.method = "PUT";
  call.headers["X-aws-ec2-metadata-token-ttl-seconds"] = {"300"};
  return call;
}

world::CallHttp aws_metadata_request(const world::MetadataService& service, const std::string& token,
                                     const std::string& path) {
  world::CallHttp call = metadata_request(service, "meta-data/" + path);
  const std::string_view trimmed = templates::trim_any(token, " \r\n", true, true);
  const bool fits_header = std::ranges::all_of(trimmed, [](char c) { return c >= ' ' && c <= '~'; });
  if (!trimmed.empty() && fits_header) call.headers["X-aws-ec2-metadata-token"] = {std::string(trimmed)};
  return call;
}

}  // namespace core::cloud
