#include "io-real/net/http/browser_proxy.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/random.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fstream>
#include <semaphore>
#include <thread>

#include <fmt/format.h>
#include <openssl/crypto.h>

#include "core/base/text.hpp"
#include "io-real/net/go_error.hpp"
#include "io-real/net/http/line.hpp"
#include "io-real/net/http/request_reader.hpp"

namespace io_real::net::http {
namespace {

constexpr std::ptrdiff_t max_browser_connections = 256;
constexpr std::size_t max_browser_header_bytes = std::size_t{64} << 10;
constexpr std::size_t max_browser_body_bytes = std::size_t{64} << 20;
constexpr std::chrono::seconds browser_timeout{30};  // for a request to arrive, and for the agent to take it

// Under sudo, the browser or the SSH tunnel belongs to the user who called it.
bool is_own_user(std::string_view uid) {
  const char* const caller = ::geteuid() == 0 ? std::getenv("SUDO_UID") : nullptr;
  return uid == std::to_string(::geteuid()) || (caller != nullptr && uid == caller);
}

// The columns are number, local address, remote address, state, and after three others the owner (proc_net(5)). A
// closed socket is listed as root's, so only established ones count.
bool is_own_socket(const sockaddr_in& peer, const sockaddr_in& own) {
  const auto listed = [](const sockaddr_in& one) {
    return fmt::format("{:08X}:{:04X}", one.sin_addr.s_addr, ntohs(one.sin_port));
  };
  constexpr int attempts = 3;  // the list may skip a socket while others come and go
  for (int attempt = 0; attempt < attempts; ++attempt) {
    std::ifstream table("/proc/net/tcp");
    for (std::string line; std::getline(table, line);) {
      const auto columns = core::base::split(line, " ");
      if (columns.size() > 7 && columns[1] == listed(peer) && columns[2] == listed(own))
        return columns[3] == "01" && is_own_user(columns[7]);
    }
  }
  return false;
}

bool is_same_secret(std::string_view given, std::string_view wanted) {
  return given.size() == wanted.size() && CRYPTO_memcmp(given.data(), wanted.data(), given.size()) == 0;
}

void answer_browser(Line& browser, std::string_view status, std::string_view text, std::string_view headers = "") {
  std::ignore = browser.send(
      fmt::format("HTTP/1.1 {}\r\n{}Content-Type: text/plain\r\nContent-Length: {}\r\nConnection: close\r\n\r\n{}",
                  status, headers, text.size(), text),
      Deadline::clock::now() + browser_timeout);
}

// Returns false when either side has ended.
bool pass_on(Line& from, Line& to) {
  std::string bytes;
  const auto got = from.receive(bytes, Deadline::clock::now() + std::chrono::milliseconds(1));
  return got && *got != Line::Got::end && (bytes.empty() || to.send(bytes, Deadline::max()));
}

void relay_both_ways(Line& browser, Line& agent) {
  std::array<pollfd, 2> sides{{{browser.descriptor(), POLLIN, 0}, {agent.descriptor(), POLLIN, POLLIN}}};
  while ((sides[0].revents == 0 || pass_on(browser, agent)) && (sides[1].revents == 0 || pass_on(agent, browser)))
    if (::poll(sides.data(), sides.size(), -1) < 0 && errno != EINTR) return;
}

class BrowserSession {
 public:
  BrowserSession(const BrowserProxy& proxy, const std::string& key, std::uint16_t port)
      : proxy_(proxy), entrance_("/open/" + key), cookie_(fmt::format("nomad-ui-{}={}", port, key)) {}

  const std::string& entrance() const { return entrance_; }

