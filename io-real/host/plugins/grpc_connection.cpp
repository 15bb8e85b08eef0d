#include "io-real/host/plugins/grpc_connection.hpp"

#include <array>
#include <limits>
#include <utility>

#include <fmt/format.h>

namespace io_real::host {
namespace {

constexpr std::size_t output_batch_bytes = 64 << 10;
// Calls that are cancelled before they are sent stay in nghttp2's queue until the plugin reads again.
constexpr std::size_t max_queued_frames = 2 * GrpcConnection::max_calls;

std::string_view text_at(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// nghttp2 copies the name and the value, and does not change them.
nghttp2_nv header_field(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

}  // namespace

struct GrpcConnection::Callbacks {
  static GrpcConnection& of(void* self) { return *static_cast<GrpcConnection*>(self); }

  static int begin_headers(nghttp2_session*, const nghttp2_frame*, void* self) {
    of(self).headers_ = {};
    of(self).header_bytes_ = 0;
    return 0;
  }
  static int header(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name, std::size_t name_size,
                    const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* self) {
    of(self).header_bytes_ += name_size + value_size;
    if (of(self).header_bytes_ > max_header_bytes) {
      of(self).fail(fmt::format("the plugin sent more than {} bytes of headers", max_header_bytes));
      return NGHTTP2_ERR_CALLBACK_FAILURE;
    }
    of(self).headers_.read(text_at(name, name_size), text_at(value, value_size));
    return 0;
  }
  static int data(nghttp2_session*, std::uint8_t, std::int32_t stream, const std::uint8_t* bytes, std::size_t size,
                  void* self) {
    const auto call = of(self).calls_.find(stream);
    of(self).http2_.consume_connection(of(self).session_, size);
    if (call != of(self).calls_.end()) of(self).on_data(call, text_at(bytes, size));
    return 0;
  }
  static int frame(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    of(self).on_frame(*frame);
    return 0;
  }
  // nghttp2 reports most protocol errors only by sending GOAWAY.
  static int frame_sent(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    if (frame->hd.type != NGHTTP2_GOAWAY) return 0;
    const std::string_view why = text_at(frame->goaway.opaque_data, frame->goaway.opaque_data_len);
    of(self).fail(fmt::format("the plugin sent invalid HTTP/2: {}",
                              why.empty() ? of(self).http2_.code_name(frame->goaway.error_code) : why));
    return 0;
  }
  static int close(nghttp2_session*, std::int32_t stream, std::uint32_t code, void* self) {
    if (const auto call = of(self).calls_.find(stream); call != of(self).calls_.end())
      of(self).finish(call, {code == NGHTTP2_REFUSED_STREAM ? GrpcStatus::unavailable : GrpcStatus::internal,
                             fmt::format("the stream was reset with {}", of(self).http2_.code_name(code))});
    return 0;
  }
  static ssize_t requests(nghttp2_session*, std::int32_t stream, std::uint8_t* to, std::size_t room,
                          std::uint32_t* flags, nghttp2_data_source*, void* self) {
    const auto found = of(self).calls_.find(stream);
    if (found == of(self).calls_.end()) return NGHTTP2_ERR_DEFERRED;  // its reset is queued
    Call& call = found->second;
    if (call.requests.empty() && !call.requests_ended) return NGHTTP2_ERR_DEFERRED;
    const std::size_t count = of(self).take_requests(call, reinterpret_cast<char*>(to), room);
    if (call.requests.empty() && call.requests_ended) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(count);
  }
};

std::expected<std::unique_ptr<GrpcConnection>, std::string> GrpcConnection::open() {
  const auto library = load_nghttp2();
  if (!library) return std::unexpected(library.error());
  auto self = std::make_unique<GrpcConnection>(*library);
  nghttp2_session_callbacks* callbacks = nullptr;
  int error = library->callbacks_new(&callbacks);
  if (error != 0) return std::unexpected(library->error_text(error));
  library->on_begin_headers(callbacks, &Callbacks::begin_headers);
  library->on_header(callbacks, &Callbacks::header);
  library->on_data(callbacks, &Callbacks::data);
  library->on_frame(callbacks, &Callbacks::frame);
  library->on_frame_sent(callbacks, &Callbacks::frame_sent);
  library->on_close(callbacks, &Callbacks::close);
  nghttp2_option* options = nullptr;
  error = library->option_new(&options);
  if (error == 0) library->set_manual_windows(options, 1);
  if (error == 0) error = library->client_new(&self->session_, callbacks, self.get(), options);
  library->option_del(options);
  library->callbacks_del(callbacks);
  const std::array<nghttp2_settings_entry, 2> settings{
      {{NGHTTP2_SETTINGS_ENABLE_PUSH, 0}, {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, max_header_bytes}}};
  if (error == 0) error = library->submit_settings(self->session_, NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  if (error != 0) return std::unexpected(library->error_text(error));
  return self;
}

GrpcConnection::~GrpcConnection() { http2_.session_del(session_); }

GrpcConnection::Calls::iterator GrpcConnection::find(CallId id) {
  const auto stream = streams_.find(id);
  return stream == streams_.end() ? calls_.end() : calls_.find(stream->second);
}

void GrpcConnection::call(CallId id, const Request& request) {
  cancel(id);
  if (!error_.empty()) return;
  if (http2_.queued_frames(session_) >= max_queued_frames) return fail("the plugin does not read its requests");
  if (calls_.size() >= max_calls) {
    if (request.kind == Kind::discarded) return;
    return report_end(id, {GrpcStatus::resource_exhausted, fmt::format("the plugin has {} open calls", max_calls)});
  }
  std::vector<nghttp2_nv> fields{header_field(":method", "POST"),
                                 header_field(":scheme", "http"),
                                 header_field(":path", request.method),
                                 header_field(":authority", "localhost"),
                                 header_field("content-type", "application/grpc"),
                                 header_field("te", "trailers")};
  if (!request.timeout.empty()) fields.push_back(header_field("grpc-timeout", request.timeout));
  const nghttp2_data_provider body{.source = {}, .read_callback = &Callbacks::requests};
  const std::int32_t stream = http2_.submit_request(session_, nullptr, fields.data(), fields.size(), &body, nullptr);
  if (stream < 0) return fail(http2_.error_text(stream));
  streams_[id] = stream;
  const bool is_whole = request.kind != Kind::both_ways;
  Call made{.id = id, .kind = request.kind, .requests_ended = is_whole};
  if (!is_whole) made.flow = std::make_unique<Flow>();
  queue(calls_.emplace(stream, std::move(made)).first, request.message);
}

void GrpcConnection::queue(Calls::iterator call, std::string_view message) {
  std::string& requests = call->second.requests;
  const std::string framed = grpc_framed(message);
  if (unsent_ + framed.size() > max_unsent_bytes || requests.size() + framed.size() > max_unsent_bytes / 2)
    return abort(call, {GrpcStatus::resource_exhausted, "the plugin does not read its requests"});
  requests += framed;
  unsent_ += framed.size();
  http2_.resume_data(session_, call->first);  // fails harmlessly unless the stream waits for data
}

std::size_t GrpcConnection::take_requests(Call& call, char* to, std::size_t room) {
  const std::size_t count = call.requests.copy(to, room, call.sent);
  call.sent += count;
  call.taken += count;
  while (call.flow && !call.flow->request_ends.empty() && call.flow->request_ends.front() <= call.taken) {
    call.flow->request_ends.pop_front();
    answer_to(call.id).messages.emplace_back();
  }
  // Drop the sent part only when it is the larger one, so that each byte is moved about once.
  if (call.sent >= call.requests.size() - call.sent) {
    unsent_ -= call.sent;
    std::string rest = call.requests.substr(std::exchange(call.sent, 0));
    call.requests.swap(rest);
  }
  return count;
}

void GrpcConnection::send(CallId id, std::string_view message) {
  const auto call = find(id);
  if (call == calls_.end() || call->second.requests_ended) return;
  const Call& open = call->second;
  open.flow->request_ends.push_back(open.taken + open.requests.size() - open.sent + grpc_prefix_bytes + message.size());
  queue(call, message);
}

void GrpcConnection::acknowledge(CallId id) {
  const auto call = find(id);
  if (call == calls_.end() || !call->second.flow || call->second.flow->unacknowledged == 0) return;
  --call->second.flow->unacknowledged;
  release_held(call, max_unacknowledged);
}

// The plugin may send more only while no message is held, so at most one window of them waits here.
void GrpcConnection::release_held(Calls::iterator call, std::size_t limit) {
  Flow& flow = *call->second.flow;
  for (; !flow.held.empty() && flow.unacknowledged < limit; ++flow.unacknowledged) {
    flow.held_bytes -= flow.held.front().size();
    buffered_ -= flow.held.front().size();
    answer_to(call->second.id).messages.push_back(std::move(flow.held.front()));
    flow.held.pop_front();
  }
  if (flow.held.empty()) http2_.consume_stream(session_, call->first, std::exchange(flow.withheld_window, 0));
}

void GrpcConnection::end_requests(CallId id) {
  const auto call = find(id);
  if (call == calls_.end()) return;
  call->second.requests_ended = true;
  http2_.resume_data(session_, call->first);
}

void GrpcConnection::cancel(CallId id) {
  const auto call = find(id);
  if (call == calls_.end()) return;
  reset(call->first);
  forget(call);
}

void GrpcConnection::receive(std::string_view bytes, core::Instant now) {
  if (!error_.empty()) return;
  now_ = now;
  const auto read = http2_.receive(session_, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
  if (read < 0) fail(fmt::format("the plugin sent invalid HTTP/2: {}", http2_.error_text(static_cast<int>(read))));
  if (http2_.queued_frames(session_) > max_queued_frames) fail("the plugin does not read its requests");
}

std::string_view GrpcConnection::output() {
  while (error_.empty() && output_.size() < output_batch_bytes) {
    const std::uint8_t* bytes = nullptr;
    const auto count = http2_.send(session_, &bytes);
    if (count < 0) fail(http2_.error_text(static_cast<int>(count)));
    if (count <= 0) break;
    output_ += text_at(bytes, static_cast<std::size_t>(count));
  }
  return output_;
}

void GrpcConnection::on_data(Calls::iterator call, std::string_view bytes) {
  Call& open = call->second;
  if (!open.flow) http2_.consume_stream(session_, call->first, bytes.size());
  if (open.kind == Kind::discarded) return;
  std::vector<std::string> messages;
  buffered_ -= open.reader.buffered();
  auto read = open.reader.read(bytes, messages);
  buffered_ += open.reader.buffered();
  for (std::string& message : messages) {
    if (open.flow) {
      open.flow->held_bytes += message.size();
      buffered_ += message.size();
      if (!message.empty()) open.flow->held.push_back(std::move(message));
    } else if (open.allowance.take(now_, 1 + message.size() / 1024)) {
      answer_to(open.id).messages.push_back(std::move(message));
    } else {
      return abort(call, {GrpcStatus::resource_exhausted, "the plugin sent messages too quickly"});
    }
  }
  if (open.flow) {
    open.flow->withheld_window += bytes.size();
    release_held(call, max_unacknowledged);
  }
  if (!read) return abort(call, std::move(read.error()));
  if (buffered_ > max_buffered_bytes)
    abort(call, {GrpcStatus::resource_exhausted, "the plugin left too many messages incomplete"});
}

void GrpcConnection::on_frame(const nghttp2_frame& frame) {
  if (frame.hd.type == NGHTTP2_GOAWAY) {
    was_closed_ = was_closed_ || error_.empty();
    return fail("the plugin closed its connection");
  }
  const bool has_headers = frame.hd.type == NGHTTP2_HEADERS;
  if ((!has_headers && frame.hd.type != NGHTTP2_DATA) || (frame.hd.flags & NGHTTP2_FLAG_END_STREAM) == 0) return;
  const auto call = calls_.find(frame.hd.stream_id);
  if (call == calls_.end()) return;
  GrpcStatus status = has_headers ? headers_.status() : GrpcStatusReader().status();
  if (status.code == GrpcStatus::ok && call->second.reader.buffered() > 0)
    status = {GrpcStatus::internal, "the response ends inside a message"};
  // The stream stays half open if we have not ended it yet.
  if (!call->second.requests_ended || !call->second.requests.empty()) return abort(call, std::move(status));
  finish(call, std::move(status));
}

GrpcConnection::Answer& GrpcConnection::answer_to(CallId id) {
  if (answers_.empty() || answers_.back().call != id || answers_.back().done)
    answers_.push_back({.plugin = {}, .call = id});
  return answers_.back();
}

std::vector<GrpcConnection::Answer> GrpcConnection::take_answers() { return std::exchange(answers_, {}); }

void GrpcConnection::report_end(CallId id, GrpcStatus status) {
  Answer& answer = answer_to(id);
  answer.done = true;
  answer.status = status.code;
  answer.error = std::move(status.error);
  answer.details = std::move(status.details);
}

void GrpcConnection::finish(Calls::iterator call, GrpcStatus status) {
  if (call->second.flow) release_held(call, std::numeric_limits<std::size_t>::max());
  if (call->second.kind != Kind::discarded && error_.empty()) report_end(call->second.id, std::move(status));
  forget(call);
}

void GrpcConnection::abort(Calls::iterator call, GrpcStatus status) {
  reset(call->first);
  finish(call, std::move(status));
}

void GrpcConnection::reset(std::int32_t stream) {
  if (const int error = http2_.submit_reset(session_, NGHTTP2_FLAG_NONE, stream, NGHTTP2_CANCEL); error != 0)
    fail(http2_.error_text(error));
}

void GrpcConnection::forget(Calls::iterator call) {
  buffered_ -= call->second.reader.buffered() + (call->second.flow ? call->second.flow->held_bytes : 0);
  unsent_ -= call->second.requests.size();
  streams_.erase(call->second.id);
  calls_.erase(call);
}

void GrpcConnection::fail(std::string error) {
  if (error_.empty()) error_ = std::move(error);
}

}  // namespace io_real::host
