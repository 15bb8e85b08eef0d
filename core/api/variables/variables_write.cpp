// Routes that write, delete and lock variables. A conflict is reported only after a quorum has confirmed leadership.
// The state store checks for conflicts again when it applies the command, because another write may be applied first.
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/api/operator/root_key_steps.hpp"
#include "core/api/routes.hpp"
#include "core/api/variables/variable_access.hpp"
#include "core/api/variables/variable_shape.hpp"
#include "core/describe/text.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
using model::VariableChange;
using state::Variables;

constexpr std::size_t largest_variable = 65'536;  // total bytes of item names and values
constexpr Duration default_lock_time = 15s;       // default for both the TTL and the lock delay
constexpr Duration shortest_lock = 10s;
constexpr Duration longest_lock = 24h;

struct WantedVariable {
  std::string namespace_;
  std::string path;
  keyring::Items items;
  bool has_lock = false;
  model::VariableLock lock;
  std::uint64_t index = 0;
};

std::expected<Duration, Answer> lock_time_in(const json::object& lock, std::string_view name) {
  const json::value* const value = member(lock, name);
  if (value == nullptr) return Duration{};
  if (value->is_int64()) return Duration{value->get_int64()};
  if (!value->is_string()) return std::unexpected(failure(400, fmt::format("Lock.{}: expected a duration", name)));
  if (value->get_string().empty()) return Duration{};
  const auto time = describe::parse_duration(std::string(value->get_string()));
  if (!time)
    return std::unexpected(
        failure(400, fmt::format("time: invalid duration \"{}\"", std::string(value->get_string()))));
  return *time;
}

std::expected<void, Answer> read_lock(const json::value& value, WantedVariable& out) {
  if (!value.is_object()) return std::unexpected(failure(400, "Lock: expected an object"));
  out.has_lock = true;
  const auto id = text_member(value.get_object(), "ID");
  if (!id) return std::unexpected(id.error());
  const auto ttl = lock_time_in(value.get_object(), "TTL");
  if (!ttl) return std::unexpected(ttl.error());
  const auto delay = lock_time_in(value.get_object(), "LockDelay");
  if (!delay) return std::unexpected(delay.error());
  out.lock.id = *id;
  out.lock.ttl = *ttl;
  out.lock.lock_delay = *delay;
  return {};
}

std::expected<WantedVariable, Answer> wanted_variable(const Call& call) {
  const auto body = body_object(call.request);
  if (!body) return std::unexpected(body.error());
  const auto namespace_ = text_member(*body, "Namespace");
  if (!namespace_) return std::unexpected(namespace_.error());
  WantedVariable out;
  out.namespace_ = namespace_->empty() ? call.namespace_() : *namespace_;
  out.path = call.id;
  if (const json::value* const items = member(*body, "Items")) {
    if (!items->is_object()) return std::unexpected(failure(400, "Items: expected an object of strings"));
    for (const auto& [name, value] : items->get_object()) {
      if (!value.is_string())
        return std::unexpected(failure(400, fmt::format("Items.{}: expected a string", std::string_view(name))));
      out.items.emplace(name, value.get_string());
    }
  }
  if (const json::value* const lock = member(*body, "Lock"))
    if (auto read = read_lock(*lock, out); !read) return std::unexpected(read.error());
  return out;
}

std::size_t size_of_items(const keyring::Items& items) {
  std::size_t out = 0;
  for (const auto& [name, value] : items) out += name.size() + value.size();
  return out;
}

// Validates the variable. Returns nullopt if it is valid.
std::optional<Answer> refusal_of_variable(const WantedVariable& wanted, VariableChange change) {
  const auto no = [](std::string why) { return failure(400, std::move(why)); };
  if (wanted.namespace_ == "*") return no("can not target wildcard (\"*\")namespace");
  if (size_of_items(wanted.items) > largest_variable) return no("variables are limited to 64KiB in total size");
  if (std::string why = bad_variable_path(wanted.path); !why.empty()) return no(std::move(why));
  if (change != VariableChange::acquire_lock) return std::nullopt;
  if (wanted.lock.ttl < Duration{} || wanted.lock.lock_delay < Duration{})
    return no("Lock delay and TTL must be positive");
  if (wanted.lock.ttl < shortest_lock || wanted.lock.ttl > longest_lock)
    return no("TTL must be between 10 seconds and 24 hours");
  return std::nullopt;
}

model::Variable variable_of(const WantedVariable& wanted) {
  model::Variable out;
  out.namespace_ = wanted.namespace_;
  out.path = wanted.path;
  out.lock = wanted.lock;
  out.modify_index = wanted.index;
  return out;
}

Answer conflict(const Call& call, const json::object& with, std::uint64_t index) {
  Answer out = json_answer(call, for_caller(call, with), 409);
  out.headers["X-Nomad-Index"] = std::to_string(index);
  return out;
}

