#include "io-real/net/http/tls_relay.hpp"

#include <array>
#include <utility>

#include <boost/asio/local/connect_pair.hpp>
#include <boost/asio/local/stream_protocol.hpp>

#include "io-real/net/go_error.hpp"
#include "io-real/net/outbox.hpp"

namespace io_real::net::http {
namespace {

using ErrorCode = boost::system::error_code;

// When this many bytes are queued for one side, reading from the other pauses.
constexpr std::size_t max_waiting = 256 * 1024;

class Relay : public std::enable_shared_from_this<Relay> {
 public:
  Relay(PlainSocket network, PlainSocket user, std::unique_ptr<TlsChannel> tls, std::function<void(std::string)> failed)
      : network_(std::move(network)), user_(std::move(user)), tls_(std::move(tls)), failed_(std::move(failed)) {}

  void begin() {
    network_.out.append(tls_->outgoing());
    go_on();
  }

 private:
  struct Side {
    explicit Side(PlainSocket of) : socket(std::move(of)) {}
    PlainSocket socket;
    Outbox out;
    bool reading = false;
    bool writing = false;
    bool done = false;  // this side has reached EOF
  };

  // Called after every event. Writes to and reads from both sides as far as the buffers allow.
  void go_on() {
    if (over_ || !write(network_) || !write(user_)) return;
    if ((network_.done && user_.out.empty()) || (user_.done && network_.out.empty())) return end();
    if (!network_.done && user_.out.size() < max_waiting) read(network_);
    if (!user_.done && tls_->is_open() && network_.out.size() < max_waiting) read(user_);
  }

  bool write(Side& side) {
    if (side.writing || side.out.empty()) return true;
    int error = 0;
    const Attempt came_to = side.out.write_to(side.socket.native_handle(), error);
    if (came_to == Attempt::failed) {
      fail("write: " + go_error(error));
      return false;
    }
    if (came_to != Attempt::blocked) return true;
    side.writing = true;
    side.socket.async_wait(PlainSocket::wait_write, [self = shared_from_this(), &side](const ErrorCode& stopped) {
      side.writing = false;
      if (!stopped) self->go_on();
    });
    return true;
  }

  void read(Side& side) {
    if (std::exchange(side.reading, true)) return;
    side.socket.async_wait(PlainSocket::wait_read, [self = shared_from_this(), &side](const ErrorCode& stopped) {
      side.reading = false;
      if (!stopped && !self->over_) self->take_in(side);
    });
  }

  void take_in(Side& side) {
    std::array<char, 64 * 1024> buffer;
    const ReadResult result = read_some(side.socket.native_handle(), buffer.data(), buffer.size());
    if (result.attempt == Attempt::failed) return fail("read: " + go_error(result.error));
    if (result.attempt == Attempt::ended) {
      side.done = true;
      if (&side == &user_) network_.out.append(tls_->farewell());
      if (&side == &network_ && !tls_->is_open()) return fail("EOF");
    }
    if (result.attempt == Attempt::done && &side == &user_)
      network_.out.append(tls_->seal({buffer.data(), result.count}));
    if (result.attempt == Attempt::done && &side == &network_) {
      std::string plain;
      const auto taken = tls_->take({buffer.data(), result.count}, plain);
      network_.out.append(tls_->outgoing());
      user_.out.append(std::move(plain));
      network_.done = tls_->has_ended();
      if (!taken) {
        write(network_);
        return fail(taken.error());
      }
    }
    go_on();
  }

  void fail(std::string why) {
    if (!over_ && failed_) failed_(std::move(why));
    end();
  }
  void end() {
    over_ = true;
    ErrorCode ignored;
    network_.socket.close(ignored);
    user_.socket.close(ignored);
  }

  Side network_;
  Side user_;
  std::unique_ptr<TlsChannel> tls_;
  std::function<void(std::string)> failed_;
  bool over_ = false;
};

}  // namespace

PlainSocket relay_tls(PlainSocket network, std::unique_ptr<TlsChannel> tls, std::function<void(std::string)> failed) {
  boost::asio::local::stream_protocol::socket ours(network.get_executor());
  boost::asio::local::stream_protocol::socket theirs(network.get_executor());
  ErrorCode error;
  boost::asio::local::connect_pair(ours, theirs, error);
  // If the socket pair could not be created, the returned socket is closed.
  if (!error) std::make_shared<Relay>(std::move(network), std::move(ours), std::move(tls), std::move(failed))->begin();
  return theirs;
}

}  // namespace io_real::net::http
