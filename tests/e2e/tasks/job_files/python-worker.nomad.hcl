# Runs a script from the job file with the host's Python interpreter.
# ends: complete
# log work: sum of squares 30
job "python-worker" {
  type = "batch"
  group "g" {
    task "work" {
      driver = "raw_exec"
      template {
        destination = "local/work.py"
        data        = <<EOF
import os
print("sum of squares", sum(n * n for n in range(int(os.environ["N"]))))
EOF
      }
      env {
        N = 5
      }
      config {
        command = "/usr/bin/python3"
        args    = ["-u", "local/work.py"]
      }
    }
  }
}
