type      = "host"
name      = "dumps"
plugin_id = "mkdir"

constraint {
  attribute = "${node.unique.name}"
  value     = "node-2"
}

capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}
