#include "io-real/fetch/download.hpp"

#include <fcntl.h>
#include <strings.h>
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <memory>
#include <string_view>
#include <utility>

#include "core/base/release.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/net/authorities.hpp"

namespace io_real::fetch {
namespace {

using host::errno_text;
using host::Fd;

constexpr long max_redirects = 10;  // same as Go's HTTP client
constexpr long connect_timeout_s = 30;
constexpr std::size_t max_error_body = 64 * 1024;

std::string larger_than(std::uint64_t limit) {
  return "the file is larger than the limit of " + std::to_string(limit) + " bytes";
}

bool is_interruption(CURLcode code) {
  switch (code) {
    case CURLE_COULDNT_RESOLVE_PROXY:
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_CONNECT:
    case CURLE_OPERATION_TIMEDOUT:
    case CURLE_PARTIAL_FILE:
    case CURLE_GOT_NOTHING:
    case CURLE_SEND_ERROR:
    case CURLE_RECV_ERROR:
    case CURLE_HTTP2:
    case CURLE_HTTP2_STREAM:
    case CURLE_SSL_CONNECT_ERROR:
      return true;
    default:
      return false;
  }
}

// One request for the file, or for the rest of it. Without a file, the body goes to `response`.
class Transfer {
 public:
  Transfer(const Curl& curl, CURL* easy, const Download& what, Fd file, Progress& progress, Response& response)
      : curl_(curl),
        what_(what),
        file_(std::move(file)),
        easy_(easy),
        written_(progress.bytes),
        validator_(progress.validator),
        checksum_(progress.checksum),
        response_(response) {}
  Report run(const std::string& ca_file);
  /// Returns true if the response had `Content-Encoding: gzip`.
  bool is_gzip_encoded() const { return is_gzip_encoded_; }

 private:
  Report report_of(CURLcode code, long status);
  void set_up(CURL* easy, curl_slist*& headers);
  void set_up_api(const core::world::CallHttp& request);
  std::size_t take_header(std::string_view line);
  std::size_t take_body(const char* bytes, std::size_t count);
  bool begin_body();

  const Curl& curl_;
  const Download& what_;
  Fd file_;
  CURL* easy_;
  std::uint64_t& written_;
  std::string& validator_;
  StoreChecksum& checksum_;
  std::map<std::string, std::string> headers_;
  Response& response_;
  std::string error_;  // an error raised by our callbacks, not by libcurl
  std::string next_validator_;
  bool body_began_ = false;
  bool is_gzip_encoded_ = false;
  bool is_error_ = false;     // the body describes an error
  bool has_changed_ = false;  // the response continues another version of the file
  bool is_part_ = false;      // the response starts at the requested offset
};

void Transfer::set_up(CURL* easy, curl_slist*& headers) {
  const auto set = [&](CURLoption option, auto value) { curl_.easy_setopt(easy, option, value); };
  set(CURLOPT_URL, what_.url.text().c_str());  // libcurl copies string options
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_REDIR_PROTOCOLS_STR, "http,https");
  set(CURLOPT_FOLLOWLOCATION, 1L);
  set(CURLOPT_MAXREDIRS, max_redirects);
  set(CURLOPT_CONNECTTIMEOUT, connect_timeout_s);
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_TCP_KEEPALIVE, 1L);
  set(CURLOPT_USERAGENT, "nomad/" NOMAD_VERSION);
  if (what_.api != nullptr) set_up_api(*what_.api);
  if (what_.url.user_info.empty() && ::access(what_.netrc.c_str(), R_OK) == 0) {
    set(CURLOPT_NETRC, static_cast<long>(CURL_NETRC_OPTIONAL));
    set(CURLOPT_NETRC_FILE, what_.netrc.c_str());
  }
  if (what_.insecure) {
    set(CURLOPT_SSL_VERIFYPEER, 0L);
    set(CURLOPT_SSL_VERIFYHOST, 0L);
  }
  // Honor the same environment variables as Go's HTTP client.
  if (const char* const file = std::getenv("SSL_CERT_FILE")) set(CURLOPT_CAINFO, file);
  if (auto authorities = net::trusted_authorities({}); authorities && !authorities->empty()) {
    curl_blob blob{authorities->data(), authorities->size(), CURL_BLOB_COPY};
    set(CURLOPT_CAINFO_BLOB, &blob);
  }

  for (const auto& [name, value] : what_.headers)
    headers = curl_.slist_append(headers, (value.empty() ? name + ';' : name + ": " + value).c_str());
  if (written_ > 0) {
    headers = curl_.slist_append(headers, ("Range: bytes=" + std::to_string(written_) + '-').c_str());
    headers = curl_.slist_append(headers, ("If-Range: " + validator_).c_str());
  }
  if (headers != nullptr) set(CURLOPT_HTTPHEADER, headers);

