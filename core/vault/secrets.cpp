#include "core/vault/secrets.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace core::vault {
namespace {

namespace json = boost::json;

constexpr Duration shortest_wait = 1s;
constexpr std::int64_t min_renewal_divisor = 3;  // read again if a renewal gives less than 1/3 of the initial lease
constexpr double reread_fraction = 0.9;          // read again after this fraction of a non-renewable lease
constexpr double spread = 0.05;                  // random jitter added to or subtracted from `reread_fraction`
constexpr std::uint16_t status_not_found = 404;
constexpr std::size_t max_open = 16;  // maximum concurrent requests per task

// Returns the part of a response that holds the lease duration and the renewable flag.
const json::object& terms_in(const json::object& answer) {
  const json::object& auth = object_in(answer, "auth");
  return auth.empty() ? answer : auth;
}

// Compares two responses, ignoring the request ID and the remaining lease time, which differ in every response.
bool is_same_result(const json::object& left, const json::object& right) {
  return text_in(left, "lease_id") == text_in(right, "lease_id") &&
         std::ranges::all_of(std::array{"data", "auth", "wrap_info"},
                             [&](const char* name) { return object_in(left, name) == object_in(right, name); });
}

// Returns how long a non-renewable result can be used.
Duration good_for(const json::object& answer, WallTime now, Duration without_lease, Rng& rng) {
  const json::object& data = object_in(answer, "data");
  Duration lease =
      seconds_of(std::max(number_in(answer, "lease_duration"), number_in(object_in(answer, "auth"), "lease_duration")));
  if (text_in(answer, "lease_id").empty()) {
    // A static role's password rotates when its TTL expires.
    if (data.contains("rotation_period")) return seconds_of(number_in(data, "ttl") + 1);
    const std::int64_t expires = number_in(data, "expiration");
    if (data.contains("certificate") && expires > 0 && now.is_set())
      lease = seconds_of(expires) - Duration(now.unix_ns);
    else if (data.contains("secret_id") && number_in(data, "secret_id_ttl") > 0)
      lease = seconds_of(number_in(data, "secret_id_ttl") + 1);
  }
  if (lease <= Duration{}) lease = without_lease;
  const double part = reread_fraction + (rng.unit() - 0.5) * 2 * spread;
  return Duration(static_cast<std::int64_t>(static_cast<double>(lease.count()) * part));
}

// Inserts `part`, such as "data", after the mount, unless `path` already has such a KV version 2 prefix.
std::string versioned(const std::string& path, const std::string& mount, const std::string& part) {
  const std::string folder = mount.ends_with('/') ? mount : mount + '/';
  if (path + '/' == folder) return folder + part;
  if (!path.starts_with(folder)) return path;
  const std::string rest = path.substr(folder.size());
  for (const char* const known : {"data", "metadata", "subkeys"})
    if (rest.starts_with(std::string(known) + '/') || (part == "metadata" && rest == known)) return path;
  return folder + part + '/' + rest;
}

}  // namespace

Secrets::Answer Secrets::ask(const Question& question) {
  if (auto restored = restored_.extract(question)) all_.insert(std::move(restored));
  return all_[question].answer;
}

json::value Secrets::save() const {
  // Sort both lists together, so that the output does not change when a restored result becomes active.
  std::map<Question, const One*> kept;
  for (const auto* const list : {&all_, &restored_})
    for (const auto& [question, one] : *list)
      if (one.answer != nullptr && !one.is_repeatable) kept.emplace(question, &one);
  json::array answers;
  for (const auto& [question, held] : kept) {
    const One& one = *held;
    json::object data;
    for (const auto& [name, value] : question.data) data[name] = value;
    answers.emplace_back(json::object{{"writes", question.kind == Question::Kind::write},
                                      {"path", question.path},
                                      {"query", question.query},
                                      {"data", std::move(data)},
                                      {"full_path", one.path},
                                      {"wraps_data", one.wraps_data},
                                      {"text", *one.text},
                                      {"given_at", one.given_at.unix_ns},
                                      {"good_for", one.good_for.count()}});
  }
  if (answers.empty()) return nullptr;
  return json::object{{"token", access_.token}, {"namespace", access_.name_space}, {"answers", std::move(answers)}};
}

