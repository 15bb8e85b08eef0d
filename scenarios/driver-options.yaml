# Tasks use most driver options, registries require logins, and tasks with invalid options fail before they start.
name: driver-options
about: >
  Driver options are applied before and after an agent restart, and after a reboot. An error that only the driver can
  detect fails the task and leaks nothing.
cluster:
  servers: 1
  clients:
    - count: 1
      meta: {rack: r1}
      machine:
        cores: 8
        cpu_mhz: 16000
        files:
          /etc/seccomp.json: '{"defaultAction": "SCMP_ACT_ALLOW"}'
          /etc/logins.json: '{"auths": {"https://registry.test": {"auth": "c2hvcDpzd29yZGZpc2g="}}, "credHelpers": {"helped.test": "shop"}}'
          /opt/cni/config/shop.conflist: '{"cniVersion": "0.4.0", "name": "shop", "plugins": [{"type": "bridge"}, {"type": "portmap", "capabilities": {"portMappings": true}}]}'
      config:
        client:
          host_network: {inner: {cidr: 10.1.0.0/16, reserved_ports: "22"}}
          reserved: {cpu: 500, memory: 256, reserved_ports: "22,80-90"}
          options: {env.denylist: SECRET, user.denylist: guest, docker.cleanup.image.delay: 1m}
        plugin:
          docker:
            config:
              allow_privileged: true
              allow_caps: [all]
              pids_limit: 100
              extra_labels: [job_name, "task_*", node_id]
              volumes: {enabled: true, selinuxlabel: z}
              auth: {config: /etc/logins.json}
          exec: {config: {denied_host_uids: "1-99,200", allow_caps: [chown, net_bind_service]}}
          qemu: {config: {args_allowlist: [-nodefaults]}}
    - {count: 1, datacenter: dc2}
    - count: 1
      datacenter: dc3
      config: {plugin: {docker: {config: {endpoint: "tcp://10.9.0.1:2376", tls: {cert: /etc/c.pem, key: /etc/k.pem, ca: /etc/ca.pem}}}}}
images:
  shop/slow:1: {pulls_in: 150s}
timeline:
  - {at: 55s, run: jobs/driver-options.nomad}
  - {at: 55s, run: jobs/wrong-options.nomad}
  # The docker driver is listed, although its engine is reached with TLS.
  - {at: 60s, operator: node status -self, on: client-3, says: "= docker,exec,java,qemu,raw_exec"}
  - {at: 220s, restart: clients}
  - {at: 240s, reboot: client-1}
  - {at: 320s, stop: options}
until: 10m
converges: false
expect:
  - {always: job options running = 5, from: 215s, to: 239s}
  - {always: tasks running = 11, from: 215s, to: 239s}
  - {always: tasks running = 11, from: 310s, to: 319s}
  - {at_the_end: tasks running = 0}
  - {at_the_end: job wrong failed = 29}
require: [a container started, a task started in a network of its own]