  set(
      CURLOPT_HEADERFUNCTION, +[](char* bytes, std::size_t size, std::size_t count, void* self) {
        return static_cast<Transfer*>(self)->take_header({bytes, size * count});
      });
  set(CURLOPT_HEADERDATA, static_cast<void*>(this));
  set(
      CURLOPT_WRITEFUNCTION, +[](char* bytes, std::size_t size, std::size_t count, void* self) {
        return static_cast<Transfer*>(self)->take_body(bytes, size * count);
      });
  set(CURLOPT_WRITEDATA, static_cast<void*>(this));
}

void Transfer::set_up_api(const core::world::CallHttp& request) {
  const auto set = [&](CURLoption option, auto value) { curl_.easy_setopt(easy_, option, value); };
  set(CURLOPT_FOLLOWLOCATION, 0L);
  set(CURLOPT_PATH_AS_IS, 1L);  // "." and ".." are ordinary parts of a key
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(request.timeout / std::chrono::milliseconds(1)));
  if (!request.to_service) set(CURLOPT_PROXY, "");
  if (request.method == "GET") return;
  set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
  set(CURLOPT_POSTFIELDS, request.body.c_str());
}

Report Transfer::run(const std::string& ca_file) {
  if (validator_.empty()) written_ = 0;  // resuming is unsafe without a validator
  response_ = {};
  curl_.easy_reset(easy_);
  curl_slist* headers = nullptr;
  set_up(easy_, headers);
  if (!ca_file.empty()) {
    curl_.easy_setopt(easy_, CURLOPT_CAINFO_BLOB, nullptr);
    curl_.easy_setopt(easy_, CURLOPT_CAINFO, ca_file.c_str());
  }
  const CURLcode code = curl_.easy_perform(easy_);
  long status = 0;
  curl_.easy_getinfo(easy_, CURLINFO_RESPONSE_CODE, &status);
  if (code == CURLE_OK && !body_began_) begin_body();  // an empty body does not trigger the write callback
  const char* redirect = nullptr;
  curl_.easy_getinfo(easy_, CURLINFO_REDIRECT_URL, &redirect);
  if (redirect != nullptr) response_.redirect = redirect;
  curl_.slist_free_all(headers);
  return report_of(code, status);
}

Report Transfer::report_of(CURLcode code, long status) {
  if (status != 0 && status != 200 && status != 206 && code != CURLE_TOO_MANY_REDIRECTS) {
    std::string error = "bad response code: " + std::to_string(status);
    if (status != 416 || written_ == 0)
      return {.error = std::move(error), .status = static_cast<std::uint16_t>(status)};
    // The requested range no longer exists. The next attempt downloads the whole file.
    validator_.clear();
    return {.error = std::move(error), .interrupted = true};
  }
  if (has_changed_) {
    validator_.clear();
    return {.error = "the file changed during the download", .interrupted = true};
  }
  if (!error_.empty() || code == CURLE_OK) return {error_};
  if (code == CURLE_TOO_MANY_REDIRECTS) return {"stopped after " + std::to_string(max_redirects) + " redirects"};
  return {.error = code == CURLE_PARTIAL_FILE ? "the server closed the connection before the download was complete"
                                              : curl_.easy_strerror(code),
          .interrupted = is_interruption(code)};
}

