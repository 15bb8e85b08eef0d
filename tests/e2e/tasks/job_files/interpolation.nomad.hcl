# Interpolates node attributes and runtime variables.
# ends: complete
# log ask: arch (amd64|arm64)
# log ask: node dc1
# log ask: rack r7
# log ask: alloc 0 of interpolation.g\[0\]
# log ask: path /opt/tools:/
job "interpolation" {
  type = "batch"
  group "g" {
    task "ask" {
      driver = "raw_exec"
      env {
        ARCH = "${attr.cpu.arch}"
        RACK = "${meta.rack}"
        PATH = "/opt/tools:${PATH}"
      }
      config {
        command = "/bin/sh"
        args = [
          "-c",
          "echo arch $ARCH; echo node ${node.datacenter}; echo rack $RACK; echo alloc ${NOMAD_ALLOC_INDEX} of ${NOMAD_ALLOC_NAME}; echo path $PATH",
        ]
      }
    }
  }
}
