// Routes that read variables. Items are decrypted only to build the response.
#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "core/api/operator/root_key_steps.hpp"
#include "core/api/routes.hpp"
#include "core/api/variables/variable_access.hpp"
#include "core/api/variables/variable_shape.hpp"
#include "core/describe/text.hpp"
#include "core/keyring/wrapping.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
using state::Table;
using state::Variables;

constexpr std::size_t longest_path = 128;

bool is_of_path(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' ||
         c == '~' || c == '/';
}

std::string lock_time(Duration time) { return time == Duration{} ? "" : describe::duration_text(time); }

}  // namespace

json::object variable_stub(const model::Variable& variable) {
  json::object out{{"Namespace", variable.namespace_}, {"Path", variable.path}};
  if (!variable.lock.id.empty())
    out["Lock"] = {{"TTL", lock_time(variable.lock.ttl)},
                   {"LockDelay", lock_time(variable.lock.lock_delay)},
                   {"ID", variable.lock.id}};
  out["CreateIndex"] = variable.create_index;
  out["CreateTime"] = variable.create_time.is_set() ? variable.create_time.unix_ns : 0;
  out["ModifyIndex"] = variable.modify_index;
  out["ModifyTime"] = variable.modify_time.is_set() ? variable.modify_time.unix_ns : 0;
  return out;
}

json::object with_items(json::object stub, const keyring::Items& items) {
  json::object all;
  for (const auto& [name, value] : items) all[name] = value;
  if (!all.empty()) stub["Items"] = std::move(all);
  return stub;
}

std::expected<json::object, Answer> opened_variable(const state::State& state, const model::Variable& variable) {
  const auto items = keyring::open_items(state, variable);
  if (items) return with_items(variable_stub(variable), *items);
  if (const auto key = state.row<state::RootKeys>(variable.key_id); key && !keyring::usable_key(state, key))
    return std::unexpected(failure(500, unavailable_key_text(state, *key)));
  return std::unexpected(failure(500, fmt::format("failed to decrypt the variable with root key {}", variable.key_id)));
}

json::object for_caller(const Call& call, json::object variable) {
  if (!call.identity.rights->is_management()) variable.erase("Lock");
  return variable;
}

json::object no_variable(const std::string& namespace_, const std::string& path) {
  model::Variable none;
  none.namespace_ = namespace_;
  none.path = path;
  return variable_stub(none);
}

std::string bad_variable_path(std::string_view path) {
  if (path.empty()) return "variable requires path";
  if (path.size() > longest_path || !std::ranges::all_of(path, is_of_path))
    return fmt::format("invalid path \"{}\"", path);
  std::vector<std::string_view> parts;
  for (std::size_t from = 0; from <= path.size();) {
    const std::size_t slash = std::min(path.find('/', from), path.size());
    parts.push_back(path.substr(from, slash - from));
    from = slash + 1;
  }
  if (parts[0] != "nomad") return "";
  if (parts.size() == 1)
    return "\"nomad\" is a reserved top-level directory path, but you may write variables to \"nomad/jobs\", "
           "\"nomad/job-templates\", \"nomad/sentinel\", or below";
  if (parts[1] == "jobs" || parts[1] == "sentinel" || (parts[1] == "job-templates" && parts.size() == 3)) return "";
  if (parts[1] == "job-templates")
    return "\"nomad/job-templates\" is a reserved directory path, but you may write variables at the level below it, "
           "for example, \"nomad/job-templates/template-name\"";
  return "only paths at \"nomad/jobs\" or \"nomad/job-templates\" and below are valid paths under the top-level "
         "\"nomad\" directory";
}

Outcome variables_list(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const std::string wanted = call.namespace_();
  const std::string prefix = call.query.get("prefix");
  return read(call, call.state().table_index(Table::variables), {everything(Table::variables)}, [&] {
    const std::string rows = wanted == "*" ? "" : state::pair_key(wanted, prefix);
    call.state().rows<Variables>(
        rows,
        [&](const auto& variable) {
          if (!variable->path.starts_with(prefix)) return true;
          return page->add(*variable, {variable->namespace_, variable->path}, variable->create_index,
                           [&call, variable] { return json::value(for_caller(call, variable_stub(*variable))); });
        },
        page->first_key());
    return page->answer(call);
  });
}

Outcome variable_read(Call& call) {
  const std::string namespace_ = call.namespace_();
  if (!may_use_variable(call, "read", namespace_, call.id))
    return denied_without("variables:read on this path", namespace_);
  const std::string key = state::pair_key(namespace_, call.id);
  const auto variable = call.state().row<Variables>(key);
  const std::uint64_t index = variable != nullptr ? variable->modify_index : call.state().table_index(Table::variables);
  const bool is_news = variable != nullptr && index > call.min_index;
  if (auto first = is_news ? await_root_key(call, variable->key_id) : std::nullopt) return std::move(*first);
  return read(call, index, {state::watch::row<Variables>(key)}, [&] {
    if (variable == nullptr) return failure(404, "variable not found");
    auto body = opened_variable(call.state(), *variable);
    return body ? json_answer(call, for_caller(call, std::move(*body))) : body.error();
  });
}

Outcome variable_without_path(Call&) { return failure(400, "missing variable path"); }

}  // namespace core::api
