# shows Client/Meta/city = "Köln"
# unlike Nomad, which refuses the byte-order mark
data_dir = "/srv/nomad"

client {
  enabled = true
	meta {
		city = "Köln"
	}
}
