// A local HTTP listener for the single callback request of an OIDC login.
#pragma once

#include <expected>
#include <map>
#include <string>

namespace agent::cli {

class RedirectListener {
 public:
  /// Listens on an address such as "localhost:4649". Returns the system's error message on failure.
  static std::expected<RedirectListener, std::string> open(const std::string& address);
  RedirectListener(RedirectListener&& other) noexcept;
  RedirectListener& operator=(RedirectListener&&) = delete;
  ~RedirectListener();

  /// Returns the URL to which the identity provider should redirect the browser.
  const std::string& url() const { return url_; }
  /// Waits for the callback, serves a page that tells the user to return to the terminal, and returns the callback's
  /// query parameters.
  std::expected<std::map<std::string, std::string>, std::string> wait() const;

 private:
  RedirectListener(int socket, std::string url) : socket_(socket), url_(std::move(url)) {}

  int socket_;
  std::string url_;
};

}  // namespace agent::cli
