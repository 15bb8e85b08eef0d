#include "core/api/jobs/parsed_job.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include <boost/json/array.hpp>

#include "core/api/call.hpp"
#include "core/describe/json.hpp"
#include "core/jobspec/support.hpp"
#include "core/model/job.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

json::value zero_of(describe::Kind kind) {
  switch (kind) {
    case describe::Kind::boolean:
      return false;
    case describe::Kind::integer:
    case describe::Kind::natural:
    case describe::Kind::duration:
      return 0;
    case describe::Kind::text:
      return "";
    default:
      return nullptr;
  }
}

template <class Block>
std::pair<std::string, json::value> new_block() {
  return {describe::type_of<Block>().name, describe::to_json(Block{})};
}

// Returns the JSON value for a field that the job file omits. In the blocks listed here, an omitted string, number or
// boolean gets its zero value. Fields with a non-zero default stay null, because a zero would override the default on
// registration.
json::value unwritten(const describe::Type& type, const describe::Field& field) {
  static const auto& blocks = *new std::map<std::string, json::value>{
      new_block<model::Action>(), new_block<model::Constraint>(),      new_block<model::Affinity>(),
      new_block<model::Port>(),   new_block<model::NetworkResource>(), new_block<model::Service>(),
      new_block<model::Task>(),   new_block<model::ServiceCheck>(),    new_block<model::VolumeRequest>()};
  const auto block = blocks.find(type.name);
  if (block == blocks.end()) return nullptr;
  const json::value zero = zero_of(field.type().kind);
  const json::value* const usual = block->second.get_object().if_contains(field.json_name);
  return usual == nullptr || *usual == zero ? zero : json::value();
}

// Renames the field that matches `name` case-insensitively to exactly `name`. Otherwise a null added under `name` would
// override the field, because the API ignores case.
void respell(json::object& block, const std::string& name) {
  if (block.contains(name)) return;
  const json::value* const written = member(block, name);
  const auto other = std::ranges::find_if(block, [&](const auto& item) { return &item.value() == written; });
  if (other == block.end()) return;
  json::value moved = std::move(other->value());
  block.erase(other);
  block[name] = std::move(moved);
}

void add_unwritten(const describe::Type& type, json::value& value) {
  if (type.kind == describe::Kind::optional || type.kind == describe::Kind::shared)
    return add_unwritten(type.element(), value);
  if (type.kind == describe::Kind::list && value.is_array())
    for (json::value& item : value.get_array()) add_unwritten(type.element(), item);
  if (type.kind == describe::Kind::map && value.is_object())
    for (auto& item : value.get_object()) add_unwritten(type.element(), item.value());
  if (type.kind != describe::Kind::structure || !value.is_object()) return;
  for (const describe::Field& field : type.fields) {
    respell(value.get_object(), field.json_name);
    if (json::value* const written = value.get_object().if_contains(field.json_name))
      add_unwritten(field.type(), *written);
    else if (!jobspec::is_extension(type, field))
      value.get_object()[field.json_name] = unwritten(type, field);
  }
}

}  // namespace

json::object parsed_job_json(json::object written) {
  json::value job = std::move(written);
  add_unwritten(describe::type_of<model::Job>(), job);
  json::object& out = job.get_object();
  out["Dispatched"] = false;
  // A job file may set these at job level, but the model has them only in groups.
  add_unwritten(describe::type_of<model::MigrateStrategy>(), out["Migrate"]);
  add_unwritten(describe::type_of<model::ReschedulePolicy>(), out["Reschedule"]);
  return std::move(out);
}

}  // namespace core::api
