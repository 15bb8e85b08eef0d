// One file over HTTP, by libcurl: with redirects, a password file, and a limit.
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
  std::string netrc;            // a file; need not be there
  std::uint64_t max_bytes = 0;  // 0: no limit
};

/// What has arrived of a file. One attempt leaves it for the next.
struct Progress {
  std::uint64_t bytes = 0;
  std::string validator;  // names this very state of the file: a part of another one must not follow
  bool complete = false;
};

/// Makes one attempt to complete the file at `path`.
Report download(const Curl& curl, const Download& what, const std::string& path, Progress& progress);

}  // namespace io_real::fetch
