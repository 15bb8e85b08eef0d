// Finds the bucket and key in the URL of an object in S3 or Google Cloud Storage.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "core/artifact/url.hpp"

namespace core::artifact {

struct ObjectLocation {
  std::string endpoint;  // "http://host:9000"; empty for the vendor's own service
  std::string bucket;
  std::string key;      // unescaped; an object's key or a prefix
  std::string version;  // an S3 version ID or a GCS generation

  // S3 only.
  std::string region;
  std::string domain;  // of the vendor's service: "amazonaws.com"
  std::string profile;
  std::string access_key_id;
  std::string access_key_secret;
  std::string access_token;
  bool names_region = false;  // otherwise `region` is the default
};

/// Accepts path-style and virtual-hosted URLs of AWS, path-style URLs of other servers, and "s3://BUCKET/KEY".
std::expected<ObjectLocation, std::string> parse_s3_location(const Url& url);
/// Accepts "www.googleapis.com/storage/v1/BUCKET/KEY", "storage.googleapis.com/BUCKET/KEY" and "gs://BUCKET/KEY". The
/// URL's fragment is the generation.
std::expected<ObjectLocation, std::string> parse_gcs_location(const Url& url, std::string_view fragment);

/// True if the text is safe to use as one label of a host name and in a signature's scope.
bool is_region_name(std::string_view text);

}  // namespace core::artifact
