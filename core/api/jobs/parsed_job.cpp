#include "core/api/jobs/parsed_job.hpp"

#include <algorithm>
#include <string_view>

#include <boost/json/array.hpp>

#include "core/model/job.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

// In these blocks a string, number or boolean that is left out is zero.
constexpr std::string_view blocks_with_zeros[] = {"Action",  "Constraint",   "Affinity", "NetworkResource", "Port",
                                                  "Service", "ServiceCheck", "Task",     "VolumeRequest"};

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

void add_unwritten(const describe::Type& type, json::value& value) {
  if (type.kind == describe::Kind::optional || type.kind == describe::Kind::shared)
    return add_unwritten(type.element(), value);
  if (type.kind == describe::Kind::list && value.is_array())
    for (json::value& item : value.get_array()) add_unwritten(type.element(), item);
  if (type.kind == describe::Kind::map && value.is_object())
    for (auto& item : value.get_object()) add_unwritten(type.element(), item.value());
  if (type.kind != describe::Kind::structure || !value.is_object()) return;
  const bool has_zeros = std::ranges::find(blocks_with_zeros, type.name) != std::end(blocks_with_zeros);
  for (const describe::Field& field : type.fields) {
    if (json::value* const written = value.get_object().if_contains(field.json_name))
      add_unwritten(field.type(), *written);
    else
      value.get_object()[field.json_name] = has_zeros ? zero_of(field.type().kind) : json::value();
  }
}

}  // namespace

json::object parsed_job_json(json::object written) {
  json::value job = std::move(written);
  add_unwritten(describe::type_of<model::Job>(), job);
  json::object& out = job.get_object();
  out["Dispatched"] = false;
  // A file may have these for the whole job; the model has them in groups.
  add_unwritten(describe::type_of<model::MigrateStrategy>(), out["Migrate"]);
  add_unwritten(describe::type_of<model::ReschedulePolicy>(), out["Reschedule"]);
  return std::move(out);
}

}  // namespace core::api