// Returns the outcome for a conflicting write, or nullopt if there is no conflict.
std::optional<Outcome> conflict_of(const Call& call, const WantedVariable& wanted, VariableChange change) {
  const auto before = call.state().row<Variables>(state::pair_key(wanted.namespace_, wanted.path));
  const bool compares = change == VariableChange::cas || change == VariableChange::remove_cas;
  const bool differs = compares && wanted.index != (before != nullptr ? before->modify_index : 0);
  const bool is_locked = before != nullptr && !before->lock.id.empty() && before->lock.id != wanted.lock.id;
  if (!differs && !is_locked) return std::nullopt;
  // Confirm leadership first, because a former leader could report a conflict based on stale state.
  if (!call.request.verified) return VerifyLeader{};
  json::object with = no_variable(wanted.namespace_, wanted.path);
  if (!differs || before == nullptr) return conflict(call, with, call.state().index());
  if (!may_use_variable(call, "read", wanted.namespace_, wanted.path))
    return conflict(call, variable_stub(*before), before->modify_index);
  const auto opened = opened_variable(call.state(), *before);
  if (!opened) return opened.error();
  return conflict(call, *opened, before->modify_index);
}

Answer refused_change(const state::Applied& applied) {
  return failure(applied.code == state::ErrorCode::conflict ? 409 : 500, applied.error);
}

// A write with items needs the active key. Acquiring a lock without items shows the stored ones.
std::optional<Outcome> await_key_of_write(Call& call, const WantedVariable& wanted, VariableChange change,
                                          const model::Variable* before) {
  if (!wanted.items.empty()) return await_active_key(call);
  if (change != VariableChange::acquire_lock || before == nullptr) return std::nullopt;
  return await_root_key(call, before->key_id);
}

// Builds the write command. The response contains the variable as written.
Outcome write_variable(Call& call, const WantedVariable& wanted, VariableChange change) {
  const auto before = call.state().row<Variables>(state::pair_key(wanted.namespace_, wanted.path));
  if (auto first = await_key_of_write(call, wanted, change, before.get())) return std::move(*first);
  model::Variable next = variable_of(wanted);
  keyring::Items items = wanted.items;
  const bool has_items = !items.empty();
  if (has_items && !keyring::seal_items(call.state(), items, call.rng, next)) return first_root_key(call);
  if (!has_items && change == VariableChange::acquire_lock && before != nullptr &&
      may_use_variable(call, "read", wanted.namespace_, wanted.path))
    items = keyring::open_items(call.state(), *before).value_or(keyring::Items{});
  if (change == VariableChange::release_lock) items.clear();
  const auto answer = [next, items, before, change, pretty = call.query.pretty(), time = call.now.wall](
                          std::uint64_t index, const state::Applied& applied, const state::State& state) {
    if (!applied.error.empty()) return refused_change(applied);
    const auto now = state.row<Variables>(Variables::key(next));
    model::Variable written = next;
    // Other writes may have been applied before and after this one. Unless a later one has deleted the variable, the
    // stored row knows when it was created.
    const auto& origin = now != nullptr && now->create_index <= index ? now : before;
    written.create_index = origin != nullptr ? origin->create_index : index;
    written.create_time = origin != nullptr ? origin->create_time : time;
    // A write by the lock's holder names only its ID, and keeps the stored lock.
    if (change != VariableChange::acquire_lock) written.lock = {};
    if (change == VariableChange::set || change == VariableChange::cas)
      for (const auto& stored : {now, before})
        if (stored != nullptr && stored->lock.id == next.lock.id) written.lock = stored->lock;
    written.modify_index = index;
    written.modify_time = time;
    // Use the stored variable only if no later write has changed it.
    if (now != nullptr && now->modify_index == index) written = *now;
    Answer out = json_answer(with_items(variable_stub(written), items), pretty);
    out.headers["X-Nomad-Index"] = std::to_string(written.modify_index);
    return out;
  };
  return Write{.command = state::ChangeVariable{change, std::move(next), call.now.wall},
               .answer = answer,
               .again_when_refused = true};
}

Outcome acquire_lock(Call& call, WantedVariable wanted) {
  if (wanted.lock.id.empty()) wanted.lock.id = call.rng.uuid();
  if (wanted.lock.ttl == Duration{}) wanted.lock.ttl = default_lock_time;
  if (wanted.lock.lock_delay == Duration{}) wanted.lock.lock_delay = default_lock_time;
  if (auto refused = refusal_of_variable(wanted, VariableChange::acquire_lock)) return *refused;
  if (auto other = conflict_of(call, wanted, VariableChange::acquire_lock)) return std::move(*other);
  return write_variable(call, wanted, VariableChange::acquire_lock);
}

