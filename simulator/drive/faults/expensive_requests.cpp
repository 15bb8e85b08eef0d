// Sends API requests that take a server millions of evaluation steps. The simulator really executes them, so they are
// designed to take little real time. The scenario's `hosts.step` sets the simulated duration of one step.
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <boost/json.hpp>

#include "simulator/drive/faults/director.hpp"

namespace simulator {
namespace {

// Builds a job list request whose filter matches a long regular expression in nested loops over a task group's fields.
// `per_page=1` limits the work in a cluster with many jobs, and `stale` prevents forwarding to the leader.
core::world::ApiRequested list_with_nested_filter(std::uint64_t size) {
  std::string pattern;
  for (std::uint64_t i = 0; i < size; ++i) pattern += "z{1000}";
  const std::string filter =
      R"((any TaskGroups as g { any g as a { any g as b { b matches ")" + pattern + R"(" } } }) or ID != "")";
  std::string target = "/v1/jobs?stale&per_page=1&filter=";
  for (const char c : filter) target += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  return {{}, "GET", std::move(target), {}, ""};
}

// Builds a request to parse a job file in which each local value copies the long string of the previous local value.
core::world::ApiRequested parse_with_chained_locals(std::uint64_t size) {
  const std::uint64_t last = 50 * size;
  std::string text = fmt::format("locals {{\n  l0 = \"{}\"\n", std::string(16000, 'x'));
  for (std::uint64_t i = 1; i <= last; ++i) text += fmt::format("  l{} = \"${{local.l{}}}x\"\n", i, i - 1);
  text += fmt::format("}}\njob \"chain\" {{\n  meta {{\n    last = local.l{}\n  }}\n}}\n", last);
  return {{}, "POST", "/v1/jobs/parse", {}, boost::json::serialize(boost::json::object{{"JobHCL", text}})};
}

}  // namespace

void Director::act(const Doing&, const ExpensiveRequest& request) {
  for (const NodeId node : those_up(request.who))
    if (cluster_.is_server(node)) send_expensive(node, request.answered_within);
}

void Director::send_expensive(NodeId server, std::optional<core::Duration> answered_within) {
  io_sim::World& world = cluster_.world();
  const bool is_list = rng_.chance(0.5);
  const std::uint64_t size = 1 + rng_.below(3);
  core::world::ApiRequested request = is_list ? list_with_nested_filter(size) : parse_with_chained_locals(size);
  if (std::string token = cluster_.operator_token(); !token.empty())
    request.headers["x-nomad-token"] = std::move(token);
  const std::string what =
      fmt::format("{} at {}", is_list ? "a job list with a nested filter" : "a job file with chained locals",
                  cluster_.name(server));
  tell("a user sends an expensive request: " + what);

  // The first call of `settle` decides the result. It is called when the response arrives and at the deadline.
  const auto is_due = std::make_shared<bool>(answered_within.has_value());
  const auto settle = [this, is_due, what](const std::string& failure) {
    if (!std::exchange(*is_due, false)) return;
    --answers_due_;
    if (!failure.empty()) expectations_.fall(fmt::format("the expensive request ({}) {}", what, failure));
  };
  if (answered_within) {
    ++answers_due_;
    world.at(world.now() + *answered_within, [settle] { settle("was not answered in time"); });
  }
  world.ask(server, std::move(request),
            [this, settle, what, sent = world.now()](std::optional<core::world::ApiAnswered> answer) {
              if (!answer) return settle("was not answered: the server stopped");
              const auto waited = std::chrono::duration_cast<std::chrono::milliseconds>(cluster_.world().now() - sent);
              tell(fmt::format("received status {} after {} ms for {}", answer->status, waited.count(), what));
              settle(answer->status == 200
                         ? ""
                         : fmt::format("was answered with status {}: {}", answer->status, answer->body));
            });
}

}  // namespace simulator
