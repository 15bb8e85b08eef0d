// Builds the download and list requests of S3 and Google Cloud Storage, and reads the responses.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "core/artifact/source.hpp"
#include "core/base/time.hpp"
#include "core/cloud/aws_credentials.hpp"
#include "core/cloud/aws_signature.hpp"
#include "core/cloud/requests.hpp"
#include "core/world/calls.hpp"

namespace core::cloud {

/// Requests without credentials are anonymous.
struct StoreCredentials {
  std::optional<AwsCredentials> aws{};
  std::string google_token{};

  bool is_anonymous() const { return !aws && google_token.empty(); }
};

struct ObjectPage {
  std::vector<std::string> keys;
  std::string next;  // the token of the next page; empty on the last one
};

/// Whether an error code asks for another try, whatever the response's status.
bool is_transient_error(std::string_view code);
/// The region that S3 expected in a signature that it has refused, or "".
std::string region_in_error(const std::string& body);

class ObjectStore {
 public:
  /// `source` must be of the kind s3 or gcs. The environment can replace the vendor's endpoint.
  ObjectStore(const artifact::Source& source, const Environment& environment);
  /// For S3. What the source names takes precedence.
  void configure(const AwsSettings& settings);

  /// `version` is an S3 version ID or a GCS generation; empty selects the latest.
  world::CallHttp get(const std::string& key, const std::string& version, const StoreCredentials& credentials,
                      WallTime now) const;
  world::CallHttp list(const std::string& prefix, const std::string& page_token, const StoreCredentials& credentials,
                       WallTime now) const;
  std::expected<ObjectPage, std::string> read_page(const std::string& body) const;
  /// Returns the code in an error response, such as "NoSuchKey", or "".
  std::string error_code(const std::string& body) const;

  /// Takes the region from the header `x-amz-bucket-region` of an error response. Returns true if the region has
  /// changed, so that the request is worth repeating.
  bool correct_region(const std::string& region);

 private:
  world::CallHttp request(const std::string& target, const StoreCredentials& credentials, WallTime now) const;

  bool is_s3_;
  artifact::ObjectLocation location_;
  std::string endpoint_;  // used if the source names none
  AwsSettings settings_{.verifies_checksums = false};
};

}  // namespace core::cloud
