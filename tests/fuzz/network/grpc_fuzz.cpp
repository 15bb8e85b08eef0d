// Fuzzes what a plugin sends on its gRPC connection, while calls of each kind are open. The first byte sets the size of
// the reads, and when a call is cancelled. No answer may follow a call's end, and none may exceed the limits.
#include <cstdint>
#include <cstdlib>
#include <set>
#include <string>
#include <string_view>

#include "io-real/host/plugins/grpc_connection.hpp"

namespace {

using io_real::host::GrpcConnection;

void check_answers(GrpcConnection& connection, std::set<GrpcConnection::CallId>& open) {
  for (const auto& answer : connection.take_answers()) {
    if (!open.contains(answer.call) || answer.error.size() > io_real::host::max_grpc_error_bytes) std::abort();
    if (!answer.done && (answer.messages.empty() || answer.status != 0)) std::abort();
    if (answer.details.size() > GrpcConnection::max_header_bytes) std::abort();
    for (const std::string& message : answer.messages)
      if (message.size() > io_real::host::max_grpc_message_bytes) std::abort();
    if (answer.done) open.erase(answer.call);
  }
}

void write_all_output(GrpcConnection& connection) {
  while (!connection.output().empty()) connection.wrote(connection.output().size());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const auto connection = GrpcConnection::open().value();
  // These become the streams 1, 3, 5 and 7. The last request is larger than the flow-control window.
  connection->call({1}, {.method = "/a.B/Unary", .message = "x"});
  connection->call({2}, {.method = "/a.B/Exec", .kind = GrpcConnection::Kind::both_ways});
  connection->call({3}, {.method = "/a.B/Stdio", .kind = GrpcConnection::Kind::discarded});
  connection->call({4}, {.method = "/a.B/Large", .message = std::string(70'000, 'x')});
  std::set<GrpcConnection::CallId> open{{1}, {2}, {4}};
  write_all_output(*connection);

  const std::size_t step = std::size_t{1} << (data[0] & 15);
  int reads_before_cancel = data[0] >> 4;
  for (std::string_view rest(reinterpret_cast<const char*>(data) + 1, size - 1); !rest.empty();) {
    const std::string_view part = rest.substr(0, step);
    rest.remove_prefix(part.size());
    connection->receive(part, {});
    connection->send({2}, part);
    if (part.front() % 2 == 0) connection->acknowledge({2});
    write_all_output(*connection);
    check_answers(*connection, open);
    if (--reads_before_cancel != 0) continue;
    connection->end_requests({2});
    connection->cancel({4});
    open.erase({4});
  }
  return 0;
}
