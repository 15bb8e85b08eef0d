#include "core/client/task/secret_references.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/base/utf8.hpp"
#include "core/describe/json.hpp"

namespace core::client {
namespace {

constexpr std::string_view secret_opening = "${secret.";
constexpr std::size_t longest_secret_reference = 260;

// `has_escapes` is for a task's `config`, in which `$${` opens no reference.
void add_secret_references(std::string_view text, std::set<std::string>& out, bool has_escapes = false) {
  for (auto open = text.find(secret_opening); open != std::string_view::npos;
       open = text.find(secret_opening, open + 1)) {
    if (has_escapes && text.substr(0, open).ends_with('$')) continue;
    const std::string_view rest = text.substr(open, longest_secret_reference);
    if (const auto close = rest.find('}'); close != std::string_view::npos) out.emplace(rest.substr(0, close + 1));
  }
}

void add_secret_references_in(const boost::json::value& value, std::set<std::string>& out, bool has_escapes = false) {
  if (const auto* const text = value.if_string()) add_secret_references(*text, out, has_escapes);
  if (const auto* const list = value.if_array())
    for (const boost::json::value& item : *list) add_secret_references_in(item, out, has_escapes);
  if (const auto* const object = value.if_object())
    for (const auto& item : *object) {
      add_secret_references(item.key(), out, has_escapes);
      add_secret_references_in(item.value(), out, has_escapes);
    }
}

// The script checks that may run in the task: its own, and those of its group.
std::vector<const model::ServiceCheck*> script_checks_for(const TaskPlace& place) {
  std::vector<const model::ServiceCheck*> out;
  for (const auto* const services : {&place.task.services, &place.group.services})
    for (const model::Service& service : *services)
      for (const model::ServiceCheck& check : service.checks)
        if (check.type == "script") out.push_back(&check);
  return out;
}

}  // namespace

std::string unknown_secret_in(const TaskEnv& env, const boost::json::value& written) {
  std::set<std::string> references;
  add_secret_references_in(written, references, true);
  const auto unknown = std::ranges::find_if(references, [&](const auto& one) { return env.secret(one) == nullptr; });
  return unknown == references.end() ? "" : *unknown;
}

Variables secrets_in_services(const TaskPlace& place, const TaskEnv& env) {
  if (env.added().secrets.empty()) return {};
  std::set<std::string> references;
  for (model::Service service : place.task.services) {
    if (service.provider == "nomad") service.checks.clear();  // Nomad checks cannot use secrets
    add_secret_references_in(describe::to_json(service), references);
  }
  const auto scripts = script_checks_for(place);
  for (const model::ServiceCheck* const check : scripts) {
    add_secret_references(check->command, references);
    for (const std::string& argument : check->args) add_secret_references(argument, references);
  }
  Variables out;
  const auto add = [&](const std::string& name, const std::string& value) {
    if (!name.contains('=') && base::is_utf8(name + value)) out.emplace(name, value);
  };
  for (const std::string& reference : references)
    if (const std::string* const value = env.secret(reference)) add(reference, *value);
  // Script checks run with the task's whole environment, so also keep every `env` variable that refers to a secret.
  for (const auto& [name, written] : place.task.env) {
    const auto found = env.variables().find(name);
    if (!scripts.empty() && written.contains(secret_opening) && found != env.variables().end())
      add(name, found->second);
  }
  return out;
}

}  // namespace core::client
