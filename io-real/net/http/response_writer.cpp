#include "io-real/net/http/response_writer.hpp"

#include <ctime>
#include <string_view>
#include <utility>

#include "core/base/check.hpp"
#include "io-real/net/http/response.hpp"

namespace io_real::net::http {

void ResponseWriter::expect(const HttpRequest& request) {
  head_only_ = request.method == "HEAD";
  chunks_understood_ = request.chunks_understood;
  const auto accepted = request.headers.find("accept-encoding");
  accepts_gzip_ = accepted != request.headers.end() && accepts_gzip(accepted->second);
}

std::string ResponseWriter::begin(core::world::ApiAnswered answer, const Options& options) {
  ResponseHead head{
      .status = answer.status, .headers = {}, .keep_alive = options.keep_alive, .date = std::time(nullptr)};
  for (auto& [name, value] : answer.headers) head.headers[canonical_name(name)] = std::move(value);
  for (const auto& [name, value] : options.default_headers) head.headers.try_emplace(name, value);
  const bool body_allowed = has_body(answer.status);
  is_streamed_ = answer.more;
  if (!answer.body.empty() || answer.more) head.headers.try_emplace("Content-Type", "text/plain; charset=utf-8");
  if (answer.more && body_allowed) {
    chunked_ = chunks_understood_;
    head.chunked = chunked_;
  } else if (body_allowed) {
    const bool worth_it = answer.body.size() > options.gzip_from_bytes && !head.headers.contains("Content-Encoding");
    if (worth_it) head.headers.try_emplace("Vary", "Accept-Encoding");
    const bool is_long = answer.body.size() > slice_bytes && !head_only_;
    const bool packs = worth_it && accepts_gzip_ && (!is_long || chunks_understood_);
    if (packs) head.headers["Content-Encoding"] = "gzip";
    if (packs && !is_long) answer.body = gzip(answer.body);
    head.chunked = packs && is_long;
    if (!head.chunked) head.content_length = answer.body.size();
    if (is_long) {
      sliced_ = Sliced{std::move(answer.body), 0, packs ? std::make_unique<GzipStream>() : nullptr};
      return to_bytes(head);
    }
  }
  std::string bytes = to_bytes(head);
  if (body_allowed) bytes += part(std::move(answer.body), false);
  return bytes;
}

std::string ResponseWriter::next_slice() {
  core::check(sliced_.has_value(), "only a long body has slices");
  const std::string_view slice = std::string_view(sliced_->body).substr(sliced_->at, slice_bytes);
  sliced_->at += slice.size();
  const bool last = sliced_->at == sliced_->body.size();
  std::string bytes = sliced_->gzip ? chunk(sliced_->gzip->add(slice, last)) : std::string(slice);
  if (last && sliced_->gzip) bytes += last_chunk;
  if (last) sliced_.reset();
  return bytes;
}

std::string ResponseWriter::part(std::string bytes, bool is_last) const {
  if (head_only_) return {};
  if (!chunked_) return bytes;
  std::string framed = chunk(bytes);
  if (is_last) framed += last_chunk;
  return framed;
}

}  // namespace io_real::net::http
