// Downloads an object, or all objects below a prefix, from S3 or Google Cloud Storage. Each function makes one attempt,
// and continues where its last attempt failed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/artifact/source.hpp"
#include "core/cloud/aws_credentials.hpp"
#include "core/cloud/object_store.hpp"
#include "io-real/fetch/download.hpp"
#include "io-real/fetch/order.hpp"

namespace io_real::fetch {

inline constexpr std::uint64_t max_prefix_objects = 1'000'000;

/// Returns the source of the checksum file if that file is in a bucket.
std::optional<core::artifact::Source> checksum_object(const core::artifact::Source& source);

class Bucket {
 public:
  /// `home` contains the credential files. All references must outlive the bucket.
  Bucket(const Curl& curl, const Order& order, const core::artifact::Source& source, std::string home);

  /// Downloads the object that the source names to the file `path`. A `max_bytes` of 0 means no limit.
  Report fetch_object(const std::string& path, std::uint64_t max_bytes, Progress& progress);
  /// Reads the first page of the objects below "KEY/". Then has_objects() is valid.
  Report list_prefix();
  bool has_objects() const { return listed_ > 0; }
  /// Downloads the objects below "KEY/" into `folder`, which it creates. `max_bytes` limits their total size.
  Report fetch_prefix(const std::string& folder, std::uint64_t max_bytes);
  std::uint64_t requests_done() const { return requests_done_; }

 private:
  Report send(const std::function<Report()>& request);
  Report fetch_key(const std::string& key, const std::string& version, const std::string& path, std::uint64_t max_bytes,
                   Progress& progress);
  Report next_page();
  Report fetch_listed(const std::string& key, const std::string& folder, std::uint64_t max_bytes);

  const Order& order_;
  const core::artifact::Source& source_;
  std::string home_;
  std::string prefix_;
  core::cloud::AwsSettings settings_;
  std::uint64_t requests_done_ = 0;
  HttpSession http_;
  core::cloud::ObjectStore store_;
  core::cloud::StoreCredentials credentials_;
  core::WallTime credentials_expire_;

  std::optional<core::cloud::ObjectPage> page_;
  std::size_t done_of_page_ = 0;
  Progress of_listed_;  // of the page's next object
  std::uint64_t listed_ = 0;
  std::uint64_t total_bytes_ = 0;
};

}  // namespace io_real::fetch
