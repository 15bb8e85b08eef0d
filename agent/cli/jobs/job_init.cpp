// `nomad job init` writes an example job, or a job template stored in the cluster.
#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "agent/cli/example_file.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/variables/var_format.hpp"
#include "core/jobspec/init.hpp"

namespace agent::cli {
namespace {

constexpr std::string_view templates_path = "nomad/job-templates/";

constexpr std::string_view connect_example = R"(job "mesh" {
  group "cache" {
    network {
      mode = "bridge"
    }

    service {
      name = "cache"
      port = "6379"

      connect {
        sidecar_service {}
      }
    }

    task "cache" {
      driver = "docker"

      config {
        image = "redis:7"
      }
    }
  }

  group "pinger" {
    network {
      mode = "bridge"
    }

    service {
      name = "pinger"

      connect {
        sidecar_service {
          proxy {
            upstreams {
              destination_name = "cache"
              local_bind_port  = 6379
            }
          }
        }
      }
    }

    task "pinger" {
      driver = "docker"

      config {
        image = "redis:7"
        args  = ["redis-cli", "-r", "-1", "-i", "5", "ping"]
      }
    }
  }
}
)";

int list_templates(Call& call) {
  const auto found = call.api().get("/v1/vars", {{"prefix", std::string(templates_path)}});
  if (!found)
    return call.fail(
        "Error retrieving job templates from the server; unable to read variables at path nomad/job-templates/. "
        "Error: " +
        found.error().text);
  if (items(*found).empty()) return call.fail("No variables in nomad/job-templates");
  call.output("Use nomad job init -template=<template> with any of the following:");
  for (const Json& one : items(*found)) call.output("  " + text(one, "Path").substr(templates_path.size()));
  return 0;
}

}  // namespace

int job_init(Call& call) {
  bool brief = false, lists = false, connect = false;
  std::string name;
  call.flags.add("short", brief, "Write the example without comments.")
      .add("connect", connect, "Write an example job that uses Consul Connect.")
      .add("template", name,
           "Write the job template stored in the \"template\" item of the variable nomad/job-templates/NAME.", "name")
      .add("list-templates", lists, "List the available job templates.");
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes either no arguments or one: <filename>");
  if (lists) return list_templates(call);
  const std::string path = call.args.empty() ? "example.nomad.hcl" : call.args[0];
  if (file_exists(call.io(), path)) return call.fail(fmt::format("Job '{}' already exists", path));
  std::string job(connect ? connect_example : core::jobspec::example_job(brief));
  if (!name.empty()) {
    const auto variable = call.api().get(var_path(std::string(templates_path) + name));
    if (!variable && variable.error().status == 404) return call.fail("Variable not found");
    if (!variable) return call.fail("Error retrieving variable: " + variable.error().text);
    if (!at(*variable, {"Items", "template"}).is_string())
      return call.fail(fmt::format("The variable {}{} has no item \"template\"", templates_path, name));
    job = text(at(*variable, {"Items", "template"}));
  }
  return write_example(call, "job file", path, job);
}

}  // namespace agent::cli
