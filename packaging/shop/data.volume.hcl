type      = "host"
name      = "data"
plugin_id = "mkdir"

constraint {
  attribute = "${node.unique.name}"
  value     = "node-1"
}

capability {
  access_mode     = "single-node-single-writer"
  attachment_mode = "file-system"
}
