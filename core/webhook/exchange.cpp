#include "core/webhook/exchange.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/base/base64.hpp"
#include "core/base/check.hpp"
#include "core/base/text.hpp"
#include "core/describe/text.hpp"
#include "core/webhook/summary.hpp"

namespace core::webhook {
namespace {

constexpr Duration max_retry_after = 1h;
constexpr Duration test_alert_lifetime = 5min;  // longer than Alertmanager waits before it notifies
constexpr std::size_t max_failure_bytes = 200;
constexpr std::size_t min_secret_bytes = 6;  // shorter parts of a URL are words such as "api" and "hooks"

world::CallHttp request_to(const char* method, const std::string& url) {
  return {.method = method, .url = url, .timeout = request_timeout, .answer_limit = 1024, .to_service = true};
}

// Parses "Wed, 21 Oct 2026 07:28:00 GMT".
std::optional<WallTime> parse_http_date(std::string_view text) {
  constexpr std::array<std::string_view, 12> months{"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                    "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  const auto words = base::split(text, " ");
  if (words.size() != 6) return std::nullopt;
  const auto month = std::ranges::find(months, words[2]) - months.begin() + 1;
  return describe::parse_wall_time(fmt::format("{}-{:02}-{}T{}Z", words[3], month, words[1], words[4]));
}

struct UrlParts {
  std::string_view scheme;  // with "://"
  std::string_view user;    // with the password
  std::string_view host;
  std::string_view target;
};

UrlParts parts_of(std::string_view url) {
  const std::size_t begin = url.contains("://") ? url.find("://") + 3 : 0;
  const std::size_t end = std::min(url.find_first_of("/?#", begin), url.size());
  const std::string_view authority = url.substr(begin, end - begin);
  const std::size_t host = authority.rfind('@') + 1;  // 0 without a user
  return {url.substr(0, begin), authority.substr(0, host), authority.substr(host), url.substr(end)};
}

std::string without_secrets(std::string text, const Receiver& receiver) {
  const UrlParts url = parts_of(receiver.url);
  std::vector<std::string_view> secrets = base::split(url.target, "/?&=#");
  std::ranges::copy(base::split(url.user, ":@"), std::back_inserter(secrets));
  const std::string basic = base::to_base64(base::trimmed(url.user, "@"));
  secrets.insert(secrets.end(), {receiver.url, url.target, receiver.token, basic});
  std::erase_if(secrets, [](std::string_view one) { return one.size() < min_secret_bytes; });
  std::ranges::stable_sort(secrets, std::greater(), &std::string_view::size);
  constexpr std::string_view mark = "<redacted>";
  for (const std::string_view secret : secrets)
    for (std::size_t at = 0; (at = text.find(secret, at)) != std::string::npos; at += mark.size())
      text.replace(at, secret.size(), mark);
  return text;
}

// The new path is not shown, because it may be a new secret.
std::string redirect_text(const world::HttpAnswered& answer) {
  const auto location = answer.headers.find("location");
  const UrlParts to = parts_of(location != answer.headers.end() ? std::string_view(location->second) : "");
  return fmt::format("status {}, a redirect to {}", answer.status,
                     to.scheme.starts_with("http") ? fmt::format("{}{}", to.scheme, to.host) : "another path");
}

}  // namespace

const Format& format_of(const Receiver& receiver) {
  const Format* const format = find_format(receiver.format);
  check(format != nullptr, "the webhook's format has been validated");
  return *format;
}

world::CallHttp post_request(const Receiver& receiver, Rendered rendered) {
  world::CallHttp call = request_to("POST", receiver.url);
  call.body = std::move(rendered.body);
  call.headers = std::move(rendered.headers);
  if (!receiver.token.empty()) call.headers["Authorization"] = {"Bearer " + receiver.token};
  return call;
}

world::CallHttp test_request(const Receiver& receiver, std::string_view region, const std::string& server,
                             WallTime now) {
  // The time in the ID keeps Alertmanager from taking a second test for a repetition.
  const model::AnnouncedProblem test{.id = fmt::format("test-{}", now.unix_ns),
                                     .kind = "test",
                                     .title = "Test message",
                                     .cause = "An operator has asked for this test. Nothing is wrong.",
                                     .machine = server,
                                     .opened_at = now};
  return post_request(receiver, format_of(receiver).render({region, {&test, 1}, now + test_alert_lifetime, true}));
}

world::CallHttp heartbeat_request(const std::string& url) { return request_to("GET", url); }

Verdict verdict_of(const world::HttpAnswered& answer) {
  if (answer.status / 100 == 2) return Verdict::accepted;
  // These concern the address, the credentials, the load or a gateway.
  constexpr std::array whatever_the_body{401, 404, 405, 407, 408, 410, 429, 502, 503, 504};
  const bool is_unavailable = answer.status < 400 || std::ranges::count(whatever_the_body, answer.status) > 0;
  return is_unavailable ? Verdict::unavailable : Verdict::refused;
}

Duration retry_after(const world::HttpAnswered& answer, WallTime now) {
  const auto header = answer.headers.find("retry-after");
  if (header == answer.headers.end()) return {};
  const std::string text(base::trimmed(header->second));
  if (const auto date = parse_http_date(text)) return std::clamp(*date, now, now + max_retry_after) - now;
  return std::clamp(describe::parse_duration(text + "s").value_or(Duration{}), Duration{}, max_retry_after);
}

std::string failure_text(const world::HttpAnswered& answer, const Receiver& receiver) {
  std::string text = answer.error;
  if (text.empty() && answer.status / 100 == 3) text = redirect_text(answer);
  if (text.empty()) {
    const std::string_view body = base::trimmed(answer.body);
    text = fmt::format("status {}{}{}", answer.status, body.empty() ? "" : ": ", body);
  }
  return shortened(single_line(without_secrets(std::move(text), receiver)), max_failure_bytes);
}

}  // namespace core::webhook
