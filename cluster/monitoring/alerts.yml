# Alerts for Holdfast. Add this file to `rule_files` of Prometheus. The rules need no particular job name.
groups:
  - name: holdfast
    rules:
      # The members compute the problems that `holdfast check` prints. The kinds that are left out here have their own rules below.
      - alert: HoldfastProblem
        expr: max by (job, kind, member, severity) (holdfast_problems{kind!~"leader|alarm|store|member"} or holdfast_problems{kind="member", severity="critical"})
        for: 2m
        annotations:
          summary: "the cluster has a problem of the kind {{ $labels.kind }}{{ with $labels.member }}, at {{ . }}{{ end }}"
          description: "Run `holdfast check`, which says what to do."
      - alert: HoldfastMemberDown
        expr: up == 0 and on (job, instance) present_over_time(holdfast_version[1d])
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not respond"
          description: "Start the member, or replace it if its data is lost. One more failure may stop all writes."
      - alert: HoldfastNoLeader
        expr: holdfast_problems{kind="leader"}
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} knows no leader and cannot write"
          description: "Run `holdfast check`. Start the missing members, or repair the network between them."
      - alert: HoldfastFrequentElections
        expr: increase(etcd_server_leader_changes_seen_total[15m]) >= 4 and on (job, instance) holdfast_version
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has seen four or more leaders in 15 minutes"
          description: "Look for slow disks, lost packets or a lack of processor time. If flushes are always slow, raise --election-timeout."
      - alert: HoldfastWritesFailing
        expr: increase(etcd_server_proposals_failed_total[5m]) > 0 and on (job, instance) holdfast_version
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "writes at {{ $labels.instance }} keep failing"
          description: "Run `holdfast check`. If the cluster is healthy, clients send more than it can write."
      - alert: HoldfastSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.25 and on (job, instance) holdfast_version
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "flushes at {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: "Every write waits for them. Move the data directory to a local SSD that nothing else uses."
      - alert: HoldfastAlarm
        expr: max by (job, member, severity) (holdfast_problems{kind="alarm"})
        annotations:
          summary: "the cluster has a NOSPACE or CORRUPT alarm{{ with $labels.member }}, of {{ . }}{{ end }}"
          description: "Run `holdfast check`, which says how to clear it."
      - alert: HoldfastStoreNearlyFull
        expr: max by (job, member) (holdfast_problems{kind="store"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the store of {{ $labels.member }} has 80 % of its quota or more"
          description: "Writes fail at 100 %. `holdfast check` says what fills it. Delete that, or raise --quota-backend-bytes."
      - alert: HoldfastMemoryNearlyFull
        expr: holdfast_memory_store_bytes / holdfast_memory_store_limit_bytes > 0.85 or process_resident_memory_bytes / (holdfast_memory_limit_bytes > 0) > 0.85
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of what its memory limit allows"
          description: "`holdfast check` says what fills it. Delete that, or give the member more memory."
      - alert: HoldfastAuditRecordsDropped
        expr: increase(holdfast_audit_records_dropped_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has deleted audit records before their age"
          description: "`holdfast audit ranges` shows the range that is full. Raise its --size, or give the busy keys a range of their own."
      - alert: HoldfastDiskNearlyFull
        expr: holdfast_disk_free_bytes < 2 * etcd_mvcc_db_total_size_in_bytes + 256 * 2^20
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left"
          description: "The member needs room for two snapshots and its log. Free disk space, or enlarge the disk."
      - alert: HoldfastDiskDamaged
        expr: increase(holdfast_disk_damage_found_total[1h]) > 0 or holdfast_disk_damage_found_total > holdfast_disk_damage_mended_total
        labels:
          severity: warning
        annotations:
          summary: "the disk of {{ $labels.instance }} has returned damaged data"
          description: "Keep the member running until its log says that the file was replaced. Then test the disk, and replace it if that happens again."
      - alert: HoldfastLogIncomplete
        expr: holdfast_log_entries_missing > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not recover its lost log entries"
          description: "Start the members that are down: they have the entries."
      - alert: HoldfastDiskSetBack
        expr: holdfast_disk_set_back_total > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} was started from an earlier copy of its data directory"
          description: "Find out who restored the disk, and use backups instead. The alert ends when the member is restarted."
      - alert: HoldfastMemberCopied
        expr: increase(holdfast_peer_rejections_total{reason="copy"}[5m]) > 3
        labels:
          severity: warning
        annotations:
          summary: "a copy of the data directory of member {{ $labels.From }} was started"
          description: "Find the copy by its address in the log of {{ $labels.instance }}, and delete it."
      - alert: HoldfastBackupOverdue
        expr: holdfast_backup_overdue > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has missed two backups"
          description: "`holdfast check` prints the cause. Usually --backup-directory is full or not writable."
      - alert: HoldfastBackupCommandFailing
        expr: holdfast_backup_command_failing > 0
        labels:
          severity: warning
        annotations:
          summary: "a backup or log file of {{ $labels.instance }} was not stored elsewhere"
          description: "Read command-output.txt or command-output-log.txt in the member's folder of --backup-directory."
      - alert: HoldfastCertificateExpiring
        expr: holdfast_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.file }} of {{ $labels.instance }} expires within 14 days, or has expired"
          description: "Replace the file; the member needs no restart. `holdfast setup DIRECTORY` renews the certificates that it has made."
      - alert: HoldfastMirrorBehind
        expr: holdfast_mirror_lag_seconds > 60 and holdfast_mirror_silence_seconds <= 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the mirror at {{ $labels.instance }} is {{ $value | humanizeDuration }} behind"
          description: "A takeover would lose the writes of this time. Read the output of `holdfast mirror start`, and check the network between the sites."
      - alert: HoldfastMirrorEnded
        expr: holdfast_mirror_silence_seconds > 60
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the mirror at {{ $labels.instance }} has received nothing for {{ $value | humanizeDuration }}"
          description: "`holdfast mirror start` has ended, or cannot reach the first site. Read its last lines before you start it again. The mirror may be the only copy of the data: do not drop it."
      - alert: HoldfastMirrorIncomplete
        expr: holdfast_mirror_complete == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "the mirror at {{ $labels.instance }} has no complete copy"
          description: "No takeover is possible. Read the output of `holdfast mirror start`."
      - alert: HoldfastTenantNearQuota
        expr: max by (job, prefix) (holdfast_quota_used_percent) >= 90
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "prefix {{ or $labels.prefix `(name hidden)` }} uses {{ $value }} % of its quota"
          description: "Writes that exceed it fail. See `holdfast quota list`. Delete keys, shorten the retention of topics, or raise the limit with `holdfast quota set`."
      - alert: HoldfastConsumerBehind
        expr: min by (job, topic, consumer) (holdfast_consumer_retention_percent >= 50 and holdfast_consumer_overtaken == 0)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the unread messages of consumer {{ or $labels.consumer `(name hidden)` }} fill {{ $value }} % of what topic {{ or $labels.topic `(name hidden)` }} keeps"
          description: "At 100 % they are deleted. Start the consumer or read its output, or raise the limits with `holdfast topic configure`."
      - alert: HoldfastConsumerOvertaken
        expr: min by (job, topic, consumer) (holdfast_consumer_overtaken) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "topic {{ or $labels.topic `(name hidden)` }} has deleted messages that consumer {{ or $labels.consumer `(name hidden)` }} has not processed"
          description: "It has stopped. `holdfast topic reset` lets it go on without them, or with --forget deletes it. For a relay, use `holdfast relay --reset continue`."
