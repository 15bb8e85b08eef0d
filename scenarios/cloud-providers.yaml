# Clients in each cloud read their attributes, keep them over a reboot without the service, and read them again on SIGHUP.
name: cloud-providers
about: The attributes and links are those of Nomad's fingerprinters. A client whose options deny the fingerprint has none.
cluster:
  servers: 1
  clients:
    - {name: aws, machine: {cloud: aws}, config: {client: {cloud: aws}}}
    - {name: azure, machine: {cloud: azure}, config: {client: {cloud: azure}}}
    - {name: digitalocean, machine: {cloud: digitalocean}, config: {client: {cloud: digitalocean}}}
    - {name: gce, machine: {cloud: gce}, config: {client: {cloud: gce}}}
    - {name: denied, machine: {cloud: aws}, config: {client: {cloud: aws, options: {fingerprint.denylist: env_aws}}}}
timeline:
  - &aws
    at: 22s
    operator: &node "node status -self -t '{{.Attributes}} {{.Links}}'"
    on: aws
    says:
      - " platform.aws.instance-type:m5.large"
      - " platform.aws.placement.availability-zone:us-east-1a"
      - " unique.platform.aws.instance-id:aws"
      - aws.ec2:us-east-1a.aws
    omits: public-ipv4
  - at: 22s
    operator: *node
    on: azure
    says: [" platform.azure.location:eastus", " platform.azure.vm-size:Standard_D2s_v5", " unique.platform.azure.id:azure", "[azure:azure]"]
  - at: 22s
    operator: *node
    on: digitalocean
    says: [" platform.digitalocean.region:nyc3", "[digitalocean:digitalocean]"]
  - &gce
    at: 22s
    operator: *node
    on: gce
    says: [" platform.gce.machine-type:e2-medium", " platform.gce.zone:us-central1-a", " unique.platform.gce.id:gce", "[gce:gce]"]
  - {at: 22s, operator: *node, on: denied, omits: platform.aws}
  - {at: 23s, trouble: metadata, fails: 100%, for: 18s}
  - {at: 24s..26s, reboot: gce, for: 1s}
  - {at: 24s..26s, reload: aws}
  - {<<: *gce, at: 40s}
  - {<<: *aws, at: 40s}
  # An item that keeps failing is skipped, but keeps its value.
  - {at: 42s, trouble: metadata, on: aws, fails: 60%, for: 18s}
  - {at: 43s, reload: aws}
  - {<<: *aws, at: 59s}
until: 60s
expect:
  - {logs: starting before the cloud's metadata service has responded}
require: [a node registered]