void Secrets::restore(Now now, const json::value& saved) {
  const json::value* const answers = saved.is_object() ? saved.get_object().if_contains("answers") : nullptr;
  if (answers == nullptr || !answers->is_array()) return;
  access_ = {text_in(saved.get_object(), "token"), text_in(saved.get_object(), "namespace")};
  for (const json::value& value : answers->get_array()) {
    if (!value.is_object()) continue;
    const json::object& entry = value.get_object();
    Question question{truth_in(entry, "writes") ? Question::Kind::write : Question::Kind::read,
                      text_in(entry, "path"),
                      text_in(entry, "query"),
                      {}};
    const json::object& data = object_in(entry, "data");
    for (const auto& item : data) question.data[item.key()] = text_in(data, item.key());
    One& one = restored_[question];
    one.path = text_in(entry, "full_path");
    one.wraps_data = truth_in(entry, "wraps_data");
    one.given_at = WallTime{number_in(entry, "given_at")};
    one.good_for = Duration{number_in(entry, "good_for")};
    take_text(one, {.status = 200, .body = text_in(entry, "text")});
    // A renewable lease is renewed immediately, because only Vault knows how much of it remains.
    const Duration left = std::clamp(one.good_for - (now.wall - one.given_at), Duration{}, one.good_for);
    one.due = one.step == Step::renewal    ? now.instant
              : one.good_for == Duration{} ? Instant::never()
                                           : now.instant + left;
  }
}

world::CallHttp Secrets::request(const Question& question, const One& one, const Config& config, const Access& access) {
  if (one.step == Step::mount) return get(config, access, "sys/internal/ui/mounts/" + escaped_path(question.path));
  if (one.step == Step::renewal && !one.token.empty())
    return put(config, {one.token, access.name_space}, "auth/token/renew-self", {});
  if (one.step == Step::renewal)
    return put(config, access, "sys/leases/renew",
               {{"lease_id", one.lease_id}, {"increment", one.lease / std::chrono::seconds(1)}});
  const std::string path = escaped_path(one.path);
  if (question.kind == Question::Kind::list) return get(config, access, path + "?list=true");
  if (question.kind == Question::Kind::read)
    return get(config, access, question.query.empty() ? path : path + '?' + question.query);
  json::object data;
  for (const auto& [name, value] : question.data) data[name] = value;
  return put(config, access, path, one.wraps_data ? json::object{{"data", std::move(data)}} : data);
}

std::vector<world::CallHttp> Secrets::take_due(Now now, const Config& config, const Access& access,
                                               const std::function<world::WorkToken()>& next) {
  const Access before = std::exchange(access_, access);
  if (before != access)
    for (auto* const list : {&all_, &restored_})
      for (auto& [question, one] : *list) {
        const bool outlives_token = one.answer != nullptr && !one.is_repeatable && !one.failures.any() &&
                                    one.lease_id.empty() && one.token.empty() && before.name_space == access.name_space;
        if (outlives_token) continue;
        one.due = {};
        if (one.step == Step::renewal) one.step = Step::read;
      }
  std::vector<world::CallHttp> out;
  std::size_t open = count_open();
  for (auto& [question, one] : all_) {
    if (one.call || one.due > now.instant || open == max_open) continue;
    ++open;
    out.push_back(request(question, one, config, access));
    out.back().token = next();
    one.call = out.back().token;
    one.asked_at = now;
  }
  return out;
}

void Secrets::found_mount(const Question& question, One& one, const json::object& mount) {
  const json::object& data = object_in(mount, "data");
  const bool is_second = text_in(data, "type") == "kv" && text_in(object_in(data, "options"), "version") == "2";
  one.step = Step::read;
  one.wraps_data = is_second;
  one.is_repeatable =
      question.kind == Question::Kind::list || (question.kind == Question::Kind::read && text_in(data, "type") == "kv");
  const char* const part = question.kind == Question::Kind::list ? "metadata" : "data";
  one.path = is_second ? versioned(question.path, text_in(data, "path"), part) : question.path;
}

