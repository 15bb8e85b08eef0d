# One task on each on-demand EC2 instance.
job "watcher" {
  type = "system"

  constraint {
    attribute = "${attr.platform.aws.instance-life-cycle}"
    value     = "on-demand"
  }

  group "watcher" {
    task "watcher" {
      driver = "raw_exec"

      config {
        command = "/usr/bin/watcher"
        args    = ["${attr.unique.platform.aws.instance-id}"]
      }
    }
  }
}
