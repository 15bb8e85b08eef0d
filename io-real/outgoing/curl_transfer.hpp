// Wraps a libcurl easy handle for one CallHttp. Internal to this directory.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "core/world/calls.hpp"
#include "io-real/fetch/libraries.hpp"

namespace io_real::outgoing {

class CurlTransfer {
 public:
  /// `curl` must outlive the transfer.
  CurlTransfer(const fetch::Curl& curl, core::world::CallHttp call);
  ~CurlTransfer();
  CurlTransfer(const CurlTransfer&) = delete;
  CurlTransfer& operator=(const CurlTransfer&) = delete;

  /// Configures the handle. `proxy` may be empty. Returns an error message, or "" on success.
  std::string prepare(const std::string& proxy);
  CURL* handle() const { return easy_; }
  /// Call once, when libcurl has finished the transfer with `result`. Errors use Go's format.
  core::world::HttpAnswered finish(CURLcode result);

 private:
  template <class Value>
  void set(CURLoption option, Value value) {
    curl_.easy_setopt(easy_, option, value);
  }
  long number(CURLINFO what) const;
  std::string set_destination(const std::string& proxy);
  std::string set_request();
  std::string set_certificates();
  std::size_t take_header(std::string_view line);
  std::size_t take_body(std::string_view bytes);
  std::string error_of(CURLcode result) const;

  const fetch::Curl& curl_;
  core::world::CallHttp call_;
  CURL* easy_;
  curl_slist* headers_ = nullptr;
  curl_slist* connect_to_ = nullptr;
  std::string host_;
  std::string address_;  // host and port, such as "vault.example:8200"
  bool has_proxy_ = false;
  bool has_head_ = false;  // all response headers have arrived
  bool is_full_ = false;   // the response body has reached its size limit
  core::world::HttpAnswered answer_;
};

}  // namespace io_real::outgoing
