# Included by other scenarios: the cluster of generated.yaml, whose machines have an external driver and a few devices.
include: generated.yaml
cluster:
  machine:
    drivers: [lxc]
    devices:
      nvidia/gpu/T4: {count: 1..3, attributes: {memory: 16 GiB, driver: stable}}
      nvidia/gpu/A100: {count: 0..2, attributes: {memory: 40 GiB, ecc: true}}
      amd/fpga/U250: {count: 0..1}
