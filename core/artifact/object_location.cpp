#include "core/artifact/object_location.hpp"
#include "core/base/address.hpp"

#include <algorithm>
#include <array>
#include <vector>

namespace core::artifact {
namespace {

// The domains of AWS's partitions.
constexpr std::array<std::string_view, 7> aws_domains{"amazonaws.com", "amazonaws.com.cn", "amazonaws.eu",
                                                      "c2s.ic.gov",    "sc2s.sgov.gov",    "cloud.adc-e.uk",
                                                      "csp.hci.ic.gov"};

std::string option_of(const Url& url, std::string_view name) {
  for (const auto& [key, value] : url.query)
    if (key == name) return value;
  return "";
}

// Keys and tokens are base64, and URL decoding has turned their unescaped plus signs into spaces.
std::string secret_of(const Url& url, std::string_view name) {
  std::string value = option_of(url, name);
  std::ranges::replace(value, ' ', '+');
  return value;
}

// Removes the text up to the first separator, and the separator, and returns that text.
std::string take_until(std::string_view& text, char separator) {
  const std::string_view first = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), first.size() + 1));
  return std::string(first);
}

// Reads the labels before AWS's domain: "[BUCKET.]s3[-REGION]" or "[BUCKET.]s3[.dualstack].REGION".
void read_aws_host(std::string_view host, ObjectLocation& out) {
  std::vector<std::string> labels;
  while (!host.empty()) labels.push_back(take_until(host, '.'));
  if (labels.empty()) return;
  // A bucket's name may contain dots and start with "s3-", so the last match counts. Like go-getter, accept a region
  // in the place of "s3".
  std::size_t service = labels.size() - 1;
  for (std::size_t i = 0; i < labels.size(); ++i)
    if (labels[i] == "s3" || labels[i].starts_with("s3-")) service = i;
  for (std::size_t i = 0; i < service; ++i) out.bucket += (i == 0 ? "" : ".") + labels[i];
  const std::string& last = labels.back();
  if (last == "s3" || last == "s3-external-1" || last == "s3-accelerate" || last == "dualstack") return;
  out.region = last.starts_with("s3-") ? last.substr(3) : last;
}

std::expected<void, std::string> read_s3_options(const Url& url, ObjectLocation& out) {
  if (out.region.empty()) out.region = option_of(url, "region");
  out.names_region = !out.region.empty();
  if (out.region.empty()) out.region = "us-east-1";
  if (!is_region_name(out.region)) return std::unexpected("invalid S3 region \"" + out.region + '"');
  if (out.domain.empty()) out.domain = out.region.starts_with("cn-") ? "amazonaws.com.cn" : "amazonaws.com";
  out.version = option_of(url, "version");
  out.profile = option_of(url, "aws_profile");
  out.access_key_id = option_of(url, "aws_access_key_id");
  out.access_key_secret = secret_of(url, "aws_access_key_secret");
  out.access_token = secret_of(url, "aws_access_token");
  const bool has_any = !(out.access_key_id + out.access_key_secret + out.access_token).empty();
  if (has_any && (out.access_key_id.empty() || out.access_key_secret.empty()))
    return std::unexpected("the options aws_access_key_id and aws_access_key_secret must be set together");
  return {};
}

}  // namespace

bool is_region_name(std::string_view text) {
  constexpr std::size_t longest = 63;
  return !text.empty() && text.size() <= longest && escaped(text) == text && !text.contains('.');
}

std::expected<ObjectLocation, std::string> parse_s3_location(const Url& url) {
  const std::unexpected<std::string> invalid("URL is not a valid S3 URL: expected s3::https://HOST/BUCKET/KEY");
  if (url.host.empty() || (url.scheme != "http" && url.scheme != "https" && url.scheme != "s3")) return invalid;
  ObjectLocation out;
  const std::string host = lowered(url.host);
  const auto* const domain =
      std::ranges::find_if(aws_domains, [&](std::string_view one) { return host.ends_with('.' + std::string(one)); });
  // Other hosts in AWS's domains, such as VPC endpoints and load balancers, are servers of their own.
  const bool is_aws = domain != aws_domains.end() && !host.contains(".vpce.") && !host.contains(".elb.");
  // A bucket's name has no colon and is no IP address.
  const bool is_server =
      host.contains(':') || base::Address::parse(host + ":443").has_value() || domain != aws_domains.end();
  if (is_aws) {
    out.domain = *domain;
    read_aws_host(std::string_view(host).substr(0, host.size() - domain->size() - 1), out);
  } else if (url.scheme == "s3" && !is_server) {
    out.bucket = url.host;
  } else {
    out.endpoint = (url.scheme == "s3" ? "https" : url.scheme) + "://" + url.host;
  }
  const std::string whole_path = unescaped(url.path);
  std::string_view path = whole_path;
  take_until(path, '/');
  if (out.bucket.empty()) out.bucket = take_until(path, '/');
  if (out.bucket.empty() || out.bucket.contains(':')) return invalid;
  out.key = path;
  if (auto read = read_s3_options(url, out); !read) return std::unexpected(read.error());
  return out;
}

std::expected<ObjectLocation, std::string> parse_gcs_location(const Url& url, std::string_view fragment) {
  const std::unexpected<std::string> invalid(
      "URL is not a valid GCS URL: expected gcs::https://www.googleapis.com/storage/v1/BUCKET/KEY");
  ObjectLocation out;
  const std::string host = lowered(url.host);
  const std::string whole_path = unescaped(url.path);
  std::string_view path = whole_path;
  take_until(path, '/');
  if (host.ends_with(".googleapis.com")) {
    if (host != "storage.googleapis.com" || path.starts_with("storage/v")) {
      take_until(path, '/');
      take_until(path, '/');
    }
    out.bucket = take_until(path, '/');
  } else if (url.scheme == "gs" || url.scheme == "gcs") {
    out.bucket = url.host;
  }
  if (out.bucket.empty()) return invalid;
  out.key = path;
  if (fragment.find_first_not_of("0123456789") != std::string_view::npos)
    return std::unexpected(
        "the text after \"#\" must be the number of a generation; write \"%23\" for a \"#\" in a key");
  out.version = fragment;
  return out;
}

}  // namespace core::artifact
