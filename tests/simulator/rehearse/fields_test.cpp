#include "simulator/tools/rehearse/fields.hpp"

#include <map>
#include <set>

#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "agent/config/blocks/server.hpp"
#include "core/describe/json.hpp"
#include "core/jobspec/jobspec.hpp"
#include "core/model/autopilot.hpp"
#include "core/model/namespace.hpp"
#include "core/model/node_pool.hpp"
#include "simulator/tools/rehearse/stand_ins.hpp"

namespace simulator::rehearse {
namespace {

using core::describe::Kind;
using core::describe::Type;
using core::describe::type_of;
using Treatments = std::map<std::string, std::vector<Treatment>>;

void collect_treatments(Treatments& into, const Type& type) {
  if (type.element != nullptr) collect_treatments(into, type.element());
  for (const core::describe::Field& field : type.fields) {
    const auto& treatments = into[type.name + "." + std::string(field.name)] = treatments_of(type, field);
    if (treatments == std::vector{Treatment::copied} || treatments == std::vector{Treatment::replaced}) {
      collect_treatments(into, field.type());
    } else if (!treatments.empty() && type.name != "ServerConfig") {
      EXPECT_NE(field.type().reset, nullptr) << field.name << " cannot be dropped";
    }
  }
}

Treatments all_treatments() {
  Treatments out;
  for (const Type* const type : {&type_of<model::Job>(), &type_of<model::Node>(), &type_of<model::Namespace>(),
                                 &type_of<model::NodePool>(), &type_of<model::SchedulerConfig>(),
                                 &type_of<model::AutopilotConfig>(), &type_of<agent::config::ServerConfig>()})
    collect_treatments(out, *type);
  return out;
}

TEST(RehearsalFields, EachHasExactlyOneTreatment) {
  for (const auto& [name, treatments] : all_treatments())
    EXPECT_EQ(treatments.size(), 1U) << "say in simulator/tools/rehearse/field_table.cpp what becomes of " << name;
}

TEST(RehearsalFields, TheTableNamesNoOthers) {
  const Treatments known = all_treatments();
  for (const std::string& name : fields_in_table()) EXPECT_TRUE(known.contains(name)) << name;
}

// Gives every field a value that is not its default.
void fill_every_field(const Type& type, void* value) {
  if (type.kind == Kind::structure)
    for (const core::describe::Field& field : type.fields) fill_every_field(field.type(), field.in(value));
  if (type.kind == Kind::optional) fill_every_field(type.element(), type.emplace(value));
  if (type.kind == Kind::list) fill_every_field(type.element(), type.list_append(value));
  if (const std::string key = "key"; type.kind == Kind::map) fill_every_field(type.element(), type.map_at(value, &key));
  const std::map<Kind, boost::json::value> scalars{{Kind::boolean, true}, {Kind::integer, 7},
                                                   {Kind::natural, 7},    {Kind::duration, 7},
                                                   {Kind::text, "text"},  {Kind::bytes, "dGV4dA=="}};
  if (scalars.contains(type.kind)) {
    ASSERT_TRUE(core::describe::from_json(type, scalars.at(type.kind), value));
  }
}

// Compares a value with its stand-in, down to the fields that are replaced.
void expect_treated(const Type& type, const boost::json::value& real, const boost::json::value& copy,
                    const std::string& path) {
  if (type.kind == Kind::optional && !copy.is_null()) return expect_treated(type.element(), real, copy, path);
  // A stand-in may have more constraints.
  if (type.kind == Kind::list && copy.is_array()) return expect_treated(type.element(), real.at(0), copy.at(0), path);
  if (type.kind != Kind::structure) {
    EXPECT_EQ(real, copy) << path;
    return;
  }
  for (const core::describe::Field& field : type.fields) {
    const Treatment treatment = treatments_of(type, field).at(0);
    const boost::json::value none;
    const auto member = [&](const boost::json::value& object) -> const boost::json::value& {
      return object.as_object().contains(field.json_name) ? object.at(field.json_name) : none;
    };
    if (treatment == Treatment::copied) {
      expect_treated(field.type(), member(real), member(copy), path + "." + field.json_name);
    } else if (treatment != Treatment::replaced && !member(real).is_null()) {
      EXPECT_NE(member(real), member(copy)) << path << "." << field.json_name << " is not dropped";
    }
  }
}

TEST(RehearsalFields, AStandInJobHasTheCopiedFieldsAndNoDroppedOnes) {
  model::Job job;
  fill_every_field(type_of<model::Job>(), &job);
  core::jobspec::canonicalize(job);
  const JobRef copy = JobStandIns().of(std::make_shared<const model::Job>(job));
  expect_treated(type_of<model::Job>(), core::describe::to_json(job), core::describe::to_json(*copy), "Job");
}

TEST(RehearsalFields, DoubtfulFieldsAreReportedOnlyIfSet) {
  model::Job job;
  job.task_groups.emplace_back().tasks.emplace_back().resources.emplace();
  EXPECT_TRUE(doubtful_features(job).empty());
  job.task_groups[0].tasks[0].resources->devices.push_back({.name = "gpu"});
  job.task_groups[0].tasks[0].csi_plugin_config = {.id = "ebs"};
  EXPECT_EQ(doubtful_features(job), (std::vector<std::string>{"a CSI plugin"}));
}

TEST(RehearsalFields, KeysOfALaterReleaseAreReportedOnlyIfSet) {
  const auto job = boost::json::parse(R"({"ID": "web", "Quiet": null, "Meta": {"free": "form"}, "TaskGroups": [
      {"Name": "g", "Gang": {"Size": 3}, "Off": false, "Services": [{"Name": "s", "Namespace": "default"}],
       "Tasks": [{"Config": {"image": "x"}, "Vault": {"New": 1}, "Resources": {"CPU": 1, "TPUs": 2}}]}]})");
  EXPECT_EQ(unknown_fields(type_of<model::Job>(), job), (std::vector<std::string>{"TaskGroup.Gang", "Resources.TPUs"}));
}

}  // namespace
}  // namespace simulator::rehearse
