// Implements provider=gce, which finds the Google Compute Engine instances that have a given network tag or label.
#include <algorithm>
#include <utility>

#include "core/agent/discovery/clouds/provider.hpp"
#include "core/agent/discovery/clouds/requests.hpp"
#include "core/base/url.hpp"
#include "core/cloud/google_credentials.hpp"
#include "core/template/regex.hpp"

namespace core::agent::clouds {
namespace {

constexpr std::uint64_t max_key_file_bytes = 1 << 20;

Next exchange_of_key(WallTime now, const std::string& path, const Text& file) {
  if (!file) return Failed{file.error()};
  auto request = cloud::google_token_request(*file, "https://www.googleapis.com/auth/compute.readonly", now);
  if (!request) return Failed{path + " is not a service account key"};
  return std::move(*request);
}

bool is_wanted_instance(const base::DiscoveryQuery& query, const boost::json::value& instance) {
  const std::string tag = query.get("tag_value");
  const auto is_tag = [&](const boost::json::value& one) { return text_at(one, "") == tag; };
  if (!tag.empty() && std::ranges::none_of(list_at(instance, "/tags/items"), is_tag)) return false;
  if (query.get("label_key").empty()) return true;
  const boost::json::value* const label = object_at(instance, "/labels").if_contains(query.get("label_key"));
  return label != nullptr && text_at(*label, "") == query.get("label_value");
}

class Gce final : public Provider {
 public:
  explicit Gce(Settings settings) : settings_(std::move(settings)), project_(settings_.query.get("project_name")) {}

  Next begin(WallTime /*now*/) override {
    if (settings_.query.get("tag_value").empty() && settings_.query.get("label_key").empty())
      return Failed{"set either tag_value or both label_key and label_value"};
    if (const auto valid = templates::regex_match(zones(), ""); !valid) return Failed{"zone_pattern: " + valid.error()};
    return project_.empty() ? ask_metadata(Asked::project, "project/project-id") : ask_for_credentials();
  }

  Next on(WallTime now, const Text& answer) override {
    switch (asked_) {
      case Asked::project:
        if (!answer)
          return Failed{"project_name is not set and could not be read from the instance metadata: " + answer.error()};
        project_ = *answer;
        return ask_for_credentials();
      case Asked::key_file:
        asked_ = Asked::token;
        return exchange_of_key(now, key_file(), answer);
      case Asked::token: {
        const Text token = access_token_of(answer);
        if (!token) return Failed{token.error()};
        token_ = *token;
        return ask_for_page("");
      }
      case Asked::page:
        break;
    }
    return on_page(answer);
  }

 private:
  enum class Asked { project, key_file, token, page };

  std::string zones() const { return "^zones/(?:" + settings_.query.get("zone_pattern", ".*") + ")$"; }
  std::string key_file() const {
    return settings_.query.get("credentials_file", settings_.variable("GOOGLE_APPLICATION_CREDENTIALS"));
  }

  Next ask_metadata(Asked what, const std::string& path) {
    asked_ = what;
    return metadata_get(
        "http://" + settings_.variable("GCE_METADATA_HOST", "metadata.google.internal") + "/computeMetadata/v1/" + path,
        {{"Metadata-Flavor", {"Google"}}});
  }

  Next ask_for_credentials() {
    if (key_file().empty()) return ask_metadata(Asked::token, "instance/service-accounts/default/token");
    asked_ = Asked::key_file;
    return world::ReadTaskFile{.path = key_file(), .limit = max_key_file_bytes, .on_host = true};
  }

  Next ask_for_page(const std::string& page_token) {
    asked_ = Asked::page;
    return api_get(settings_.query.get("endpoint", "https://compute.googleapis.com") + "/compute/v1/projects/" +
                       base::url_escaped(project_) + "/aggregated/instances?returnPartialSuccess=true" +
                       (page_token.empty() ? "" : "&pageToken=" + base::url_escaped(page_token)),
                   token_);
  }

  Next on_page(const Text& answer) {
    const auto page = json_of(answer);
    if (!page) return Failed{page.error()};
    for (const auto& zone : object_at(*page, "/items")) {
      if (!templates::regex_match(zones(), zone.key()).value_or(false)) continue;
      for (const boost::json::value& instance : list_at(zone.value(), "/instances"))
        if (is_wanted_instance(settings_.query, instance))
          listed_.hosts.push_back(text_at(instance, "/networkInterfaces/0/networkIP"));
    }
    const std::string next = text_at(*page, "/nextPageToken");
    return next.empty() ? listed_ : ask_for_page(next);
  }

  Settings settings_;
  std::string project_;
  std::string token_;
  Asked asked_ = Asked::project;
  Listed listed_;
};

}  // namespace

std::unique_ptr<Provider> make_gce(Settings settings) { return std::make_unique<Gce>(std::move(settings)); }

}  // namespace core::agent::clouds
