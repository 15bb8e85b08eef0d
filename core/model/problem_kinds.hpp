// The kinds of problems: the name that programs read, and the title, severity and advice that people read.
//
// Code names a row by its key, as in `problem.is("crash-loop")`, and a key without a row does not compile. A key with a
// slash is another wording of the kind before the slash. docs/operating/problems.md lists the kinds.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "core/model/machine_warnings.hpp"

namespace core::model {

enum class ProblemSeverity : std::uint8_t { warning, critical };

/// In `advice` and `cause`, {0} is the name of the job or machine, and {1} is one more fact, such as a warning's value.
struct ProblemKindRow {
  std::string_view key;
  std::string_view title;
  ProblemSeverity severity;  // unless the facts say otherwise
  std::string_view advice{};
  std::string_view cause{};    // empty if the sentence is put together from several facts
  std::string_view warning{};  // the machine warning that reports it

  constexpr std::string_view name() const { return key.substr(0, key.find('/')); }
  constexpr bool is_critical() const { return severity == ProblemSeverity::critical; }
};

namespace problem_kinds {

using enum ProblemSeverity;
namespace reported = machine_warning;

inline constexpr std::string_view hanging_run_advice =
    "If the run hangs, stop it. A group's max_run_duration ends such runs automatically.";
/// For a run that has failed, whatever the kind.
inline constexpr std::string_view retry_advice = R"(To run it again, use "nomad job retry {0}".)";
inline constexpr std::string_view nft_advice =
    "The agent needs root, the package nftables and the kernel's nf_tables modules. It keeps trying.";
inline constexpr std::string_view firewall_advice =
    "Run `ufw allow in on {1}` on that machine, or with firewalld `firewall-cmd --permanent --zone=trusted "
    "--change-interface={1}` and `firewall-cmd --reload`.";
inline constexpr std::string_view certificate_advice = "Replace the certificate, and reload the agent.";
inline constexpr std::string_view ca_advice =
    "Create a new CA, add it to every agent's ca_file, and then replace the certificates.";

inline constexpr ProblemKindRow rows[] = {
    // Tasks and allocations
    {"start-failure", "Cannot start", critical},
    {"template-blocked", "Template is waiting", critical},
    {"task-failed", "Task failed", critical},
    {"task-failed/allocation", "Allocation failed", critical},
    {"task-failed/memory", "Out of memory", critical},
    {"crash-loop", "Crash loop", critical},
    {"crash-loop/memory", "Out of memory", critical},
    {"crash-loop/ended", "Job failed", critical},
    {"restarts", "Failed recently", warning},
    {"restarts/repeated", "Fails repeatedly", warning},
    {"prestart-waiting", "Waiting for a prestart task", warning,
     "If the prestart task should keep running, set sidecar = true in its lifecycle block."},
    {"slow-start", "Slow start", warning},
    {"check-failing", "A check fails", critical},
    {"unhealthy", "Not healthy", critical},
    {"unhealthy/stuck", "Deployment is stuck", warning},
    {"node-unreachable", "Node is unreachable", critical},
    {"engine-unreachable", "Container engine does not respond", critical, "Start the container engine on that node."},
    {"secret-missing", "Secret has no value", warning,
     "Compare the reference with the name of the secret block and with the keys of the secret."},
    {"mount-missing", "Mount has no source", warning,
     "If the task needs files there, create them with a template or an artifact. A relative source is in the task's "
     "directory on the node."},
    {"image-unhealthy", "Image's health check fails", warning,
     "`nomad alloc status` shows its output. Deployments and services follow only the job's check blocks."},

    // Jobs and deployments
    {"unplaced", "Cannot be placed", critical},
    {"service-ended", "Service has ended", critical,
     "Run the job again. Its reschedule block decides whether a failed allocation is replaced."},
    {"stalled", "No progress", warning},
    {"scheduling-failed", "Scheduling failed", critical},
    {"service-unregistered", "Service is not registered", warning,
     R"(Set provider = "nomad" in the service block, or run Consul on the clients.)"},
    {"drain-blocked", "A drain is waiting", warning},
    {"deployment-failed", "Deployment failed", critical},
    {"deployment-paused", "Deployment is paused", warning},
    {"needs-promotion", "Waiting for promotion", warning},
    {"reverted", "Update was reverted", warning,
     "Correct the job and run it again. This warning stays until the job's next version."},
    {"held", "Job is held", warning},

    // Runs and lines
    {"run-timed-out", "Run timed out", critical},
    {"run-cut-off", "Run was cut off", critical},
    {"run-overdue", "Launches are skipped", warning, hanging_run_advice},
    {"run-overdue/no-run", "Launches are skipped", warning},
    {"run-failed", "Last run failed", critical},
    {"line-stalled", "Children wait", warning, hanging_run_advice},
    {"dependency-failed", "Dependency failed", critical},
    {"dependency-missing", "Dependency is missing", warning, "Submit the other job, or correct the dependency block."},

    // HTTPS by host name
    {"host-invalid", "Host name cannot be routed", critical},
    {"host-taken", "Host name is taken", critical},
    {"host-unserved", "Host name has no instance", warning},
    {"host-certificate", "Certificate is not issued", critical},
    {"ingress-disabled", "Ingress is not running", warning},
    {"ingress-package", "Ingress lacks a package", critical},

    // Machines, as the servers see them
    {"node-down", "Node is down", critical, "", R"(Node "{0}" stopped sending heartbeats. {1})"},
    {"node-disconnected", "Node is disconnected", warning, "", R"(Node "{0}" stopped sending heartbeats. {1})"},
    {"node-silent", "Node has not reported", warning,
     "Check its agent, and the network between it and the servers. The leader waits longer than usual before it "
     "replaces the node's allocations, because the machine may still be starting.",
     R"(Node "{0}" has not sent a heartbeat since the leader was elected.)"},
    {"node-impaired", "Node is impaired", critical,
     "Check the free space and the health of the disk with its data directory, and its limit of open files. It "
     "recovers by itself once it can write.",
     R"(Node "{0}" takes no new work: {1}.)"},
    {"agent-stopped", "Agent is stopped", warning, "",
     R"(The agent of node "{0}" is stopped. Its tasks are not watched, and are replaced {1} after the stop. The node )"
     "takes no new work."},
    {"plugin-unhealthy", "Plugin is unhealthy", warning, "", "{1}"},
    {"server-failed", "Server has failed", warning,
     "Check its agent and its network. If it is gone for good, add another server, or run {1}.",
     R"(Server "{0}" does not answer the other servers.)"},
    {"server-failed/stopped", "Server is stopped", warning, "Start its agent before you stop another server.",
     R"(Server "{0}" is stopped, so the region survives one failure less.)"},
    {"server-impaired", "Server is impaired", critical,
     "Check its agent, its disk, its limit of open files and its network. It catches up once they work.",
     R"(Server "{0}" does not keep up: {1}.)"},
    {"scheduling-paused", "Scheduling is paused", warning,
     "Run `nomad operator scheduler set-config -pause-eval-broker=false`.",
     "The evaluation broker is paused, so nothing is placed or replaced."},
    {"certificate-expiring", "Certificate expires soon", warning, certificate_advice,
     R"(The TLS certificate of "{0}" expires at {1}. New connections fail after that.)"},
    {"certificate-expired", "Certificate has expired", critical, certificate_advice,
     R"(The TLS certificate of "{0}" expired at {1}. New connections fail after that.)"},
    {"ca-expiring", "CA expires soon", warning, ca_advice,
     "The CA certificate expires at {1}. No certificate that it has signed is accepted after that."},
    {"ca-expired", "CA has expired", critical, ca_advice,
     "The CA certificate expired at {1}. No certificate that it has signed is accepted after that."},

    // Members of a managed cluster
    {"two-voters", "Only two servers vote", warning,
     "Add a third server: run `nomad cluster token create -server` here, and `nomad cluster join -server` there.",
     "The cluster has two voting servers. If either one fails, the other has no quorum."},
    {"member-without-node", "Member has no node", warning,
     "Start its agent, which must reach the servers' RPC port (TCP 4647 by default). If the machine is gone, or was "
     "reset, run `nomad cluster leave {0}`.",
     R"(Machine "{0}" has a key that works, but no node.)"},
    {"server-not-peer", "Server is not a Raft peer", warning,
     "Start its agent. If the cluster was restored or recovered without it, run `nomad cluster rejoin` on {0}. If it "
     "is gone for good, run `nomad cluster leave {0}`.",
     R"(Machine "{0}" has a server's key, but takes no part in Raft.)"},
    {"removal-unfinished", "Removal is not finished", warning, "Run `nomad cluster leave {0}` again.",
     R"(Server "{0}" has left Raft, but its key still works, and the gossip key cannot be replaced.)"},
    {"renewal-failed/leader", "Certificate renewal has failed", warning,
     "Check the servers' clocks. If the CA cannot sign, replace it with `nomad cluster ca rotate`.",
     "The leader has not renewed {1}."},

    // What machines report about themselves
    {"disk-low", "Disk is almost full", warning,
     "Delete files or enlarge the disk. The machine takes no new work once it is full.",
     R"(The data disk of "{0}" is running out of {1}.)", reported::disk_low},
    {"dns-down", "DNS server is not listening", critical,
     "If the port is in use, `ss -lntup` on that machine shows by which program. Stop it, or change "
     "client.dns.address. The agent tries again every two seconds.",
     R"(The DNS server of "{0}" cannot start, so its tasks may not resolve names: {1}.)", reported::dns_down},
    {"dns-refuses-tasks", "DNS server cannot identify tasks", critical,
     R"(It needs Linux 5.9, the module udp_diag and a writable cgroup v2. Or set client.dns.allow_from = ["{1}"] there, which lets all )"
     "programs of that machine resolve services, and restart its agent.",
     R"(The DNS server of "{0}" cannot tell tasks in the host's network from other programs, so they resolve no )"
     "services.",
     reported::dns_refuses},
    {"firewall-blocks/dns", "Firewall blocks containers", critical, firewall_advice,
     R"(A firewall on "{0}" keeps the containers on {1} from its DNS server, so they resolve no names.)",
     reported::firewall_dns},
    {"firewall-blocks", "Firewall blocks containers", warning, firewall_advice,
     R"(A firewall on "{0}" keeps the containers on {1} from the ports of services on the same machine.)",
     reported::firewall_ports},
    {"ports-open", "Ports are not closed", critical, nft_advice,
     R"(Node "{0}" cannot close the ports of its jobs to hosts outside the cluster: {1}.)", reported::guard_fails},
    {"short-names-fail", "Short names do not work", critical, nft_advice,
     R"(Node "{0}" cannot give its tasks the current instances of services: {1}.)", reported::rules_fail},
    {"no-address", "Node has no address for ports", warning,
     "Bring its network up, which the agent notices. Or name an interface in client.network_interface, and restart "
     "the agent.",
     R"(Node "{0}" cannot run jobs that have ports: {1}.)", reported::no_address},
    {"open-to-public", "Machine is open to the public network", warning,
     R"(Give the ports that must stay public `host_network = "public"`. Then add `listen_on = "advertised"` to )"
     R"(/etc/nomad.d/zz-cluster.hcl there, and restart the agent. With `listen_on = "all"`, only the metrics are closed.)",
     R"(The agent of "{0}", its metrics and the ports of its jobs may be reached at the public address {1}.)",
     reported::open_to_public},
    {"files-outdated", "Tasks run with outdated files", critical,
     "`nomad alloc status` shows the file and the error. The node keeps trying, and applies the change_mode once it "
     "can write.",
     R"(Node "{0}" cannot write the templates or tokens of running tasks, or restart them to apply a change. )"
     "They keep running as they are. Allocations: {1}.",
     reported::file_outdated},
    {"keys-locked", "Root keys are locked", critical, "That server's log has the error of its keyring provider.",
     R"(Server "{0}" cannot decrypt {1} of the root keys, which variables and workload identities need.)",
     reported::keys_locked},
    {"backup-overdue", "Backup is overdue", warning, "", R"(The scheduled backup of server "{0}" is overdue: {1}.)",
     reported::backup_overdue},
    {"backup-not-copied", "Backup is not copied", warning,
     "That server's log has the file's name and the output of server.backup.copy_command. It keeps trying.",
     R"(The command that copies the backups of server "{0}" has failed: {1}.)", reported::backup_not_copied},
    {"webhook-failing", "Webhook is failing", warning,
     "Check telemetry.problem_webhook_url, problem_webhook_format and problem_webhook_token on each server, reload it, "
     "and run `nomad operator webhook test`. The leader keeps trying, and sends no heartbeat meanwhile.",
     R"(Server "{0}" cannot deliver problems to the webhook: {1}.)", reported::webhook_fails},
    {"heartbeat-failing", "Outside heartbeat is failing", warning,
     "Check telemetry.problem_heartbeat_url on each server, reload it, and run `nomad operator webhook test`.",
     R"(Server "{0}" cannot deliver its heartbeat to the outside monitor: {1}.)", reported::heartbeat_fails},
    {"server-superseded", "Server is superseded", critical,
     "To give up that state and make it a server again, run `nomad cluster rejoin` on {0}. To make it the cluster's "
     "state, stop the other servers and run `nomad cluster recover` on {0}.",
     R"(The server of "{0}" has stopped, and keeps its state: {1}.)", reported::superseded},
    {"stale-address", "Address is stale", critical,
     "It takes a new address by itself once it has exactly one on that network. Otherwise run `nomad cluster move "
     "-advertise IP` on {0}.",
     R"(Machine "{0}" advertises {1}, which none of its interfaces has, so the others cannot reach it.)",
     reported::stale_address},
    {"port-closed", "Port between servers is closed", warning,
     "Open it in the firewalls of both machines and between them, in both directions. Until then, the cluster may "
     "not survive the loss of a server.",
     R"(Server "{0}" gets no answer on {1}, although other ports there answer.)", reported::ports_closed},
    {"renewal-failed", "Certificate renewal has failed", warning,
     "Check its disk and its connection to the servers. It keeps trying. `nomad cluster members` shows when the "
     "certificate expires.",
     R"(Machine "{0}" cannot renew its certificate: {1}.)", reported::renewal_failed},
};

}  // namespace problem_kinds

/// A row of the table.
class ProblemKind {
 public:
  // NOLINTNEXTLINE(google-explicit-constructor): a key stands for its row.
  consteval ProblemKind(const char* key)
      : row_(&*std::ranges::find(problem_kinds::rows, std::string_view(key), &ProblemKindRow::key)) {
    static_cast<void>(row_->key.size());  // for a key without a row, this is no constant expression
  }
  explicit constexpr ProblemKind(const ProblemKindRow& row) : row_(&row) {}

  constexpr const ProblemKindRow* operator->() const { return row_; }

 private:
  const ProblemKindRow* row_;
};

}  // namespace core::model
