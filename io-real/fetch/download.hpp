// Downloads one file over HTTP with libcurl. Supports redirects, a netrc file and a size limit.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/artifact/url.hpp"
#include "io-real/fetch/libraries.hpp"
#include "io-real/fetch/order.hpp"

namespace io_real::fetch {

struct Download {
  core::artifact::Url url;
  std::map<std::string, std::string> headers;
  bool insecure = false;
  std::string netrc;            // path; the file may be missing
  std::uint64_t max_bytes = 0;  // 0 means no limit
};

/// The state of a partial download, carried from one attempt to the next.
struct Progress {
  std::uint64_t bytes = 0;
  std::string validator;  // ETag or Last-Modified, so that a resume cannot mix two versions
  bool complete = false;
};

/// Makes one attempt to complete the file at `path`.
Report download(const Curl& curl, const Download& what, const std::string& path, Progress& progress);

}  // namespace io_real::fetch
