// Downloads one file over HTTP with libcurl. Supports redirects, a netrc file and a size limit.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "core/artifact/url.hpp"
#include "core/world/calls.hpp"
#include "io-real/fetch/libraries.hpp"
#include "io-real/fetch/order.hpp"
#include "io-real/fetch/store_checksum.hpp"

namespace io_real::fetch {

struct Download {
  core::artifact::Url url;
  std::map<std::string, std::string> headers;
  bool insecure = false;
  std::string netrc;            // path; the file may be missing
  std::uint64_t max_bytes = 0;  // 0 means no limit
  /// Set for a request to a cloud's API, whose method, body, timeout and use of a proxy then apply. Such a request
  /// follows no redirect, because its headers contain credentials.
  const core::world::CallHttp* api = nullptr;
  bool verifies = false;  // the checksum that an object store sends
};

/// The state of a partial download, carried from one attempt to the next.
struct Progress {
  std::uint64_t bytes = 0;
  std::string validator;  // ETag or Last-Modified, so that a resume cannot mix two versions
  bool complete = false;
  StoreChecksum checksum{};  // a response with the rest of an object has none
};

/// Details of the last response.
struct Response {
  std::string body;           // of an error, or of a request that has no file
  std::string redirect;       // the target of a redirect that was not followed
  std::string bucket_region;  // the header `x-amz-bucket-region`
};

/// Makes one attempt to complete the file at `path`.
Report download(const Curl& curl, const Download& what, const std::string& path, Progress& progress);

/// Sends requests one after the other, and reuses their connections.
class HttpSession {
 public:
  /// `ca_file` replaces the system's certificate authorities.
  explicit HttpSession(const Curl& curl, std::string ca_file = "")
      : curl_(curl), ca_file_(std::move(ca_file)), easy_(curl.easy_init(), curl.easy_cleanup) {}
  Report download(const Download& what, const std::string& path, Progress& progress);
  /// Reads a response of at most `max_bytes` into response().body.
  Report call(const core::world::CallHttp& request, std::uint64_t max_bytes, bool insecure = false);
  const Response& response() const { return response_; }

 private:
  const Curl& curl_;
  std::string ca_file_;
  std::unique_ptr<CURL, void (*)(CURL*)> easy_;
  Response response_;
};

/// Converts a request that core has built. The result refers to `request`.
Download download_of(const core::world::CallHttp& request, std::uint64_t max_bytes, bool insecure);

}  // namespace io_real::fetch