std::size_t Transfer::take_header(std::string_view line) {
  const std::size_t size = line.size();
  while (line.ends_with('\n') || line.ends_with('\r')) line.remove_suffix(1);
  if (line.starts_with("HTTP/")) {  // start of a new response, such as after a redirect
    next_validator_.clear();
    headers_.clear();
    is_part_ = false;
    is_gzip_encoded_ = false;
    return size;
  }
  const auto colon = line.find(':');
  if (colon == std::string_view::npos) return size;
  std::string name(line.substr(0, colon));
  std::ranges::transform(name, name.begin(),
                         [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  std::string_view value = line.substr(colon + 1);
  value.remove_prefix(std::min(value.find_first_not_of(" \t"), value.size()));
  if (what_.verifies) headers_[name].append(headers_[name].empty() ? "" : ",").append(value);
  // A weak ETag ("W/...") does not guarantee identical bytes.
  if (name == "etag" && !value.starts_with("W/")) next_validator_ = value;
  if (name == "last-modified" && next_validator_.empty()) next_validator_ = value;
  if (name == "content-encoding") is_gzip_encoded_ = ::strcasecmp(std::string(value).c_str(), "gzip") == 0;
  if (name == "x-amz-bucket-region") response_.bucket_region = value;
  if (name == "content-range") is_part_ = value.starts_with("bytes " + std::to_string(written_) + '-');
  return size;
}

// Prepares the file for the response body. Returns false if the body is not the requested content or the file cannot be
// prepared.
bool Transfer::begin_body() {
  body_began_ = true;
  long status = 0;
  curl_.easy_getinfo(easy_, CURLINFO_RESPONSE_CODE, &status);
  is_error_ = status != 200 && status != 206;
  if (is_error_) return what_.api != nullptr;
  if (!file_) return true;
  // S3 and GCS ignore If-Range.
  has_changed_ = status == 206 && written_ > 0 && !next_validator_.empty() && next_validator_ != validator_;
  if (has_changed_) return false;
  if (status == 206 && written_ > 0 && !is_part_)
    return error_ = "the server sent a different byte range than requested", false;
  if (status == 200) {
    written_ = 0;
    checksum_ = store_checksum(headers_);
  }
  validator_ = next_validator_;
  if (::ftruncate(file_.get(), static_cast<off_t>(written_)) != 0 ||
      ::lseek(file_.get(), static_cast<off_t>(written_), SEEK_SET) < 0)
    return error_ = errno_text("write", errno), false;
  return true;
}

std::size_t Transfer::take_body(const char* bytes, std::size_t count) {
  constexpr std::size_t refuse = 0;  // any result other than `count` makes libcurl abort
  if (!body_began_ && !begin_body()) return refuse;
  if (is_error_) {
    response_.body.append(bytes, count);
    return response_.body.size() <= max_error_body ? count : refuse;
  }
  if (what_.max_bytes != 0 && count > what_.max_bytes - std::min(what_.max_bytes, written_))
    return error_ = larger_than(what_.max_bytes), refuse;
  if (!file_)
    response_.body.append(bytes, count);
  else if (!host::write_all(file_.get(), {bytes, count}))
    return error_ = errno_text("write", errno), refuse;
  written_ += count;
  return count;
}

// Returns true if a gzip-encoded response must be stored without decoding. That is the case if the job sets
// Accept-Encoding itself, or if the file is a ".gz" or ".tgz": some servers mark those as gzip-encoded, but the
// checksum covers the compressed file.
bool wants_it_encoded(const Download& what) {
  return what.url.path.ends_with(".gz") || what.url.path.ends_with(".tgz") ||
         std::ranges::any_of(what.headers, [](const auto& header) {
           return ::strcasecmp(header.first.c_str(), "Accept-Encoding") == 0;
         });
}

// Decompresses the file in place. This runs after the download so that an interrupted download can be resumed.
std::string decode_gzip(const std::string& path, std::uint64_t max_bytes) {
  const std::unique_ptr<gzFile_s, int (*)(gzFile)> encoded(::gzopen(path.c_str(), "rbe"), &::gzclose);
  if (!encoded || ::unlink(path.c_str()) != 0) return errno_text("open " + path, errno);
  const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
  if (!file) return errno_text("open " + path, errno);
  constexpr unsigned block_bytes = 64 * 1024;
  std::string block(block_bytes, '\0');
  std::uint64_t total = 0;
  for (int count = 0; (count = ::gzread(encoded.get(), block.data(), block_bytes)) > 0;) {
    total += static_cast<std::uint64_t>(count);
    if (max_bytes != 0 && total > max_bytes) return larger_than(max_bytes);
    if (!host::write_all(file.get(), {block.data(), static_cast<std::size_t>(count)}))
      return errno_text("write", errno);
  }
  int code = Z_OK;
  ::gzerror(encoded.get(), &code);
  return code == Z_OK ? "" : "the response has a corrupt gzip encoding";
}

std::string check_headers(const Download& what) {
  for (const auto& [name, value] : what.headers)
    if (name.empty() || (name + value).find_first_of(std::string_view("\r\n\0", 3)) != std::string::npos)
      return "invalid header field \"" + name + '"';
  return "";
}

}  // namespace

Download download_of(const core::world::CallHttp& request, std::uint64_t max_bytes, bool insecure) {
  Download what{core::artifact::parse_url(request.url), {}, insecure, "", max_bytes, &request};
  for (const auto& [name, values] : request.headers) what.headers[name] = values.front();
  return what;
}

Report download(const Curl& curl, const Download& what, const std::string& path, Progress& progress) {
  return HttpSession(curl).download(what, path, progress);
}

Report HttpSession::call(const core::world::CallHttp& request, std::uint64_t max_bytes, bool insecure) {
  const Download what = download_of(request, max_bytes, insecure);
  if (std::string error = check_headers(what); !error.empty()) return {error};
  Progress progress;
  return Transfer(curl_, easy_.get(), what, Fd(), progress, response_).run(ca_file_);
}

Report HttpSession::download(const Download& what, const std::string& path, Progress& progress) {
  if (progress.complete) return {};
  if (std::string error = check_headers(what); !error.empty()) return {error};
  Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
  if (!file) return {errno_text("open " + path, errno)};
  Transfer transfer(curl_, easy_.get(), what, std::move(file), progress, response_);
  Report report = transfer.run(ca_file_);
  if (std::string damage = report.error.empty() ? verify_object(path, progress.checksum) : ""; !damage.empty()) {
    progress = {};
    return {.error = std::move(damage), .interrupted = true};
  }
  if (report.error.empty() && transfer.is_gzip_encoded() && !wants_it_encoded(what)) {
    report.error = decode_gzip(path, what.max_bytes);
    progress = {};  // a decoded file cannot be resumed
  }
  progress.complete = report.error.empty();
  return report;
}

}  // namespace io_real::fetch