  /// A connection carries one request, or one WebSocket.
  void serve(Line& browser) const {
    RequestReader reader(max_browser_header_bytes, max_browser_body_bytes);
    const Deadline deadline = Deadline::clock::now() + browser_timeout;
    for (std::string input; reader.state() != RequestReader::State::complete; input.erase(0, reader.take(input))) {
      if (reader.state() == RequestReader::State::refused)
        return answer_browser(browser, "400 Bad Request", reader.why());
      if (browser.receive(input, deadline) != Line::Got::bytes) return;
    }
    HttpRequest request = reader.finish();
    if (is_from_elsewhere(request.headers))
      return answer_browser(browser, "403 Forbidden", "Other sites may not use this proxy.\n");
    if (is_same_secret(request.target, entrance_))
      return answer_browser(browser, "303 See Other", "",
                            fmt::format("Location: {}\r\nSet-Cookie: {}; Path=/; HttpOnly; SameSite=Strict\r\n",
                                        proxy_.first_page, cookie_));
    const auto is_ours = [&](std::string_view cookie) { return is_same_secret(cookie, cookie_); };
    if (!request.target.starts_with('/') ||
        std::ranges::none_of(core::base::split(request.headers["cookie"], "; "), is_ours))
      return answer_browser(browser, "401 Unauthorized", "Open the address that \"nomad ui\" has printed.\n");
    auto agent = send_request(forwarded(std::move(request)), Deadline::clock::now() + browser_timeout);
    if (!agent) return answer_browser(browser, "502 Bad Gateway", agent.error());
    relay_both_ways(browser, *agent);
  }

 private:
  // The port is not compared, because an SSH tunnel may have another.
  static bool is_from_elsewhere(std::map<std::string, std::string> headers) {
    const std::string name = headers["host"].substr(0, headers["host"].rfind(':'));
    const std::string& site = headers["sec-fetch-site"];
    return (name != "127.0.0.1" && name != "localhost") || (!site.empty() && site != "none" && site != "same-origin") ||
           (!headers["origin"].empty() && headers["origin"] != "http://" + headers["host"]);
  }

  // A token with which the user signs in to the UI takes precedence.
  HttpCall forwarded(HttpRequest request) const {
    for (const char* const name :
         {"connection", "content-length", "cookie", "expect", "host", "origin", "transfer-encoding"})
      request.headers.erase(name);
    for (const auto& [name, value] : proxy_.agent.headers)
      request.headers.try_emplace(core::base::lower_case(name), value);
    HttpCall call = proxy_.agent;
    call.method = std::move(request.method);
    call.url = (proxy_.choose_agent ? proxy_.choose_agent() : call.url) + request.target;
    call.headers = std::move(request.headers);
    call.body = std::move(request.body);
    return call;
  }

  const BrowserProxy& proxy_;
  std::string entrance_;
  std::string cookie_;
};

}  // namespace

std::string serve_browser(const BrowserProxy& proxy, const std::function<void(const std::string&)>& listening) {
  std::string key(16, '\0');
  if (::getrandom(key.data(), key.size(), 0) != std::ssize(key)) return "getrandom: " + go_error(errno);
  const Socket listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in own{
      .sin_family = AF_INET, .sin_port = htons(proxy.port), .sin_addr = {htonl(INADDR_LOOPBACK)}, .sin_zero = {}};
  socklen_t size = sizeof own;
  const int on = 1;
  ::setsockopt(listener.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  ::setsockopt(listener.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (::bind(listener.get(), reinterpret_cast<sockaddr*>(&own), size) != 0 ||
      ::listen(listener.get(), SOMAXCONN) != 0 ||
      ::getsockname(listener.get(), reinterpret_cast<sockaddr*>(&own), &size) != 0)
    return fmt::format("listen tcp 127.0.0.1:{}: {}", proxy.port, go_error(errno));
  // The threads refer to these, which is safe because this function no longer returns.
  const BrowserSession session(proxy, core::base::hex_of_bytes(key), ntohs(own.sin_port));
  std::counting_semaphore<> places(max_browser_connections);
  std::thread(listening, fmt::format("http://127.0.0.1:{}{}", ntohs(own.sin_port), session.entrance())).detach();
  while (true) {
    sockaddr_in peer{};
    Line browser{
        Socket(::accept4(listener.get(), reinterpret_cast<sockaddr*>(&peer), &size, SOCK_CLOEXEC | SOCK_NONBLOCK))};
    if (browser.descriptor() < 0) {
      std::this_thread::sleep_for(std::chrono::milliseconds(50));  // for descriptors to become free
    } else if (!is_own_socket(peer, own)) {
      answer_browser(browser, "403 Forbidden", "This proxy belongs to another user.\n");
    } else {
      places.acquire();
      std::thread([&, line = std::move(browser)]() mutable {
        session.serve(line);
        places.release();
      }).detach();
    }
  }
}

}  // namespace io_real::net::http
