#include "io-real/host/system/watched.hpp"

#include <poll.h>

#include <utility>

#include <boost/asio/posix/stream_descriptor.hpp>

namespace io_real::host {

struct Watched::Waiting {
  boost::asio::posix::stream_descriptor descriptor;
};

Watched::Watched(boost::asio::io_context& loop, Fd descriptor)
    : waiting_(std::make_shared<Waiting>(boost::asio::posix::stream_descriptor(loop, descriptor.release()))) {}

void Watched::when_readable(std::function<void()> then) { wait(waiting_, std::move(then)); }

void Watched::wait(const std::shared_ptr<Waiting>& waiting, std::function<void()> then) {
  waiting->descriptor.async_wait(
      boost::asio::posix::descriptor_base::wait_read,
      [weak = std::weak_ptr(waiting), then = std::move(then)](const boost::system::error_code& error) mutable {
        const auto self = error ? nullptr : weak.lock();
        if (!self) return;
        pollfd look{.fd = self->descriptor.native_handle(), .events = POLLIN, .revents = 0};
        if (::poll(&look, 1, 0) == 0) return wait(self, std::move(then));
        then();
      });
}

int Watched::get() const { return waiting_->descriptor.native_handle(); }

Fd Watched::release() {
  Fd descriptor(waiting_->descriptor.release());
  waiting_.reset();
  return descriptor;
}

}  // namespace io_real::host
