type      = "csi"
name      = "ledger"
id        = "ledger"
plugin_id = "storage"

capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}
