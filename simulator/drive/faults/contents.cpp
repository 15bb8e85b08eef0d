// Writes the scenario's namespaces and variables through the API, as soon as there is a leader.
#include <utility>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "simulator/drive/faults/director.hpp"

namespace simulator {

namespace json = boost::json;

constexpr const char* bootstrap_path = "/v1/acl/bootstrap";

void Director::begin_contents() {
  if (scenario_.cluster.acls && !scenario_.api && !scenario_.cluster.managed)
    contents_.push_back({0, bootstrap_path,
                         json::serialize(json::object{{"BootstrapSecret", cluster_.operator_token()}}),
                         scenario_.file + ": the agent refused to bootstrap ACLs"});
  std::vector<std::string> namespaces = scenario_.namespaces;
  if (scenario_.workload && scenario_.workload->name_space != "default")
    namespaces.push_back(scenario_.workload->name_space);
  for (std::size_t region = 0; region < cluster_.regions().size(); ++region)
    for (const std::string& name : namespaces)
      contents_.push_back({region, "/v1/namespace/" + name, json::serialize(json::object{{"Name", name}}),
                           fmt::format("{}: the agent rejected the namespace \"{}\"", scenario_.file, name)});
  for (const auto& [name, items] : scenario_.variables) {
    const std::size_t at = name.find('@');
    const std::string target = fmt::format("/v1/var/{}?namespace={}", name.substr(0, at),
                                           at == std::string::npos ? "default" : name.substr(at + 1));
    json::object body;
    json::object& written = body["Items"].emplace_object();
    for (const auto& [key, value] : items) written[key] = value;
    const auto place = scenario_.variable_places.find(name);
    const std::string line =
        place == scenario_.variable_places.end() ? scenario_.file : scenario_.line_of(place->second);
    for (std::size_t region = 0; region < cluster_.regions().size(); ++region)
      contents_.push_back({region, target, json::serialize(body),
                           fmt::format("{}: the agent rejected the variable \"{}\"", line, name)});
  }
  write_contents();
}

// One at a time, because a variable needs its namespace.
void Director::write_contents() {
  if (contents_.empty()) {
    for (const auto& waiting : std::exchange(after_contents_, {})) waiting();
    return;
  }
  const auto done = [this](const Operator::Answer& answer) {
    // A bootstrap is refused if an earlier attempt has succeeded, and only its answer was lost.
    const bool is_written =
        answer.status == 200 || (answer.status == 400 && contents_.front().target == bootstrap_path);
    if (is_written) contents_.pop_front();
    if (is_written || answer.status == 0) return write_contents();
    scenario_error_ = fmt::format("{}: {}", contents_.front().subject, answer.body);
  };
  const Content& next = contents_.front();
  operator_.request("PUT", next.target, next.body, done, next.region);
}

}  // namespace simulator
