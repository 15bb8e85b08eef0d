#include "io-real/dns/exchange.hpp"

#include <sys/random.h>

#include <array>
#include <utility>

#include "io-real/net/endpoint.hpp"
#include "io-real/net/go_error.hpp"

namespace io_real::dns {

Exchange::Exchange(boost::asio::io_context& context, Parser parser, Message query, Done done)
    : parser_(parser),
      query_(std::move(query)),
      original_id_(query_.id),
      done_(std::move(done)),
      udp_(context),
      tcp_(context),
      timeout_(context) {}

void Exchange::start(const core::world::ForwardDns& forward, bool is_tcp, std::string_view bytes) {
  if (::getrandom(&query_.id, sizeof query_.id, GRND_NONBLOCK) < 0) query_.id = original_id_;
  if (is_tcp) append_number(buffer_, bytes.size());
  append_number(buffer_, query_.id);
  buffer_ += bytes.substr(2);
  timeout_.expires_after(forward.timeout);
  timeout_.async_wait([self = shared_from_this()](boost::system::error_code) {
    self->failure_ = Failure::silence;
    self->finish(std::unexpected("i/o timeout"));
  });
  boost::asio::ip::address ip = net::udp_endpoint(forward.to).address();
  boost::system::error_code bad_zone;
  if (!forward.zone.empty()) ip = boost::asio::ip::make_address(forward.to.ip_text() + '%' + forward.zone, bad_zone);
  if (bad_zone) return fail(bad_zone);
  if (is_tcp)
    return tcp_.async_connect({ip, forward.to.port}, [self = shared_from_this()](boost::system::error_code error) {
      if (!error) self->tcp_.non_blocking(true, error);
      if (error) return self->fail(error);
      self->write_stream();
    });
  boost::system::error_code error;
  udp_.connect({ip, forward.to.port}, error);
  if (!error) udp_.non_blocking(true, error);
  if (!error) udp_.send(boost::asio::buffer(buffer_), 0, error);
  if (error) return fail(error);
  receive_datagram();
}

void Exchange::receive_datagram() {
  udp_.async_wait(boost::asio::socket_base::wait_read,
                  [this, self = shared_from_this()](boost::system::error_code error) {
                    std::array<char, max_message_bytes> datagram;
                    const std::size_t size = udp_.receive(boost::asio::buffer(datagram), 0, error);
                    if (error && error != boost::asio::error::would_block) return fail(error);
                    if (!take({datagram.data(), size})) receive_datagram();
                  });
}

void Exchange::write_stream() {
  if (buffer_.empty()) return read_stream();
  tcp_.async_write_some(boost::asio::buffer(buffer_),
                        [this, self = shared_from_this()](boost::system::error_code error, std::size_t count) {
                          if (error) return fail(error);
                          buffer_.erase(0, count);
                          write_stream();
                        });
}

void Exchange::read_stream() {
  tcp_.async_wait(boost::asio::socket_base::wait_read,
                  [this, self = shared_from_this()](boost::system::error_code error) {
                    std::array<char, max_message_bytes> chunk;
                    buffer_.append(chunk.data(), tcp_.read_some(boost::asio::buffer(chunk), error));
                    if (error && error != boost::asio::error::would_block) return fail(error);
                    if (buffer_.size() < 2 || buffer_.size() - 2 < number_at(buffer_, 0)) return read_stream();
                    if (!take(std::string_view(buffer_).substr(2, number_at(buffer_, 0))))
                      finish(std::unexpected("the response does not match the query"));
                  });
}

// Returns false if `bytes` is not the response.
bool Exchange::take(std::string_view bytes) {
  const auto response = parser_.parse(bytes);
  if (!response || !response->responds_to(query_)) return false;
  // glibc also passes over a server that neither knows the zone nor recurses, and sends no answer or additional record.
  constexpr unsigned aa_tc_ra_and_rcode = 0x068f;
  const bool is_lame =
      (response->flags & aa_tc_ra_and_rcode) == 0 && number_at(bytes, 6) == 0 && number_at(bytes, 10) == 0;
  const bool is_refusal = is_lame || response->rcode() == Rcode::refused || response->rcode() == Rcode::not_implemented;
  if (is_refusal || response->rcode() == Rcode::server_failure) {
    failure_ = is_refusal ? Failure::refusal : Failure::server_failure;
    finish(std::unexpected(is_refusal ? "REFUSED" : "SERVFAIL"));
    return true;
  }
  std::string relayed;
  append_number(relayed, original_id_);
  relayed += bytes.substr(2);
  finish(std::move(relayed));
  return true;
}

void Exchange::fail(boost::system::error_code error) {
  finish(std::unexpected(error == boost::asio::error::eof ? "EOF" : net::go_error(error.value())));
}

void Exchange::finish(const std::expected<std::string, std::string>& result) {
  const Done done = std::exchange(done_, nullptr);
  cancel();
  if (done) done(result);
}

void Exchange::cancel() {
  done_ = nullptr;
  boost::system::error_code ignored;
  udp_.close(ignored);
  tcp_.close(ignored);
  timeout_.cancel();
}

}  // namespace io_real::dns
