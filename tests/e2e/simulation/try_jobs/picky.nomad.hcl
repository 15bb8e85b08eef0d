# Every operator of constraints, and two groups that cannot share a node.
job "picky" {
  constraint {
    attribute = "${meta.features}"
    operator  = "set_contains"
    value     = "ssd, avx2"
  }

  group "search" {
    count = 4

    constraint {
      attribute = "${attr.unique.hostname}"
      operator  = "regexp"
      value     = "^search-[0-9]{2}\\.(east|west)$"
    }
    constraint {
      distinct_property = "${meta.rack}"
    }
    constraint {
      attribute = "${meta.generation}"
      operator  = ">"
      value     = "7"
    }
    constraint {
      attribute = "${meta.generation}"
      operator  = "<="
      value     = "9"
    }
    constraint {
      attribute = "${attr.kernel.version}"
      version   = "> 6.8, < 7"
    }
    constraint {
      attribute = "${attr.driver.docker.version}"
      semver    = ">= 99.1.0"
    }
    constraint {
      attribute = "${attr.cpu.numcores}"
      operator  = ">="
      value     = "32"
    }
    constraint {
      attribute = "${meta.draining}"
      operator  = "is_not_set"
    }
    constraint {
      attribute = "${node.class}"
      value     = "large"
    }

    task "search" {
      driver = "podman"
      config {
        image = "docker://registry.example.com/search:4"
      }
    }
  }

  group "report" {
    count = 2

    constraint {
      attribute = "${node.class}"
      operator  = "!="
      value     = "large"
    }
    constraint {
      attribute = "${attr.cpu.arch}"
      operator  = "set_contains_any"
      value     = "arm64,riscv64"
    }
    constraint {
      attribute = "${meta.owner}"
      operator  = "is_set"
    }
    constraint {
      distinct_hosts = true
    }

    network {
      mode = "cni/reports"
    }

    task "report" {
      driver = "java"
      config {
        jar_path = "local/report.jar"
      }
    }
  }
}