// Returns true if the result changed.
bool Secrets::take_text(One& one, const world::HttpAnswered& http) {
  json::object answer = object_of(http);
  one.lease_id = text_in(answer, "lease_id");
  one.token = text_in(object_in(answer, "auth"), "client_token");
  one.lease = seconds_of(number_in(terms_in(answer), "lease_duration"));
  const bool renews =
      truth_in(terms_in(answer), "renewable") && !(one.lease_id.empty() && one.token.empty()) && one.lease > Duration{};
  one.step = renews ? Step::renewal : Step::read;
  const bool is_new = one.answer == nullptr || !is_same_result(*one.answer, answer);
  if (is_new) one.text = std::make_shared<const json::value>(json::string(answer.empty() ? "{}" : http.body));
  one.answer = std::make_shared<const json::object>(std::move(answer));
  return is_new;
}

bool Secrets::take(One& one, const world::HttpAnswered& http, Rng& rng) const {
  const bool is_new = take_text(one, http);
  const Duration wait =
      one.step == Step::renewal ? one.lease * 2 / 3 : good_for(*one.answer, one.asked_at.wall, default_lease_, rng);
  one.given_at = one.asked_at.wall;
  // A write that returned no body is not repeated.
  one.good_for = one.answer->empty() ? Duration{} : std::max(shortest_wait, wait);
  one.due = one.answer->empty() ? Instant::never() : one.asked_at.instant + one.good_for;
  return is_new;
}

void Secrets::renewed(One& one, const json::object& answer) {
  const Duration lease = seconds_of(number_in(terms_in(answer), "lease_duration"));
  one.due = one.asked_at.instant + std::max(shortest_wait, lease * 2 / 3);
  const bool goes_on = truth_in(terms_in(answer), "renewable") && lease >= one.lease / min_renewal_divisor;
  one.step = goes_on ? Step::renewal : Step::read;
}

void Secrets::failed(Now now, One& one, Heard& heard, Failure failure, Rng& rng) const {
  if (one.step == Step::renewal && failure.is_refusal) {
    one.step = Step::read;
    one.due = now.instant;
    return;
  }
  // A missing secret may be created later, so keep retrying.
  const bool is_refusal = failure.is_refusal && failure.status != status_not_found;
  one.due = one.failures.add(now.instant, failure.text, is_refusal, retry_, rng);
  if (one.failures.is_news()) heard.failure = std::move(failure);
}

std::optional<Secrets::Heard> Secrets::answered(Now now, const world::HttpAnswered& answer, Rng& rng) {
  const auto found = std::ranges::find_if(all_, [&](const auto& entry) { return entry.second.call == answer.token; });
  if (found == all_.end()) return std::nullopt;
  auto& [question, one] = *found;
  one.call.reset();
  Heard heard{.is_new = false, .question = question, .failure = {}};
  auto failure = failure_of(answer);
  if (one.step == Step::mount && (!failure || failure->is_refusal)) {
    // Vault rejects the mount lookup if the token has no access under this path, or if the Vault version does not
    // support the lookup. In both cases, assume KV version 1.
    found_mount(question, one, failure ? json::object{} : object_of(answer));
    one.due = now.instant;
    return heard;
  }
  if (failure && failure->status == status_not_found && one.step == Step::read) {
    // Treat a 404 for a list as an empty list. For a secret it is a failure that is retried, because the secret may be
    // created later.
    if (question.kind == Question::Kind::list) {
      failure.reset();
    } else {
      failure->text = "no secret exists at " + one.path;
    }
  }
  if (failure) {
    failed(now, one, heard, std::move(*failure), rng);
    return heard;
  }
  one.failures = {};
  if (one.step == Step::renewal)
    renewed(one, object_of(answer));
  else
    heard.is_new = take(one, answer, rng);
  return heard;
}

std::size_t Secrets::count_open() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(all_, [](const auto& entry) { return entry.second.call.has_value(); }));
}

Instant Secrets::deadline() const {
  Instant out = Instant::never();
  if (count_open() == max_open) return out;  // at the request limit, wait for a response
  for (const auto& [question, one] : all_)
    if (!one.call) out = std::min(out, one.due);
  return out;
}

}  // namespace core::vault
