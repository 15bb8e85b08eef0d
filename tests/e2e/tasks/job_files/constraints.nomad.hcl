# A job with constraints and affinities.
# ends: running 2
job "constraints" {
  datacenters = ["dc1", "dc2"]

  constraint {
    attribute = "${attr.kernel.name}"
    value     = "linux"
  }

  constraint {
    attribute = "${meta.rack}"
    operator  = "regexp"
    value     = "^r[0-9]+$"
  }

  group "g" {
    count = 2

    affinity {
      attribute = "${node.datacenter}"
      value     = "dc1"
      weight    = 75
    }

    spread {
      attribute = "${node.datacenter}"
    }

    task "t" {
      driver = "raw_exec"
      config {
        command = "sleep"
        args    = ["3600"]
      }
    }
  }
}
