#include "core/cloud/object_store.hpp"

#include <algorithm>
#include <utility>

#include "core/artifact/url.hpp"
#include "core/cloud/xml.hpp"
#include "core/template/text.hpp"

namespace core::cloud {
namespace {

using artifact::escaped;

std::string endpoint_url(std::string endpoint, bool is_s3) {
  if (!endpoint.empty() && !endpoint.contains("://")) endpoint.insert(0, is_s3 ? "https://" : "http://");
  return std::string(templates::trim_any(endpoint, "/", false, true));
}

std::string escaped_segments(const std::string& key) {
  std::string out;
  for (const char c : key) out += c == '/' ? "/" : escaped({&c, 1});
  return out;
}

std::string first_xml_text(const std::string& document, std::string_view path) {
  const auto texts = xml_texts(document, path);
  return texts && !texts->empty() ? texts->front() : "";
}

}  // namespace

ObjectStore::ObjectStore(const artifact::Source& source, const Environment& environment)
    : is_s3_(source.kind == artifact::Source::Kind::s3),
      location_(source.object),
      endpoint_(endpoint_url(is_s3_ ? aws_settings({.environment = environment}).s3_endpoint
                                    : variable(environment, "STORAGE_EMULATOR_HOST"),
                             is_s3_)) {}

void ObjectStore::configure(const AwsSettings& settings) {
  settings_ = settings;
  endpoint_ = endpoint_url(settings.s3_endpoint, true);
  // As in Nomad, the machine's usual region says nothing about another server, unless the job names a profile for it.
  if (!location_.names_region && (location_.endpoint.empty() || !location_.profile.empty()))
    correct_region(settings.region);
}

world::CallHttp ObjectStore::request(const std::string& target, const StoreCredentials& credentials,
                                     WallTime now) const {
  std::string endpoint = location_.endpoint.empty() ? endpoint_ : location_.endpoint;
  const std::string service =
      std::string(settings_.is_fips ? "s3-fips." : "s3.") + (settings_.is_dual_stack ? "dualstack." : "");
  if (endpoint.empty())
    endpoint =
        is_s3_ ? "https://" + service + location_.region + '.' + location_.domain : "https://storage.googleapis.com";
  world::CallHttp call{.url = endpoint + target, .to_service = true};
  if (!is_s3_ && !credentials.google_token.empty())
    call.headers["Authorization"] = {"Bearer " + credentials.google_token};
  if (settings_.verifies_checksums && target.find('/', 1) != std::string::npos)
    call.headers["x-amz-checksum-mode"] = {"ENABLED"};  // for an object
  if (is_s3_ && credentials.aws) sign_for_aws(call, *credentials.aws, location_.region, "s3", now);
  return call;
}

world::CallHttp ObjectStore::get(const std::string& key, const std::string& version,
                                 const StoreCredentials& credentials, WallTime now) const {
  if (!is_s3_)
    return request("/storage/v1/b/" + escaped(location_.bucket) + "/o/" + escaped(key) + "?alt=media" +
                       (version.empty() ? "" : "&generation=" + escaped(version)),
                   credentials, now);
  world::CallHttp call = request('/' + escaped(location_.bucket) + '/' + escaped_segments(key) +
                                     (version.empty() ? "" : "?versionId=" + escaped(version)),
                                 credentials, now);
  call.headers["Accept-Encoding"] = {"identity"};  // an object with a Content-Encoding is stored as it is
  return call;
}

world::CallHttp ObjectStore::list(const std::string& prefix, const std::string& page_token,
                                  const StoreCredentials& credentials, WallTime now) const {
  if (!is_s3_)
    return request("/storage/v1/b/" + escaped(location_.bucket) + "/o?fields=" + escaped("items(name),nextPageToken") +
                       "&prefix=" + escaped(prefix) + (page_token.empty() ? "" : "&pageToken=" + escaped(page_token)),
                   credentials, now);
  return request('/' + escaped(location_.bucket) + '?' +
                     (page_token.empty() ? "" : "continuation-token=" + escaped(page_token) + '&') +
                     "list-type=2&prefix=" + escaped(prefix),
                 credentials, now);
}

std::expected<ObjectPage, std::string> ObjectStore::read_page(const std::string& body) const {
  if (!is_s3_) {
    const auto parsed = json_of(body);
    if (!parsed) return std::unexpected(parsed.error());
    ObjectPage page{{}, text_at(*parsed, "/nextPageToken")};
    for (const boost::json::value& item : list_at(*parsed, "/items")) page.keys.push_back(text_at(item, "/name"));
    return page;
  }
  auto keys = xml_texts(body, "ListBucketResult/Contents/Key");
  if (!keys || !body.contains("<ListBucketResult")) return std::unexpected("the response is not an S3 object list");
  const bool has_more = first_xml_text(body, "ListBucketResult/IsTruncated") == "true";
  ObjectPage page{std::move(*keys), has_more ? first_xml_text(body, "ListBucketResult/NextContinuationToken") : ""};
  if (has_more && page.next.empty()) return std::unexpected("the list is incomplete and has no continuation token");
  return page;
}

std::string ObjectStore::error_code(const std::string& body) const {
  const boost::json::value parsed = json_of(body).value_or(nullptr);
  // The last form is that of an OAuth 2 token endpoint.
  std::string code = is_s3_ ? first_xml_text(body, "Error/Code")
                            : text_at(parsed, "/error/errors/0/reason") + text_at(parsed, "/error");
  constexpr std::size_t longest = 64;
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; };
  return code.size() <= longest && std::ranges::all_of(code, is_letter) ? code : "";
}

bool ObjectStore::correct_region(const std::string& region) {
  if (!is_s3_ || region == location_.region || !artifact::is_region_name(region)) return false;
  location_.region = region;
  return true;
}

bool is_transient_error(std::string_view code) {
  return code.starts_with("RequestTimeout") || code.contains("Throttl") || code.contains("LimitExceeded") ||
         code == "SlowDown" || code == "TooManyRequestsException" || code == "PriorRequestNotComplete";
}

std::string region_in_error(const std::string& body) { return first_xml_text(body, "Error/Region"); }

}  // namespace core::cloud
