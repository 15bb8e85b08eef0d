#include "simulator/tools/rehearse/server_settings.hpp"

#include <fmt/format.h>

#include "agent/cli/json.hpp"
#include "agent/config/blocks/server.hpp"
#include "core/describe/json.hpp"
#include "simulator/tools/rehearse/fields.hpp"

namespace simulator::rehearse {

void take_server_settings(Capture& capture, const boost::json::value& block) {
  const core::describe::Type& type = core::describe::type_of<agent::config::ServerConfig>();
  agent::config::ServerConfig real;
  for (const core::describe::Field& field : type.fields) {
    const Treatment treatment = treatments_of(type, field).at(0);
    const boost::json::value& value = agent::cli::at(block, field.json_name);
    // HashiCorp's Nomad reports a setting that has its default as null, zero or an empty string.
    if (treatment == Treatment::harmless || value.is_null() || value == 0 || value == "") continue;
    if (!core::describe::from_json(field.type(), value, field.in(&real)))
      capture.notes.doubts.push_back(fmt::format("The servers' setting {} cannot be read.", field.name));
    else if (treatment == Treatment::copied)
      capture.server_settings[field.json_name] = core::describe::to_json(field.type(), field.in(&real));
  }
  for (const std::string& feature : doubtful_features(real))
    capture.notes.doubts.push_back(fmt::format("The servers use {}, which a rehearsal ignores.", feature));
  if (agent::cli::at(block, "NumSchedulers") == 0)
    capture.notes.doubts.emplace_back("A server has num_schedulers = 0. In the rehearsal, all servers schedule.");
}

}  // namespace simulator::rehearse
