#include "core/api/overview/warning_problems.hpp"

#include <fmt/format.h>

#include "core/model/machine_warnings.hpp"

namespace core::api {

std::span<const WarningKind> warning_kinds() {
  using namespace model::machine_warning;
  constexpr bool critical = true;
  static constexpr WarningKind kinds[] = {
      {disk_low, "disk-low", "Disk is almost full", !critical, R"(The data disk of "{0}" is running out of {1}.)",
       "Delete files or enlarge the disk. The machine takes no new work once it is full."},
      {dns_down, "dns-down", "DNS server is not listening", critical,
       R"(The DNS server of "{0}" cannot start, so its tasks may not resolve names: {1}.)",
       "If the port is in use, `ss -lntup` on that machine shows by which program. Stop it, or change "
       "client.dns.address. The agent tries again every two seconds."},
      {dns_refuses, "dns-refuses-tasks", "DNS server cannot identify tasks", critical,
       R"(The DNS server of "{0}" cannot tell tasks in the host's network from other programs, so they resolve no )"
       "services.",
       R"(It needs Linux 5.9, the module udp_diag and a writable cgroup v2. Or set client.dns.allow_from = ["{1}"] there, which lets all )"
       "programs of that machine resolve services, and restart its agent."},
      {no_address, "no-address", "Node has no address for ports", !critical,
       R"(Node "{0}" cannot run jobs that have ports: {1}.)",
       "Bring its network up, which the agent notices. Or name an interface in client.network_interface, and restart "
       "the agent."},
      {open_to_public, "open-to-public", "Machine is open to the public network", !critical,
       R"(The agent of "{0}", its metrics and the ports of its jobs may be reached at the public address {1}.)",
       R"(Give the ports that must stay public `host_network = "public"`. Then add `listen_on = "advertised"` to )"
       R"(/etc/nomad.d/zz-cluster.hcl there, and restart the agent. With `listen_on = "all"`, only the metrics are closed.)"},
      {file_outdated, "files-outdated", "Tasks run with outdated files", critical,
       R"(Node "{0}" cannot write the templates or tokens of running tasks, or restart them to apply a change. )"
       "They keep running as they are. Allocations: {1}.",
       "`nomad alloc status` shows the file and the error. The node keeps trying, and applies the change_mode once it "
       "can write."},
      {keys_locked, "keys-locked", "Root keys are locked", critical,
       R"(Server "{0}" cannot decrypt {1} of the root keys, which variables and workload identities need.)",
       "That server's log has the error of its keyring provider."},
      {backup_overdue, "backup-overdue", "Backup is overdue", !critical,
       R"(The scheduled backup of server "{0}" is overdue: {1}.)", ""},
      {backup_not_copied, "backup-not-copied", "Backup is not copied", !critical,
       R"(The command that copies the backups of server "{0}" has failed: {1}.)",
       "That server's log has the file's name and the output of server.backup.copy_command. It keeps trying."},
      {superseded, "server-superseded", "Server is superseded", critical,
       R"(The server of "{0}" has stopped, and keeps its state: {1}.)",
       "To give up that state and make it a server again, run `nomad cluster rejoin` on {0}. To make it the cluster's "
       "state, stop the other servers and run `nomad cluster recover` on {0}."},
      {stale_address, "stale-address", "Address is stale", critical,
       R"(Machine "{0}" advertises {1}, which none of its interfaces has, so the others cannot reach it.)",
       "It takes a new address by itself once it has exactly one on that network. Otherwise run `nomad cluster move "
       "-advertise IP` on {0}."},
      {ports_closed, "port-closed", "Port between servers is closed", !critical,
       R"(Server "{0}" gets no answer on {1}, although other ports there answer.)",
       "Open it in the firewalls of both machines and between them, in both directions. Until then, the cluster may "
       "not "
       "survive the loss of a server."},
      {renewal_failed, "renewal-failed", "Certificate renewal has failed", !critical,
       R"(Machine "{0}" cannot renew its certificate: {1}.)",
       "Check its disk and its connection to the servers. It keeps trying. `nomad cluster members` shows when the "
       "certificate expires."},
  };
  return kinds;
}

Problem warning_problem(const std::string& machine, const WarningKind& kind, const std::string& value) {
  return {.kind = kind.kind,
          .title = kind.title,
          .is_critical = kind.is_critical,
          .cause = fmt::format(fmt::runtime(kind.cause), machine, value),
          .facts = {.advice = fmt::format(fmt::runtime(kind.advice), machine, value)},
          .root_key = fmt::format("{}\n{}", kind.key, machine)};
}

}  // namespace core::api
