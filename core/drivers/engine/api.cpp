#include "core/drivers/engine/api.hpp"
#include "core/base/backoff.hpp"
#include "core/base/url.hpp"
#include "core/describe/loose_json.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

namespace core::drivers::engine {
namespace {

namespace json = boost::json;

// The Docker API version that the driver targets (1.41). A different version is negotiated with engines that are too
// old or too new to support it.
constexpr int known_level = 41;

// Returns the minor version: 41 for "1.41".
int level_of(std::string_view version) {
  int level = known_level;
  if (version.starts_with("1.")) std::from_chars(version.data() + 2, version.data() + version.size(), level);
  return level;
}

}  // namespace

void Api::agree(std::string_view engine, std::string_view least) {
  const int level = std::max(std::min(known_level, level_of(engine)), least.empty() ? 0 : level_of(least));
  version_ = fmt::format("/v1.{}", level);
}

world::CallEngine Api::request(std::string method, std::string_view target) const {
  world::CallEngine call;
  call.endpoint = endpoint_;
  call.tls = tls_;
  call.method = std::move(method);
  call.target = version_ + std::string(target);
  call.patience = call_timeout_;
  return call;
}

world::CallEngine Api::request(std::string method, std::string_view target, const json::value& body) const {
  world::CallEngine call = request(std::move(method), target);
  call.headers["Content-Type"] = "application/json";
  call.body = json::serialize(body);
  return call;
}

world::CallEngine Api::libpod_request(std::string method, std::string_view target) const {
  world::CallEngine call = request(std::move(method), "");
  call.target = fmt::format("/v4.0.0/libpod{}", target);
  return call;
}

// Use the libpod API for Podman, because Podman 4.3 implements Docker's wait endpoint with a busy loop.
world::CallEngine Api::wait_request(std::string_view container) const {
  const std::string target = fmt::format("/containers/{}/wait", container);
  world::CallEngine call = is_podman_ ? libpod_request("POST", target) : request("POST", target);
  call.patience = {};
  return call;
}

// Unless `timeout=0` is given, Podman sends the stop signal and waits ten seconds. That grace period is kept when
// removing dependent containers, because they are other tasks.
world::CallEngine Api::remove_request(std::string_view container, bool with_dependents) const {
  if (!is_podman_) return request("DELETE", fmt::format("/containers/{}?force=1&v=1", container));
  return libpod_request("DELETE", fmt::format("/containers/{}?force=true&volumes=true&{}", container,
                                              with_dependents ? "depend=true" : "timeout=0"));
}

world::EngineCallId Api::send(world::CallEngine call, Turn& turn) {
  call.call = next_call();
  if (call.patience > Duration{}) unanswered_.emplace(call.call, turn.now.instant);
  turn.out.world.emplace_back(std::move(call));
  return last_call_;
}

bool succeeded(const Answer& answer) { return answer.error.empty() && answer.status / 100 == 2; }
bool broke(const Answer& answer) { return !answer.error.empty(); }

Cause cause_of(std::string_view message) {
  static constexpr std::pair<std::string_view, Cause> words[] = {
      {"name is already in use", Cause::name_in_use},  {"port is already allocated", Cause::transient},
      {"address already in use", Cause::transient},    {"device or resource busy", Cause::transient},
      {"o space left on device", Cause::transient},    {"EOF", Cause::transient},
      {"context deadline exceeded", Cause::transient}, {"image not known", Cause::image_gone},
      {"uplicate mount point", Cause::duplicate_mount}};
  if (message.contains("Error: image ") && message.contains(" not found")) return Cause::no_such_image;
  for (const auto& [text, cause] : words)
    if (message.contains(text)) return cause;
  return Cause::other;
}

bool passes(const Answer& answer) {
  return broke(answer) || (answer.status >= 500 && cause_of(answer.body) == Cause::transient);
}

std::string reason(const Answer& answer) {
  if (broke(answer)) return answer.error;
  std::string message = text_at(body_of(answer), "/message");
  if (message.empty()) message = answer.body.empty() ? fmt::format("status {}", answer.status) : answer.body;
  while (message.ends_with('\n')) message.pop_back();
  return "Error response from daemon: " + message;
}

json::value body_of(const Answer& answer) { return describe::parse_or_null(answer.body); }

std::int32_t exit_code_of(const Answer& answer) {
  const json::value body = body_of(answer);
  return static_cast<std::int32_t>(number_at(body, body.is_object() ? "/StatusCode" : ""));
}

const json::value* value_at(const json::value& value, std::string_view pointer) {
  boost::system::error_code error;
  return value.find_pointer(pointer, error);
}

bool flag_at(const json::value& value, std::string_view pointer) {
  return describe::LooseJson(value).at(pointer).is_true();
}

std::string text_at(const json::value& value, std::string_view pointer) {
  return describe::LooseJson(value).at(pointer).text();
}

std::int64_t number_at(const json::value& value, std::string_view pointer) {
  return describe::LooseJson(value).at(pointer).number();
}

std::string escaped(std::string_view text) { return base::url_escaped(text); }

Duration backoff(unsigned attempts) { return base::Backoff{50ms, 1min}.after(attempts); }

}  // namespace core::drivers::engine
