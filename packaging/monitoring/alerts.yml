# Alert rules for one region. They expect the scrape job to be named "nomad" (docs/operating/monitoring.md).
groups:
  - name: nomad
    rules:
      - alert: NomadNoLeader
        expr: absent(nomad_nomad_autopilot_healthy)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The cluster has no leader. Tasks keep running, but nothing can be changed."
          description: "Start the servers that are down."
      - alert: NomadAgentDown
        expr: up{job="nomad"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not responding."
          description: "Check the machine and its nomad service."
      - alert: NomadServiceDown
        expr: max by (namespace, exported_job) (nomad_nomad_problems_job_down)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No instance of {{ $labels.exported_job }} is serving."
          description: "Run nomad job status for the cause."
      - alert: NomadRunFailed
        expr: max by (namespace, exported_job) (nomad_nomad_job_runs_last_failed) == 1
        labels: {severity: warning}
        annotations:
          summary: "The last run of {{ $labels.exported_job }} failed or timed out."
          description: "Run nomad job status for the cause."
      - alert: NomadCriticalProblem
        expr: sum by (namespace, exported_job, machine) (nomad_nomad_problems_open{severity="critical"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.exported_job }}{{ $labels.machine }} has a critical problem."
          description: "Run nomad operator problems for the cause."
      - alert: NomadProblem
        expr: >-
          sum by (kind, namespace, exported_job, machine)
          (nomad_nomad_problems_open{severity="warning", kind!~"held|needs-promotion|disk-low|backup-overdue"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The warning {{ $labels.kind }} persists: {{ $labels.exported_job }}{{ $labels.machine }}"
          description: "Run nomad operator problems for the cause."
      - alert: NomadDiskAlmostFull
        expr: max by (machine) (nomad_nomad_problems_open{kind="disk-low"})
        labels: {severity: warning}
        annotations:
          summary: "The data disk of {{ $labels.machine }} is almost full."
          description: "Delete files or enlarge the disk."
      - alert: NomadBackupOverdue
        expr: max by (machine) (nomad_nomad_problems_open{kind="backup-overdue"})
        labels: {severity: warning}
        annotations:
          summary: "The scheduled backup of {{ $labels.machine }} is overdue."
          description: "Run nomad operator problems for the cause."
      - alert: NomadWebhookFailing
        expr: nomad_nomad_problems_webhook_failures > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The problem webhook does not accept notifications."
          description: "Run nomad operator problems for the cause."
      - alert: NomadServerUnhealthy
        expr: nomad_nomad_autopilot_healthy == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A server is down or lags behind."
          description: "Run nomad operator autopilot health to find the server."
      - alert: NomadNoFailureTolerance
        expr: nomad_nomad_autopilot_failure_tolerance == 0 and on (instance) nomad_raft_peers > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One more server failure stops the cluster."
          description: "Bring the missing server back, or add one."
      - alert: NomadLeaderFlapping
        expr: sum(increase(nomad_raft_state_leader[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "The leader keeps changing."
          description: "Check the servers' disks, load and network."
      - alert: NomadDiskStalled
        expr: nomad_nomad_raft_disk_wait_seconds > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is not responding."
          description: "Look for a full or failing disk."
      - alert: NomadSlowCommits
        expr: rate(nomad_raft_commitTime_sum[5m]) / rate(nomad_raft_commitTime_count[5m]) > 250
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Writes take more than 250 ms on average."
          description: "Check the servers' disks and network."
      - alert: NomadDuplicateServer
        expr: increase(nomad_nomad_member_duplicate_id[1h]) + increase(nomad_nomad_member_duplicate_address[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "Two machines claim to be the same server."
          description: "One has a copy of the other's data_dir or configuration. The log names both."
      - alert: NomadSchedulerBacklog
        expr: nomad_nomad_broker_total_ready > 100
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Evaluations arrive faster than they are scheduled."
          description: "Check the leader's CPU, and whether the broker is paused."
      - alert: NomadJobsBlocked
        expr: nomad_nomad_blocked_evals_total_blocked > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Jobs are waiting for capacity."
          description: "Run nomad job status to find them. Add clients, or reduce the jobs' resources."
      - alert: NomadHeartbeatsMissed
        expr: increase(nomad_nomad_heartbeat_invalidate_count[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Clients have missed their heartbeats."
          description: "Run nomad node status to find the clients that are down."
      - alert: NomadAllocationsFailing
        expr: delta(nomad_nomad_job_summary_failed[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Allocations of {{ $labels.exported_job }} are failing."
          description: "See nomad job status, then nomad alloc status."
      - alert: NomadTaskRestarting
        expr: increase(nomad_client_allocs_restart[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "A task of {{ $labels.exported_job }} keeps restarting."
          description: "See nomad alloc logs."
      - alert: NomadTaskOutOfMemory
        expr: increase(nomad_client_allocs_oom_killed[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A task of {{ $labels.exported_job }} ran out of memory."
          description: "Raise memory in its resources block."
      - alert: NomadClientMemoryLow
        expr: nomad_client_host_memory_available / nomad_client_host_memory_total < 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has less than 5% of its memory left."
          description: "Move allocations to other clients, or reserve memory for the system."
      - alert: NomadCertificateExpiring
        expr: nomad_agent_tls_cert_expiration_seconds < 7 * 86400
        labels: {severity: critical}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within a week."
          description: "Replace it, and reload the agent."
      - alert: NomadFileDescriptorsLow
        expr: process_open_fds{job="nomad"} / process_max_fds{job="nomad"} > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running out of file descriptors."
          description: "Raise LimitNOFILE, or find the callers that keep connections open."
