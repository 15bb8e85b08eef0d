// Where a browser comes back to after a login at an identity provider: one request to this machine.
#pragma once

#include <expected>
#include <map>
#include <string>

namespace agent::cli {

class RedirectListener {
 public:
  /// Listens at "localhost:4649". The error is the system's words.
  static std::expected<RedirectListener, std::string> open(const std::string& address);
  RedirectListener(RedirectListener&& other) noexcept;
  RedirectListener& operator=(RedirectListener&&) = delete;
  ~RedirectListener();

  /// What the identity provider is to send the browser to.
  const std::string& url() const { return url_; }
  /// Waits for the browser, tells its user to go back to the terminal, and gives the query that it came with.
  std::expected<std::map<std::string, std::string>, std::string> wait() const;

 private:
  RedirectListener(int socket, std::string url) : socket_(socket), url_(std::move(url)) {}

  int socket_;
  std::string url_;
};

}  // namespace agent::cli
