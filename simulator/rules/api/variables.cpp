// The model of variables, with check-and-set and locks.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/api/model.hpp"

namespace simulator::api_model {
namespace {

Duration lock_time(const json::value& variable, std::string_view path) {
  return std::chrono::seconds(number_in(text_at(variable, path)));
}

// The leader's clock may run a little fast.
Duration at_least(Duration time) { return time - time / 20; }

json::value store_variable(Attempt& attempt, const json::value& lock) {
  const json::value& given = at(attempt.call.body, "Items");
  json::object variable{{"Path", attempt.call.id}, {"Lock", lock}};
  variable["Items"] = given.is_null() ? at(attempt.stored(), "Items") : given;
  json::value shown = store_object(attempt, std::move(variable));
  attempt.event_type = "VariableUpdated";
  if (given.is_null()) shown.as_object().erase("Items");
  return shown;
}

std::optional<Expected> variable_conflict(Attempt& attempt) {
  const Call& call = attempt.call;
  const json::value& before = attempt.stored();
  const std::uint64_t given = number_in(call.parameter("cas"));
  const bool accepted = call.exchange.status != 409 || number_at(call.response, "ModifyIndex") == 0;
  Expected without_variable{409, parsed(R"({"ModifyIndex":0,"Items":null,"Lock":null})")};
  if (call.query.contains("cas") && !Attempt::is_current(at(before, "ModifyIndex"), given, accepted)) {
    if (before.is_null()) return without_variable;
    Expected out = read_object(attempt);
    out.status = 409;
    if (!attempt.has("variables:read")) out.body.as_object()["Items"] = nullptr;
    return out;
  }
  if (!at(before, "Lock").is_null() && at(before, "Lock.ID") != at(call.body, "Lock.ID")) return without_variable;
  return std::nullopt;
}

Expected renew_lock(Attempt& attempt) {
  const json::value& variable = attempt.stored();
  const Exchange& exchange = attempt.call.exchange;
  if (variable.is_null()) return {Expected::any_refusal};
  if (at(variable, "Lock.ID") != at(attempt.call.body, "Lock.ID")) return {409};
  const bool may_be_late = exchange.answered.ns >= at(variable, "Lock._valid_until").as_int64();
  return {may_be_late && exchange.status == 409 ? 409 : 200};
}

Expected write_variable(Attempt& attempt) {
  const Call& call = attempt.call;
  if (call.query.contains("lock-renew")) return renew_lock(attempt);
  json::value lock = at(attempt.stored(), "Lock");
  if (call.query.contains("lock-release") && lock.is_null()) return {500};
  if (auto conflict = variable_conflict(attempt)) return std::move(*conflict);
  const bool shows_stored_items =
      call.succeeded() && at(call.body, "Items").is_null() && !at(call.response, "Items").is_null();
  if (shows_stored_items && !attempt.guard(attempt.has("variables:read"))) return {200, parsed(R"({"Items":null})")};
  if (call.query.contains("lock-release")) lock = nullptr;
  if (call.query.contains("lock-acquire")) {
    lock = at(call.body, "Lock");
    lock.as_object()["_valid_until"] = (call.exchange.sent + at_least(lock_time(call.body, "Lock.TTL"))).ns;
  }
  return {200, store_variable(attempt, lock)};
}

Expected delete_variable(Attempt& attempt) {
  if (auto conflict = variable_conflict(attempt)) return std::move(*conflict);
  if (attempt.stored().is_null()) return {204};
  attempt.erase();
  attempt.event_type = "VariableUpdated";
  return {204};
}

Expected expire_lock(Attempt& attempt) {
  if (text_at(attempt.stored(), "Lock.ID") == attempt.call.parameter("lock")) store_variable(attempt, nullptr);
  return {};
}

constexpr Route variable_table[] = {
    {"GET /v1/vars", "variable", "token", list_objects},
    {"GET /v1/var/*", "variable", "variables:read", read_object},
    {"PUT /v1/var/*", "variable", "variables:write", write_variable, Route::Effect::write},
    {"DELETE /v1/var/*", "variable", "variables:destroy", delete_variable, Route::Effect::write},
    {"INTERNAL /v1/var/*", "variable", "none", expire_lock, Route::Effect::unindexed_write},
};

}  // namespace

std::span<const Route> variable_routes() { return variable_table; }

std::deque<Exchange> lock_expiries(const std::deque<Call>& calls) {
  std::deque<Exchange> out;
  for (const Call& call : calls) {
    if (!call.query.contains("lock-acquire") || (!call.succeeded() && !call.exchange.is_unavailable())) continue;
    Instant sent = call.exchange.sent;
    Instant answered = call.exchange.answered;
    for (const Call& renewal : calls) {
      if (!renewal.succeeded() || !renewal.query.contains("lock-renew") ||
          at(renewal.body, "Lock.ID") != at(call.body, "Lock.ID"))
        continue;
      sent = std::max(sent, renewal.exchange.sent);
      answered = std::max(answered, renewal.exchange.answered);
    }
    const Duration held = lock_time(call.body, "Lock.TTL") + lock_time(call.body, "Lock.LockDelay");
    Exchange& expiry = out.emplace_back();
    expiry.method = "INTERNAL";
    expiry.target =
        fmt::format("/v1/var/{}?namespace={}&lock={}", call.id, call.namespace_, text_at(call.body, "Lock.ID"));
    expiry.sent = sent + at_least(held);
    // A new leader starts the TTL again, so only a single agent has a deadline.
    if (call.history.has_one_agent) expiry.answered = answered + held + call.history.max_delay;
  }
  return out;
}

}  // namespace simulator::api_model
