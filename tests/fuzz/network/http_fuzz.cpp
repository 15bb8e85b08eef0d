// Fuzzes the HTTP parsers. Input must be parsed or rejected with a reason, with the same result whether split or whole.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "io-real/net/http/request_reader.hpp"
#include "io-real/net/http/response_reader.hpp"

namespace {

using io_real::net::http::RequestReader;
using State = RequestReader::State;

/// Returns the parsed request and its size, or an empty string if it is incomplete or rejected.
std::string read_in_pieces(std::string_view bytes, std::size_t piece) {
  RequestReader reader(2000, 5000);
  std::string shown;
  std::size_t taken = 0;
  while (!bytes.empty() && reader.state() != State::complete && reader.state() != State::refused) {
    shown += bytes.substr(0, piece);
    bytes.remove_prefix(std::min(piece, bytes.size()));
    const std::size_t now = reader.take(shown);
    if (now > shown.size()) std::abort();
    shown.erase(0, now);
    taken += now;
  }
  if (reader.state() == State::refused && (reader.refusal() < 400 || reader.why().empty())) std::abort();
  if (reader.state() != State::complete) return {};
  const auto request = reader.finish();
  if (request.body.size() > 5000) std::abort();
  std::string out = std::to_string(taken) + request.method + ' ' + request.target + '\n';
  for (const auto& [name, value] : request.headers) out += name + ": " + value + '\n';
  // The body length must be unambiguous: either Content-Length or chunked encoding.
  if (request.headers.contains("content-length") && request.headers.contains("transfer-encoding")) std::abort();
  return out + request.body;
}

/// Like read_in_pieces(), for a response.
std::string read_response_in_pieces(std::string_view bytes, std::size_t piece) {
  std::string body;
  io_real::net::http::ResponseReader reader(false, [&](std::string_view more) { body += more; });
  std::string shown;
  while (!bytes.empty() && !reader.complete() && reader.error().empty()) {
    shown += bytes.substr(0, piece);
    bytes.remove_prefix(std::min(piece, bytes.size()));
    const std::size_t now = reader.take(shown);
    if (now > shown.size()) std::abort();
    shown.erase(0, now);
  }
  if (!reader.complete()) return {};
  std::string out = std::to_string(reader.status()) + '\n';
  for (const auto& [name, value] : reader.headers()) out += name + ": " + value + '\n';
  return out + body;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  for (const auto read : {read_in_pieces, read_response_in_pieces})
    if (read(bytes, bytes.size() + 1) != read(bytes, 1 + data[0] % 64)) std::abort();
  return 0;
}