Outcome release_lock(Call& call, const WantedVariable& wanted) {
  if (wanted.lock.id.empty()) return failure(400, "missing lock information");
  if (!wanted.items.empty()) return failure(400, "lock release operation doesn't take variable items");
  if (auto refused = refusal_of_variable(wanted, VariableChange::release_lock)) return *refused;
  const auto before = call.state().row<Variables>(state::pair_key(wanted.namespace_, wanted.path));
  if (before == nullptr) return failure(500, "variable doesn't exist");
  if (before->lock.id.empty()) return failure(500, "variable doesn't hold a lock");
  if (auto other = conflict_of(call, wanted, VariableChange::release_lock)) return std::move(*other);
  return write_variable(call, wanted, VariableChange::release_lock);
}

Outcome renew_lock(Call& call, const WantedVariable& wanted) {
  if (wanted.lock.id.empty()) return failure(500, "1 error occurred:\n\t* missing lock ID\n\n");
  const auto before = call.state().row<Variables>(state::pair_key(wanted.namespace_, wanted.path));
  if (before == nullptr) return failure(404, "variable doesn't exist");
  if (before->lock.id.empty()) return failure(409, "variable doesn't hold a lock");
  if (before->lock.id != wanted.lock.id || before->lock.free_at.is_set())
    return failure(409, "attempting to modify locked variable");
  const auto answer = [stub = variable_stub(*before), index = before->modify_index, pretty = call.query.pretty()](
                          std::uint64_t, const state::Applied& applied, const state::State&) {
    if (!applied.error.empty()) return failure(409, "attempting to modify locked variable");
    Answer out = json_answer(stub, pretty);
    out.headers["X-Nomad-Index"] = std::to_string(index);
    return out;
  };
  return Write{.command = state::ChangeVariable{VariableChange::renew_lock, variable_of(wanted), call.now.wall},
               .answer = answer};
}

}  // namespace

Outcome variable_write(Call& call) {
  const bool renews = call.query.has("lock-renew");
  const bool acquires = call.query.has("lock-acquire");
  const bool releases = call.query.has("lock-release");
  const int operations = static_cast<int>(renews) + static_cast<int>(acquires) + static_cast<int>(releases);
  if (operations > 1) return failure(400, "multiple lock operations");
  const bool compares = !call.query.get("cas").empty();
  if (compares && operations > 0) return failure(400, "CAS can't be used with lock operations");

  auto wanted = wanted_variable(call);
  if (!wanted) return wanted.error();
  if (operations == 0 && wanted->items.empty()) return failure(400, "variable missing required Items object");
  if (!may_use_variable(call, "write", wanted->namespace_, wanted->path))
    return denied_without("variables:write on this path", wanted->namespace_);
  if (renews) return renew_lock(call, *wanted);
  if (acquires) return acquire_lock(call, std::move(*wanted));
  if (releases) return release_lock(call, *wanted);

  const bool defines_a_lock = wanted->lock.ttl != Duration{} || wanted->lock.lock_delay != Duration{};
  if (wanted->has_lock && defines_a_lock) return failure(400, "variable should not contain lock definition");
  const VariableChange change = compares ? VariableChange::cas : VariableChange::set;
  if (compares) {
    const auto index = call.query.number("cas", 0);
    if (!index)
      return failure(
          400, fmt::format("can not parse cas: strconv.ParseUint: parsing \"{}\": invalid syntax", index.error()));
    wanted->index = *index;
  }
  if (auto refused = refusal_of_variable(*wanted, change)) return *refused;
  if (auto other = conflict_of(call, *wanted, change)) return std::move(*other);
  return write_variable(call, *wanted, change);
}

Outcome variable_delete(Call& call) {
  WantedVariable wanted;
  wanted.namespace_ = call.namespace_();
  wanted.path = call.id;
  if (!may_use_variable(call, "destroy", wanted.namespace_, wanted.path))
    return denied_without("variables:destroy on this path", wanted.namespace_);
  const bool compares = !call.query.get("cas").empty();
  if (compares) {
    const auto index = call.query.number("cas", 0);
    if (!index)
      return failure(
          400, fmt::format("can not parse cas: strconv.ParseUint: parsing \"{}\": invalid syntax", index.error()));
    wanted.index = *index;
  }
  const VariableChange change = compares ? VariableChange::remove_cas : VariableChange::remove;
  if (auto other = conflict_of(call, wanted, change)) return std::move(*other);
  const auto answer = [](std::uint64_t index, const state::Applied& applied, const state::State&) {
    if (!applied.error.empty()) return refused_change(applied);
    return Answer{204, {{"X-Nomad-Index", std::to_string(index)}}, ""};
  };
  return Write{.command = state::ChangeVariable{change, variable_of(wanted), call.now.wall},
               .answer = answer,
               .again_when_refused = true};
}

}  // namespace core::api
