// provider=gce: instances of Google Compute Engine with a network tag or a label.
#include <algorithm>
#include <cerrno>
#include <ctime>

#include <boost/json/parse.hpp>

#include "core/base/base64.hpp"
#include "core/base/url.hpp"
#include "core/crypto/token.hpp"
#include "core/template/regex.hpp"
#include "core/template/text.hpp"
#include "io-real/discover/cloud.hpp"
#include "io-real/discover/providers.hpp"
#include "io-real/host/files.hpp"

namespace io_real::discover {
namespace {

HttpCall gce_metadata(const std::string& path) {
  return {.url = "http://" + from_environment("GCE_METADATA_HOST", "metadata.google.internal") +
                 "/computeMetadata/v1/" + path,
          .headers = {{"Metadata-Flavor", "Google"}}};
}

// RFC 7523: a token that the account has signed is exchanged for an access token.
Text service_account_token(const std::string& path) {
  const auto text = host::read_small_file(path);
  if (!text) return std::unexpected(host::errno_text("read " + path, errno));
  boost::system::error_code broken;  // leaves null, which has no key
  const boost::json::value account = boost::json::parse(*text, broken);
  std::string key;
  for (const std::string& line : core::templates::split(text_at(account, "/private_key"), "\n"))
    if (!line.starts_with("-----")) key += line;
  const std::string url = text_at(account, "/token_uri");
  constexpr std::time_t valid_seconds = 600;
  const std::time_t now = std::time(nullptr);
  const std::string assertion =
      core::crypto::sign_token(core::base::from_base64(key).value_or(""), text_at(account, "/private_key_id"),
                               {{"iss", text_at(account, "/client_email")},
                                {"scope", "https://www.googleapis.com/auth/compute.readonly"},
                                {"aud", url},
                                {"iat", now},
                                {"exp", now + valid_seconds}});
  if (assertion.empty()) return std::unexpected(path + " is not the key of a service account");
  return fetch_token(
      form_post(url, {{"grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"}, {"assertion", assertion}}));
}

bool is_wanted_instance(const Query& query, const boost::json::value& instance) {
  const std::string tag = query.get("tag_value");
  const auto is_tag = [&](const boost::json::value& one) { return text_at(one, "") == tag; };
  if (!tag.empty() && std::ranges::none_of(list_at(instance, "/tags/items"), is_tag)) return false;
  if (query.get("label_key").empty()) return true;
  const boost::json::value* const label = object_at(instance, "/labels").if_contains(query.get("label_key"));
  return label != nullptr && text_at(*label, "") == query.get("label_value");
}

}  // namespace

Listed from_gce(const Query& query) {
  if (query.get("tag_value").empty() && query.get("label_key").empty())
    return std::unexpected("tag_value, or label_key and label_value, are required");
  const std::string zones = "^zones/(?:" + query.get("zone_pattern", ".*") + ")$";
  if (const auto valid = core::templates::regex_match(zones, ""); !valid)
    return std::unexpected("zone_pattern: " + valid.error());
  const Text project =
      query.get("project_name").empty() ? fetch_text(gce_metadata("project/project-id")) : query.get("project_name");
  if (!project)
    return std::unexpected("no project_name is given, and the instance does not tell it: " + project.error());
  const std::string key_file = query.get("credentials_file", from_environment("GOOGLE_APPLICATION_CREDENTIALS"));
  const Text token = key_file.empty() ? fetch_token(gce_metadata("instance/service-accounts/default/token"))
                                      : service_account_token(key_file);
  if (!token) return std::unexpected(token.error());
  const std::string url = query.get("endpoint", "https://compute.googleapis.com") + "/compute/v1/projects/" +
                          core::base::url_escaped(*project) + "/aggregated/instances?returnPartialSuccess=true";
  std::vector<std::string> out;
  const auto read = fetch_pages(url, *token, [&](const boost::json::value& page) {
    for (const auto& zone : object_at(page, "/items")) {
      if (!core::templates::regex_match(zones, zone.key()).value_or(false)) continue;
      for (const boost::json::value& instance : list_at(zone.value(), "/instances"))
        if (is_wanted_instance(query, instance)) out.push_back(text_at(instance, "/networkInterfaces/0/networkIP"));
    }
    const std::string next = text_at(page, "/nextPageToken");
    return next.empty() ? "" : url + "&pageToken=" + core::base::url_escaped(next);
  });
  if (!read) return std::unexpected(read.error());
  return out;
}

}  // namespace io_real::discover
