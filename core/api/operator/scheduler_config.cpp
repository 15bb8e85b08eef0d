// Routes for the region's scheduler configuration.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/api/routes.hpp"
#include "core/describe/json.hpp"
#include "core/state/watch.hpp"

namespace core::api {

namespace json = boost::json;

Outcome scheduler_configuration(Call& call) {
  const model::SchedulerConfig config = call.state().scheduler_config();
  const std::uint64_t index = std::max<std::uint64_t>(config.modify_index, 1);
  return read(call, index, {state::watch::scheduler_config()}, [&] {
    return json_answer(call, json::object{{"SchedulerConfig", describe::to_json(config)},
                                          {"Index", index},
                                          {"LastContact", last_contact_ms(call.view)},
                                          {"KnownLeader", knows_leader(call.view)}});
  });
}

// Replaces the whole configuration. Omitted options are disabled, as in Nomad.
Outcome scheduler_configure(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  auto config = describe::from_json<model::SchedulerConfig>(*body);
  if (!config) return failure(400, fmt::format("Error parsing scheduler config: {}", config.error().text()));
  if (member(*body, "MemoryOversubscriptionEnabled") == nullptr) config->memory_oversubscription_enabled = false;
  if (config->scheduler_algorithm.empty()) config->scheduler_algorithm = "binpack";
  if (config->scheduler_algorithm != "binpack" && config->scheduler_algorithm != "spread")
    return failure(400, fmt::format("invalid scheduler algorithm: {}", config->scheduler_algorithm));
  const auto cas = enforced_by_query(call);
  if (!cas) return cas.error();
  const bool pretty = call.query.pretty();
  return Write{state::SetSchedulerConfig{std::move(*config), *cas, call.now.wall},
               [pretty](std::uint64_t index, const state::Applied& applied, const state::State&) {
                 return written({{"Updated", applied.error.empty()}}, index, pretty);
               }};
}

}  // namespace core::api
