// The server's frames are written by hand, so that the tests can send what no gRPC library would.
#include "io-real/host/plugins/grpc_connection.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace io_real::host {
namespace {

using Fields = std::vector<std::pair<std::string, std::string>>;
using Kind = GrpcConnection::Kind;
using Messages = std::vector<std::string>;

enum FrameType : char { data, headers, priority, reset, settings, push, ping, goaway, window, continuation };
constexpr char end_stream = 1;
constexpr char end_headers = 4;
constexpr std::size_t max_frame_bytes = 16384;
constexpr std::size_t window_bytes = 65535;

std::string big_endian(std::size_t number, int bytes) {
  std::string out;
  while (bytes-- > 0) out += static_cast<char>(number >> (8 * bytes));
  return out;
}

std::size_t number_in(std::string_view bytes) {
  std::size_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

std::string frame(FrameType type, char flags, std::size_t stream, const std::string& body = "") {
  return big_endian(body.size(), 3) + static_cast<char>(type) + flags + big_endian(stream, 4) + body;
}

std::string hpack_text(const std::string& text) {
  if (text.size() < 127) return static_cast<char>(text.size()) + text;
  std::string out(1, 127);
  std::size_t rest = text.size() - 127;
  for (; rest >= 128; rest >>= 7) out += static_cast<char>(rest | 128);
  return out + static_cast<char>(rest) + text;
}

class GrpcConnectionTest : public testing::Test {
 protected:
  void SetUp() override {
    flush();
    receive(frame(settings, 0, 0) + frame(settings, 1, 0));
  }

  // Call N is on stream 2N - 1.
  static std::size_t stream_of(std::uint64_t call) { return 2 * call - 1; }

  void open(std::uint64_t call, Kind kind = Kind::one_request) {
    connection->call({call}, {.method = "/a.B/C", .message = "request", .kind = kind});
    flush();
    receive(frame(headers, end_headers, stream_of(call), "\x88"));  // :status 200
  }
  void body(std::uint64_t call, const std::string& bytes) {
    for (std::size_t at = 0; at < bytes.size(); at += max_frame_bytes)
      receive(frame(data, 0, stream_of(call), bytes.substr(at, max_frame_bytes)));
  }
  void trailers(std::uint64_t call, const Fields& fields = {{"grpc-status", "0"}}) {
    std::string block;
    for (const auto& [name, value] : fields) block += '\0' + hpack_text(name) + hpack_text(value);
    for (std::size_t at = 0; at < block.size(); at += max_frame_bytes) {
      const int flags = (at == 0 ? end_stream : 0) | (at + max_frame_bytes >= block.size() ? end_headers : 0);
      receive(frame(at == 0 ? headers : continuation, static_cast<char>(flags), stream_of(call),
                    block.substr(at, max_frame_bytes)));
    }
  }
  void receive(const std::string& bytes) {
    connection->receive(bytes, now);
    flush();
  }

  // Reads the client's frames, and merges its answers by call.
  void flush() {
    std::string written;
    for (std::string_view part; !(part = connection->output()).empty(); connection->wrote(part.size())) written += part;
    std::string_view rest = written;
    if (rest.starts_with("PRI * ")) rest.remove_prefix(24);
    while (!rest.empty()) {
      const std::string_view payload = rest.substr(9, number_in(rest.substr(0, 3)));
      const std::size_t stream = number_in(rest.substr(5, 4));
      if (rest[3] == window) granted[stream] += number_in(payload);
      if (rest[3] == data) requests[stream] += payload;
      if (rest[3] == reset) resets.push_back(stream);
      rest.remove_prefix(9 + payload.size());
    }
    for (auto& answer : connection->take_answers()) {
      GrpcConnection::Answer& all = answers[answer.call.value];
      EXPECT_FALSE(all.done);
      answer.messages.insert(answer.messages.begin(), all.messages.begin(), all.messages.end());
      all = std::move(answer);
    }
  }

  std::unique_ptr<GrpcConnection> connection = GrpcConnection::open().value();
  core::Instant now{};
  std::map<std::uint64_t, GrpcConnection::Answer> answers;
  std::map<std::size_t, std::size_t> granted;
  std::map<std::size_t, std::string> requests;
  std::vector<std::size_t> resets;
};

TEST_F(GrpcConnectionTest, MessagesMayBeSplitAtAnyByte) {
  open(1);
  for (const char byte : grpc_framed("one") + grpc_framed("") + grpc_framed("three")) body(1, std::string(1, byte));
  trailers(1);
  EXPECT_EQ(requests[1], grpc_framed("request"));
  EXPECT_EQ(answers[1].messages, (Messages{"one", "", "three"}));
  EXPECT_TRUE(answers[1].done);
  EXPECT_EQ(answers[1].status, 0U);
  EXPECT_TRUE(resets.empty());
}

TEST_F(GrpcConnectionTest, AStatusIsDecoded) {
  open(1);
  trailers(1, {{"grpc-status", "5"}, {"grpc-message", "100%25 %c3%A4 %zz %4"}, {"grpc-status-details-bin", "YWI"}});
  EXPECT_EQ(answers[1].status, 5U);
  EXPECT_EQ(answers[1].error, "100% ä %zz %4");
  EXPECT_EQ(answers[1].details, "ab");
}

TEST_F(GrpcConnectionTest, AMalformedResponseEndsOnlyItsCall) {
  for (std::uint64_t call = 1; call <= 7; ++call) open(call);
  body(1, '\0' + big_endian(max_grpc_message_bytes + 1, 4));
  body(2, "<html>");
  body(3, grpc_framed("truncated").substr(0, 8));
  trailers(3);
  trailers(4, {{"grpc-status", "0x"}});
  receive(frame(data, end_stream, stream_of(5)));
  receive(frame(reset, 0, stream_of(6), big_endian(2, 4)));
  body(7, grpc_framed(std::string(max_grpc_message_bytes, 'x')));
  trailers(7);
  std::vector<std::uint32_t> statuses;
  for (const auto& [call, answer] : answers) statuses.push_back(answer.done ? answer.status : 99);
  EXPECT_EQ(statuses, (std::vector<std::uint32_t>{8, 13, 13, 2, 2, 13, 0}));
  EXPECT_EQ(resets, (std::vector<std::size_t>{1, 3}));
  EXPECT_EQ(connection->error(), "");
}

TEST_F(GrpcConnectionTest, AStreamMayKeepItsRateButNotFlood) {
  std::string second;
  for (int i = 0; i < GrpcConnection::messages_per_second; ++i) second += grpc_framed("x");
  open(1);
  for (int i = 0; i < 20; ++i, now = now + std::chrono::seconds(1)) body(1, second);
  EXPECT_FALSE(answers[1].done);
  for (int i = 0; i < 20; ++i) body(1, second);
  EXPECT_EQ(answers[1].status, GrpcStatus::resource_exhausted);
  EXPECT_EQ(answers[1].messages.size(), 20U * GrpcConnection::messages_per_second + GrpcConnection::message_burst);
}

TEST_F(GrpcConnectionTest, IncompleteMessagesShareOneLimit) {
  const std::string almost = grpc_framed(std::string(max_grpc_message_bytes, 'x')).substr(0, max_grpc_message_bytes);
  const std::uint64_t fitting = GrpcConnection::max_buffered_bytes / almost.size();
  for (std::uint64_t call = 1; call <= fitting + 1; ++call) {
    open(call);
    body(call, almost);
  }
  EXPECT_EQ(answers.size(), 1U);
  EXPECT_EQ(answers[fitting + 1].status, GrpcStatus::resource_exhausted);
  connection->cancel({1});
  open(fitting + 2);
  body(fitting + 2, almost);
  EXPECT_FALSE(answers[fitting + 2].done);
}

TEST_F(GrpcConnectionTest, ThousandsOfCallsStayOpen) {
  receive(frame(window, 0, 0, big_endian(1 << 30, 4)));
  const std::uint64_t last = GrpcConnection::max_calls;
  for (std::uint64_t call = 1; call <= last; ++call) open(call);
  EXPECT_EQ(requests.size(), last);
  connection->call({last + 1}, {.method = "/a.B/C"});
  trailers(last);
  EXPECT_EQ(answers.size(), 2U);
  EXPECT_EQ(answers[last + 1].status, GrpcStatus::resource_exhausted);
  EXPECT_TRUE(answers[last].done);
}

TEST_F(GrpcConnectionTest, UnreadRequestsAreBounded) {
  const std::string large(GrpcConnection::max_unsent_bytes / 4, 'x');
  for (std::uint64_t call = 1; call <= 4; ++call) connection->call({call}, {.method = "/a.B/C", .message = large});
  flush();
  EXPECT_EQ(answers.size(), 1U);
  EXPECT_EQ(answers[4].status, GrpcStatus::resource_exhausted);
  EXPECT_EQ(connection->error(), "");
}

TEST_F(GrpcConnectionTest, TheOutputOfACommandWaitsForAcknowledgements) {
  open(1, Kind::both_ways);
  open(2);
  const std::string message = grpc_framed(std::string(995, 'x'));
  auto send_what_fits = [&, sent = std::size_t{0}]() mutable {
    for (; sent + message.size() <= window_bytes + granted[1]; sent += message.size()) body(1, message);
    return sent / message.size();
  };
  const std::size_t first = send_what_fits();
  EXPECT_EQ(first, window_bytes / message.size());
  EXPECT_EQ(answers[1].messages.size(), GrpcConnection::max_unacknowledged);
  body(2, grpc_framed(std::string(2 * window_bytes, 'y')));
  EXPECT_EQ(answers[2].messages.size(), 1U);

  for (std::size_t i = GrpcConnection::max_unacknowledged; i < first; ++i) connection->acknowledge({1});
  flush();
  const std::size_t all = send_what_fits();
  EXPECT_GT(all, first);
  EXPECT_EQ(answers[1].messages.size(), first);
  trailers(1);
  EXPECT_EQ(answers[1].messages.size(), all);
  EXPECT_EQ(resets, std::vector<std::size_t>{1});
}

TEST_F(GrpcConnectionTest, ARequestIsAcknowledgedOnceItIsWritten) {
  open(1, Kind::both_ways);
  connection->send({1}, "short");
  connection->send({1}, std::string(window_bytes, 'x'));
  flush();
  EXPECT_EQ(answers[1].messages, Messages{""});
  receive(frame(window, 0, 0, big_endian(100, 4)) + frame(window, 0, 1, big_endian(100, 4)));
  EXPECT_EQ(answers[1].messages, (Messages{"", ""}));
  EXPECT_EQ(requests[1], grpc_framed("request") + grpc_framed("short") + grpc_framed(std::string(window_bytes, 'x')));
}

TEST_F(GrpcConnectionTest, CancelledAndDiscardedCallsAreSilent) {
  open(1);
  open(2, Kind::discarded);
  connection->cancel({1});
  for (const std::uint64_t call : {1, 2}) {
    body(call, grpc_framed(std::string(3 * window_bytes, 'x')));
    trailers(call);
  }
  EXPECT_TRUE(answers.empty());
  EXPECT_EQ(resets, std::vector<std::size_t>{1});
  EXPECT_EQ(connection->error(), "");
}

TEST_F(GrpcConnectionTest, LongTrailersAreTruncatedOrRefused) {
  open(1);
  open(2);
  const std::string text(GrpcConnection::max_header_bytes / 2, 'x');
  trailers(1, {{"grpc-status", "2"}, {"grpc-message", text}});
  EXPECT_EQ(answers[1].error, text.substr(0, max_grpc_error_bytes));
  trailers(2, {{"a", text}, {"b", text}});
  EXPECT_EQ(connection->error(), "the plugin sent more than 65536 bytes of headers");
}

TEST_F(GrpcConnectionTest, PingsFailTheConnectionIfTheirAnswersAreNotRead) {
  for (int i = 0; i < 20'000; ++i) connection->receive(frame(ping, 0, 0, "12345678"), now);
  EXPECT_TRUE(connection->error().starts_with("the plugin sent invalid HTTP/2")) << connection->error();
}

TEST_F(GrpcConnectionTest, InvalidFramesFailTheConnection) {
  open(1);
  receive(frame(data, 0, 0, "no stream"));
  EXPECT_TRUE(connection->error().starts_with("the plugin sent invalid HTTP/2")) << connection->error();
  EXPECT_FALSE(connection->was_closed());
}

}  // namespace
}  // namespace io_real::host
