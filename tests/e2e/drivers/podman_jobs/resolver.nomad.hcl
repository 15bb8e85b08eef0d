# A container with a static address in an operator-defined network, a device and an added capability.
job "resolver" {
  group "dns" {
    task "dns" {
      driver = "podman"

      config {
        image        = "docker.io/library/busybox:1"
        network_mode = "lan"
        ipv4_address = "10.90.0.53"
        static_mac   = "02:00:00:00:00:53"
        hostname     = "resolver"
        extra_hosts  = ["router:10.90.0.1"]
        cap_add      = ["NET_ADMIN"]
        devices      = ["/dev/net/tun"]
        init         = true
        args         = ["sh", "-c", "tunctl -t vpn >/dev/null && cat /sys/class/net/eth0/address; exec sleep 1000"]
      }

      service {
        name     = "resolver"
        provider = "nomad"
      }
    }
  }
}
