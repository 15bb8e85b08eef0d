// Tables of the supported and the ignored job fields from core/jobspec, with their HCL names.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/describe/type.hpp"
#include "core/jobspec/forms.hpp"
#include "core/jobspec/support.hpp"
#include "core/model/job.hpp"
#include "tests/docs/tables/tables.hpp"

namespace tests::docs {
namespace {

using core::describe::Field;
using core::describe::Kind;
using core::describe::Type;

// In job files, both kinds of port are `port` blocks; a reserved port has the key `static`.
std::optional<std::string> of_port(const Type& type, const Field& field) {
  if (type.name == "NetworkResource" && field.name == "reserved_ports") return "port";
  if (type.name == "NetworkResource" && field.name == "dynamic_ports") return "";
  if (type.name == "Port" && field.name == "label") return "";
  if (type.name == "Port" && field.name == "value") return "static";
  return std::nullopt;
}

// A job field that groups inherit is ignored if the group's field is ignored.
bool is_ignored_of_groups(const Type& type, const Field& field) {
  return type.name == "Job" && std::ranges::any_of(core::jobspec::ignored_fields(), [&](const auto& one) {
           return one.type == "TaskGroup" && one.field == field.name;
         });
}

// Returns the field's HCL name, or "" if job files cannot set it.
std::string written(const Type& type, const Field& field) {
  if (const auto port = of_port(type, field)) return *port;
  for (const core::jobspec::KeyRule& rule : core::jobspec::job_key_rules())
    if (rule.type == type.name && rule.field == field.name) return std::string(rule.key);
  std::string name(field.name);
  if (name.ends_with('_')) name.pop_back();
  return name;
}

bool is_used(const Type& type, const Field& field) {
  return std::ranges::any_of(core::jobspec::used_fields(), [&](const core::jobspec::UsedFields& row) {
    return row.type == type.name && fmt::format(" {} ", row.fields).contains(fmt::format(" {} ", field.name));
  });
}

// Returns the struct type that a field holds, directly or in a container, or nullptr.
const Type* held(const Type& type) {
  switch (type.kind) {
    case Kind::structure:
      return type.own_text == nullptr ? &type : nullptr;
    case Kind::optional:
    case Kind::shared:
    case Kind::list:
    case Kind::map:
      return held(type.element());
    default:
      return nullptr;
  }
}

// Returns true for blocks whose HCL keys differ from their fields. In a constraint or affinity, the name of a
// comparison operator can be a key.
bool has_own_form(const Type& type) { return type.name == "Constraint" || type.name == "Affinity"; }

class Blocks {
 public:
  std::string out = "| block | supported keys |\n| --- | --- |\n";

  void add(const Type& type, const std::string& name) {
    if (has_own_form(type) || !seen_.insert(type.name).second) return;
    std::vector<std::string> keys;
    std::vector<std::pair<const Type*, std::string>> inner;
    for (const Field& field : type.fields) {
      const std::string key = written(type, field);
      if (key.empty() || !is_used(type, field) || is_ignored_of_groups(type, field)) continue;
      keys.push_back(fmt::format("`{}`", key));
      if (const Type* const inside = held(field.type())) inner.emplace_back(inside, key);
    }
    if (!keys.empty()) out += fmt::format("| `{}` | {} |\n", name, fmt::join(keys, ", "));
    for (const auto& [inside, key] : inner) add(*inside, key);
  }

 private:
  std::set<std::string> seen_;
};

}  // namespace

std::string job_fields_table() {
  Blocks blocks;
  blocks.add(core::describe::type_of<core::model::Job>(), "job");
  return blocks.out;
}

std::string job_gaps_table() {
  static const std::map<std::string_view, std::string_view> places{{"Job", "job"},
                                                                   {"TaskGroup", "group"},
                                                                   {"DisconnectStrategy", "disconnect"},
                                                                   {"Task", "task"},
                                                                   {"NetworkResource", "network"},
                                                                   {"Port", "port"},
                                                                   {"Resources", "resources"},
                                                                   {"Service", "service"},
                                                                   {"Consul", "consul"},
                                                                   {"Vault", "vault"},
                                                                   {"ServiceCheck", "check"},
                                                                   {"CheckRestart", "check_restart"},
                                                                   {"Template", "template"},
                                                                   {"UpdateStrategy", "update"},
                                                                   {"VolumeMount", "volume_mount"}};
  std::string out = "| block | warning |\n| --- | --- |\n";
  for (const core::jobspec::IgnoredField& field : core::jobspec::ignored_fields()) {
    const auto place = places.find(field.type);
    const std::string row =
        fmt::format("| `{}` | {} |\n", place == places.end() ? field.type : place->second, field.warning);
    if (!out.ends_with(row)) out += row;  // two fields can map to the same block; list it once
  }
  return out;
}

}  // namespace tests::docs
