#include "io-real/net/http/task_listener.hpp"

#include <chrono>
#include <utility>

namespace io_real::net::http {
namespace {

using Local = boost::asio::local::stream_protocol;

// After an error such as EMFILE the socket stays readable, so retrying immediately would spin.
constexpr std::chrono::milliseconds pause_after_failure{100};

}  // namespace

TaskListener::TaskListener(boost::asio::io_context& loop, int socket, std::function<void(Socket)> accepted)
    : acceptor_(loop, Local(), socket), retry_(loop), accepted_(std::move(accepted)) {}

void TaskListener::accept() {
  acceptor_.async_accept([weak = weak_from_this()](boost::system::error_code error, Local::socket socket) {
    const auto self = weak.lock();
    if (!self || error == boost::asio::error::operation_aborted) return;
    if (!error) {
      self->accepted_(std::move(socket));
      return self->accept();
    }
    self->retry_.expires_after(pause_after_failure);
    self->retry_.async_wait([weak](boost::system::error_code stopped) {
      const auto again = weak.lock();
      if (again && !stopped) again->accept();
    });
  });
}

}  // namespace io_real::net::http
