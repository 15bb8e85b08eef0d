#include "core/jobspec/init.hpp"

namespace core::jobspec {
namespace {

constexpr std::string_view brief_text = R"(job "example" {

  group "cache" {
    network {
      port "db" {
        to = 6379
      }
    }

    task "redis" {
      driver = "docker"

      config {
        image          = "redis:7"
        ports          = ["db"]
        auth_soft_fail = true
      }

      resources {
        cpu    = 500
        memory = 256
      }
    }
  }
}
)";

constexpr std::string_view long_text = R"(# A job declares which tasks to run, and how many instances. Submit it with
#
#   nomad job run example.nomad.hcl
#
# and check it with `nomad job status example`. `nomad job plan` shows what a change would do before it is made.
job "example" {
  # Datacenters in which the job may run. * is a wildcard.
  datacenters = ["*"]

  # "service" runs until it is stopped, "batch" until it has succeeded. "system" runs on every node.
  type = "service"

  # Only matching nodes are eligible. List a node's attributes with `nomad node status -verbose <node>`.
  constraint {
    attribute = "${attr.kernel.name}"
    value     = "linux"
  }

  # Tasks of a group run together on one node.
  group "cache" {
    # Number of instances of the group.
    count = 1

    # Each port block allocates a host port for the group. `to` is the port inside the container; without it, and
    # without `static`, both are the same number, which is chosen on the node. Tasks find it in NOMAD_PORT_db.
    network {
      port "db" {
        to = 6379
      }
    }

    # A task that exits is restarted on its node: at most `attempts` times in an `interval`, `delay` apart. Then the
    # allocation fails (mode "fail") and is rescheduled on another node.
    restart {
      attempts = 2
      interval = "30m"
      delay    = "15s"
      mode     = "fail"
    }

    # Disk for logs and files of the group's tasks, in MB.
    ephemeral_disk {
      size = 300
    }

    task "redis" {
      # The task driver: "docker" runs a container, "exec" an isolated process, and "raw_exec" a plain process with
      # the agent's privileges. `nomad node status -verbose <node>` lists the drivers that a node has.
      driver = "docker"

      # Driver settings: the image, and the group's ports to map into the container. `auth_soft_fail`
      # pulls anonymously if registry credentials are unavailable.
      config {
        image          = "redis:7"
        ports          = ["db"]
        auth_soft_fail = true
      }

      # Added to the environment of the task.
      env {
        TZ = "UTC"
      }

      # Log rotation for `nomad alloc logs`: the number of files, and their size in MB.
      logs {
        max_files     = 10
        max_file_size = 10
      }

      # Time between the stop signal and SIGKILL.
      kill_timeout = "5s"

      # Resources to reserve on the node: CPU in MHz and memory in MB.
      resources {
        cpu    = 500
        memory = 256
      }
    }
  }
}
)";

}  // namespace

std::string_view example_job(bool brief) { return brief ? brief_text : long_text; }

}  // namespace core::jobspec
