#include "io-real/dns/connection.hpp"

#include <chrono>
#include <utility>

#include "io-real/dns/parser.hpp"

namespace io_real::dns {
namespace {

constexpr std::chrono::seconds idle_timeout{10};  // since the last complete query
constexpr std::size_t max_queued_bytes = 2 * max_message_bytes;

}  // namespace

Connection::Connection(boost::asio::ip::tcp::socket socket, Received received)
    : socket_(std::move(socket)), idle_(socket_.get_executor()), received_(std::move(received)) {}

void Connection::start() {
  extend_deadline();
  read();
}

void Connection::close() {
  boost::system::error_code ignored;
  socket_.close(ignored);
  idle_.cancel();
}

void Connection::extend_deadline() {
  idle_.expires_after(idle_timeout);
  idle_.async_wait([weak = weak_from_this()](boost::system::error_code cancelled) {
    if (const auto self = weak.lock(); self && !cancelled) self->close();
  });
}

void Connection::read() {
  socket_.async_read_some(boost::asio::buffer(chunk_),
                          [this, self = shared_from_this()](boost::system::error_code error, std::size_t count) {
                            if (error) return;  // after a half-close, the peer still gets its responses
                            input_.append(chunk_.data(), count);
                            while (socket_.is_open() && input_.size() >= 2) {
                              const std::size_t size = number_at(input_, 0);
                              if (size < header_bytes || size > max_query_bytes) return close();
                              if (input_.size() < 2 + size) break;
                              extend_deadline();
                              received_(*this, std::string_view(input_).substr(2, size));
                              input_.erase(0, 2 + size);
                            }
                            read();
                          });
}

void Connection::send(std::string_view message) {
  if (queued_.size() > max_queued_bytes) return close();
  append_number(queued_, message.size());
  queued_ += message;
  if (writing_.empty()) write();
}

void Connection::write() {
  if (writing_.empty()) writing_.swap(queued_);
  if (writing_.empty()) return;
  socket_.async_write_some(boost::asio::buffer(writing_),
                           [this, self = shared_from_this()](boost::system::error_code error, std::size_t count) {
                             if (error) return close();
                             writing_.erase(0, count);
                             write();
                           });
}

}  // namespace io_real::dns
