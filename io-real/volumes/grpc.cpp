#include "io-real/volumes/grpc.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstring>
#include "io-real/fetch/libraries.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::volumes {
namespace {

constexpr std::size_t frame_head = 5;                // compression flag and length
constexpr std::size_t max_response_bytes = 4 << 20;  // gRPC's default limit
constexpr std::size_t internal = 13;
constexpr std::size_t unavailable = 14;

std::unexpected<std::string> rpc_error(std::size_t code, std::string_view description) {
  static constexpr std::array names{
      "OK",       "Canceled",       "Unknown",          "InvalidArgument",   "DeadlineExceeded",
      "NotFound", "AlreadyExists",  "PermissionDenied", "ResourceExhausted", "FailedPrecondition",
      "Aborted",  "OutOfRange",     "Unimplemented",    "Internal",          "Unavailable",
      "DataLoss", "Unauthenticated"};
  return std::unexpected(
      fmt::format("rpc error: code = {} desc = {}", code < names.size() ? names[code] : "Unknown", description));
}

std::string framed(const std::string& message) {
  std::string out(1, '\0');
  for (int shift = 24; shift >= 0; shift -= 8) out += static_cast<char>(message.size() >> shift);
  return out + message;
}

std::size_t collect(char* bytes, std::size_t, std::size_t count, void* into) {
  auto& all = *static_cast<std::string*>(into);
  if (all.size() + count > max_response_bytes) return 0;
  all.append(bytes, count);
  return count;
}

// Finds a field in the header and trailer lines from libcurl.
std::string_view field_of(std::string_view lines, const std::string& name) {
  const std::size_t at = lines.rfind("\n" + name + ": ");
  if (at == std::string_view::npos) return {};
  lines.remove_prefix(at + name.size() + 3);
  return lines.substr(0, lines.find('\r'));
}

// Decodes percent escapes. Invalid escapes are left unchanged, as gRPC requires.
std::string percent_decoded(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned char byte = 0;
    const char* const digits = text.data() + i + 1;
    const bool is_escape =
        text[i] == '%' && i + 2 < text.size() && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    out += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return out;
}

}  // namespace

std::expected<std::string, std::string> call_grpc(const std::string& socket, const std::string& method,
                                                  const std::string& request, const std::string& timeout) {
  // Connect through a descriptor, because the path may be too long for a socket address and a plugin's symlink must not
  // be followed.
  const host::Fd file(::open(socket.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  if (!file) return rpc_error(unavailable, fmt::format("dial unix {}: {}", socket, std::strerror(errno)));
  const auto curl = fetch::load_curl();
  if (!curl) return std::unexpected(curl.error());
  CURL* const easy = curl->easy_init();
  if (easy == nullptr) return std::unexpected("libcurl could not be initialised");

  const std::string sent = framed(request);
  std::string fields;
  std::string body;
  curl_slist* headers = nullptr;
  for (const char* const header : {"content-type: application/grpc", "te: trailers"})
    headers = curl->slist_append(headers, header);
  if (!timeout.empty()) headers = curl->slist_append(headers, ("grpc-timeout: " + timeout).c_str());
  curl->easy_setopt(easy, CURLOPT_URL, ("http://localhost/" + method).c_str());
  curl->easy_setopt(easy, CURLOPT_UNIX_SOCKET_PATH, fmt::format("/proc/self/fd/{}", file.get()).c_str());
  curl->easy_setopt(easy, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE));
  curl->easy_setopt(easy, CURLOPT_HTTPHEADER, headers);
  curl->easy_setopt(easy, CURLOPT_POSTFIELDS, sent.data());
  curl->easy_setopt(easy, CURLOPT_POSTFIELDSIZE, static_cast<long>(sent.size()));
  curl->easy_setopt(easy, CURLOPT_HEADERFUNCTION, &collect);
  curl->easy_setopt(easy, CURLOPT_HEADERDATA, &fields);
  curl->easy_setopt(easy, CURLOPT_WRITEFUNCTION, &collect);
  curl->easy_setopt(easy, CURLOPT_WRITEDATA, &body);
  const CURLcode result = curl->easy_perform(easy);
  curl->easy_cleanup(easy);
  curl->slist_free_all(headers);

  const std::string_view status = field_of(fields, "grpc-status");
  if (result == CURLE_WRITE_ERROR) return rpc_error(internal, "the response is larger than 4 MiB");
  if (status.empty())
    return rpc_error(unavailable, result != CURLE_OK ? curl->easy_strerror(result) : "the response has no gRPC status");
  std::size_t code = internal;
  std::from_chars(status.data(), status.data() + status.size(), code);
  if (code != 0) return rpc_error(code, percent_decoded(field_of(fields, "grpc-message")));
  std::string message = body.substr(std::min(frame_head, body.size()));
  if (framed(message) != body) return rpc_error(internal, "the response must contain exactly one uncompressed message");
  return message;
}

}  // namespace io_real::volumes
