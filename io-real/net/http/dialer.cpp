#include "io-real/net/http/dialer.hpp"

#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>

#include "core/base/address.hpp"
#include "io-real/net/go_error.hpp"
#include "io-real/net/http/name_lookups.hpp"

namespace io_real::net::http {

namespace asio = boost::asio;
using ErrorCode = boost::system::error_code;

void Dialer::dial(const std::string& host, std::uint16_t port, std::chrono::nanoseconds timeout) {
  constexpr std::chrono::nanoseconds longest = std::chrono::seconds(20);
  timeout_ = timeout.count() > 0 ? std::min(timeout, longest) : longest;
  const auto add = [this](const asio::ip::tcp::endpoint& endpoint) {
    endpoints_.emplace_back(endpoint);
    const std::string ip = endpoint.address().to_string();
    names_.push_back((endpoint.address().is_v6() ? "tcp [" + ip + "]:" : "tcp " + ip + ":") +
                     std::to_string(endpoint.port()));
  };
  ErrorCode is_name;
  if (const auto ip = asio::ip::make_address(host, is_name); !is_name) {
    add({ip, port});
    return connect(0);
  }
  doing_ = "dial tcp: lookup " + host;
  asio::use_service<NameLookups>(static_cast<asio::execution_context&>(loop_))
      .find(host, [weak = weak_from_this(), port, add](const Addresses& found) {
        const auto self = weak.lock();
        if (!self || !self->done_) return;
        if (!found) {
          // The resolver does not always tell that it had no descriptor.
          ErrorCode error;
          asio::ip::tcp::socket(self->loop_).open(asio::ip::tcp::v4(), error);
          self->lacked_resources_ = is_own_shortage(error.value());
          return self->end("dial tcp: " + found.error());
        }
        for (const core::Address& one : *found) add({asio::ip::make_address(one.ip_text()), port});
        self->connect(0);
      });
}

void Dialer::dial_unix(const std::string& path) {
  names_.push_back("unix " + path);
  if (path.size() >= sizeof(sockaddr_un::sun_path)) {
    return asio::post(socket_.get_executor(), [self = shared_from_this()] {
      self->end("dial " + self->names_[0] + ": connect: " + go_error(ENAMETOOLONG));
    });
  }
  endpoints_.emplace_back(asio::local::stream_protocol::endpoint(path));
  connect(0);
}

void Dialer::connect(std::size_t which) {
  ErrorCode ignored;
  socket_.close(ignored);
  doing_ = "dial " + names_[which];
  trying_ = which;
  if (which + 1 < endpoints_.size()) {
    constexpr std::chrono::nanoseconds shortest = std::chrono::milliseconds(300);
    timer_.expires_after(std::max(timeout_ / std::ssize(endpoints_), shortest));
    timer_.async_wait([self = shared_from_this(), which](const ErrorCode& cancelled) {
      ErrorCode closed;
      if (!cancelled && self->done_ && self->trying_ == which) self->socket_.close(closed);
    });
  }
  socket_.async_connect(endpoints_[which], [self = shared_from_this(), which](const ErrorCode& error) {
    if (!self->done_) return;
    self->timer_.cancel();
    const bool is_too_late = error == asio::error::operation_aborted || (!error && !self->socket_.is_open());
    if (!error && !is_too_late) return self->end("");
    // With IPv6, this error also means that the machine has no address.
    const bool lacks_port = error.value() == EADDRNOTAVAIL && self->endpoints_[which].protocol().family() == AF_INET;
    if (lacks_port || is_own_shortage(error.value())) self->lacked_resources_ = true;
    if (self->first_error_.empty())
      self->first_error_ = is_too_late ? self->timed_out() : self->doing_ + ": connect: " + go_error(error.value());
    if (which + 1 < self->endpoints_.size()) return self->connect(which + 1);
    self->end(self->first_error_);
  });
}

void Dialer::end(std::string error) {
  if (const Done done = std::exchange(done_, nullptr)) done(std::move(error));
}

void Dialer::stop() {
  done_ = nullptr;
  ErrorCode ignored;
  timer_.cancel();
  socket_.close(ignored);
}

std::string Dialer::timed_out() const { return doing_ + ": i/o timeout"; }

}  // namespace io_real::net::http
