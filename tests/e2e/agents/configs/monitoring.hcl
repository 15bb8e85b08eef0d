# shows Telemetry/PublishNodeMetrics = true
# warns telemetry.circonus_api_app
data_dir = "/srv/nomad"

client {
  enabled = true
}

telemetry {
  collection_interval        = "15s"
  disable_hostname           = true
  prometheus_metrics         = "true"
  publish_allocation_metrics = true
  publish_node_metrics       = true
  datadog_address            = "localhost:8125"
  circonus_api_app           = "nomad"
}
