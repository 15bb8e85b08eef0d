#include "core/api/overview/machine_problems.hpp"

#include <fmt/core.h>

namespace core::api {
namespace {

constexpr const char* disk_advice =
    "Check the free space and the health of the disk with its data directory, and its limit of open files. It recovers "
    "by itself once it can write.";

}  // namespace

Problem impaired_node_problem(const model::Node& node) {
  Problem out{.kind = "node-impaired",
              .title = "Node is impaired",
              .cause = fmt::format("Node \"{}\" takes no new work: {}.", node.name, node.impairment),
              .node_id = node.id,
              .node_name = node.name,
              .root_key = "impaired\n" + node.id};
  for (const model::NodeEvent& event : node.events)
    if (event.subsystem == "Storage") out.time = event.timestamp.unix_ns;
  out.facts.advice = disk_advice;
  return out;
}

Problem server_problem(const TroubledServer& server) {
  const bool has_failed = server.impairment.empty();
  Problem out{.kind = has_failed ? "server-failed" : "server-impaired",
              .title = has_failed ? "Server has failed" : "Server is impaired",
              .is_critical = !has_failed,
              .cause = has_failed ? fmt::format("Server \"{}\" does not answer the other servers.", server.name)
                                  : fmt::format("Server \"{}\" does not keep up: {}.", server.name, server.impairment),
              .root_key = "server\n" + server.name};
  out.facts.advice =
      has_failed
          ? "Check its agent and its network. If it is gone for good, run `nomad server force-leave` with its name."
          : "Check its disk, its limit of open files and its network link. It recovers by itself.";
  return out;
}

}  // namespace core::api
