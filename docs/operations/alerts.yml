# Alerting rules for Prometheus. docs/operations/monitoring.md shows how to use them.
# The scrape job of the nodes must be called "outcry", with an interval of at most 15 s.
groups:
  - name: outcry-agreement
    rules:
      - alert: OutcryNoCommits
        expr: outcry_consensus_height - outcry_consensus_height offset 30s == 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has committed no block for 30 s"
          description: >-
            If all instances report this, the whole network has stopped. Agreement needs more than
            two thirds of the power: find out which validators are down, do not sign, or are not
            linked, and start them. If only this node reports it, it is cut off: look at its peers
            and its log.
      - alert: OutcryRoundsTimeOut
        expr: >-
          rate(outcry_consensus_rounds_timed_out_total[2m])
          / (rate(outcry_consensus_rounds_timed_out_total[2m])
          + rate(outcry_consensus_rounds_certified_total[2m])) > 0.05
          and rate(outcry_consensus_rounds_timed_out_total[2m]) > 0.015
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "More than 5% of the rounds time out on {{ $labels.instance }}"
          description: >-
            One failed leader alone stays below this. Look for leaders that are passed over, then
            for a slow quorum, slow journals, and full queues to peers.
      - alert: OutcryQuorumSlow
        expr: >-
          rate(outcry_consensus_rounds_quorum_delay_seconds_total[5m])
          / rate(outcry_consensus_rounds_certified_timed_total[5m]) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A quorum of votes takes {{ $value | humanizeDuration }} to arrive"
          description: >-
            Rounds time out after 1.5 s. If all instances report this, look for slow journals. If
            only {{ $labels.instance }} does, its connection or its processor is too slow.
      - alert: OutcryEvidenceSeen
        expr: outcry_consensus_evidence > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has proof that a validator signed twice"
          description: >-
            outcry evidence list names the validator as soon as a final block has the proof. If it
            is yours, stop every process with its keys at once, and read docs/operations/backup.md before you
            start one again.
      - alert: OutcryValidatorAccused
        expr: max by (job, validator) (outcry_validator_accused) > 0
        labels:
          severity: critical
        annotations:
          summary: "Final blocks prove that {{ $labels.validator }} signed twice"
          description: >-
            If it is yours, two processes use its keys, or its journal was copied: stop both at
            once, and read docs/operations/backup.md. If it is another operator's, tell them, and add up how
            much power is left: agreement tolerates faults of less than a third.

  - name: outcry-own-validators
    rules:
      - alert: OutcryValidatorJailed
        expr: outcry_own_jailed > 0
        labels:
          severity: critical
        annotations:
          summary: "The validator {{ $labels.instance }} is jailed"
          description: >-
            It signs nothing and earns nothing until you ask for its release. Find the cause with
            outcry score NAME --explain, and repair it. When the node has caught up, run outcry
            validator unjail. If the validator signed twice, read docs/operations/backup.md first.
      - alert: OutcryCheckMissed
        expr: increase(outcry_checks_missed_total[2h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "The attester {{ $labels.instance }} has missed a check"
          description: >-
            It loses pay for this epoch, and its score falls. The entry check_missed in its log has
            the reason. Run outcry doctor, and see whether the node keeps up with the network.
      - alert: OutcryStakeShort
        expr: outcry_own_stake_short > 0
        labels:
          severity: critical
        annotations:
          summary: "The stake of {{ $labels.instance }} is too small"
          description: >-
            With the next election the validator loses its place. The first line of outcry validator
            status shows how much a stake needs. Add the difference with outcry validator top-up.
      - alert: OutcryScoreLow
        expr: outcry_own_score < 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The score of {{ $labels.instance }} is {{ $value | humanizePercentage }}"
          description: >-
            A newcomer has more. A low score costs rewards and power. outcry score NAME --explain
            lists each missed duty and its cost.
      - alert: OutcryGasLow
        expr: outcry_gas_rollups < 10
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has gas for {{ $value }} rollup blocks"
          description: >-
            Without gas it misses its turns at the vault, and all deposits and withdrawals are
            delayed. Send coins of the EVM chain to the account that outcry status shows.
      - alert: OutcryClockWrong
        expr: abs(outcry_consensus_clock_ahead_seconds) > 2
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} is wrong by {{ $value | humanizeDuration }}"
          description: >-
            It differs from the median of the other validators' clocks. Run timedatectl set-ntp
            true, and check that the time servers can be reached. From 5 s on the node may overlook
            another process that signs with its keys.

  - name: outcry-validators
    rules:
      - alert: OutcryNodeDown
        expr: up{job="outcry"} == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: >-
            Check whether its process runs, and read the end of its log. docs/errors.md explains the
            code there. Start the node only on the machine that has its journal, and after exit code
            6 only when you have found the cause.
      - alert: OutcryRestartsOften
        expr: changes(process_start_time_seconds{job="outcry"}[30m]) > 2
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} was started {{ $value }} times in half an hour"
          description: >-
            Its service manager restarts it again and again, and each restart costs votes. The end
            of the log before each start has the reason.
      - alert: OutcryFilesRunOut
        expr: process_open_fds{job="outcry"} / process_max_fds{job="outcry"} > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          description: >-
            When none is left, the node accepts no connection and cannot write snapshots. Raise
            LimitNOFILE of its service, and find out which clients hold so many connections.
      - alert: OutcryNotSigning
        expr: outcry_consensus_signing == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} follows the network but signs nothing"
          description: >-
            Run outcry status: the lines next give the reason. If the consensus key is on another
            machine, check that signer first with outcry signer status. After a journal was imported
            or lost, the validator waits for the next epoch: let it run. If this lasts longer than
            an epoch, no epoch begins (see OutcryNoCommits), or the node does not catch up: look at
            its peers. docs/operations/backup.md has the details.
      - alert: OutcryUpgradeNeeded
        expr: outcry_ledger_protocol_stops_before_epoch > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} stops before epoch {{ $value }}: it needs a newer release"
          description: >-
            A version of the protocol that this program does not know will start then; that is
            certain. Install a release that knows it, and restart the node: see docs/operations/upgrading.md.
      # Only release 0.4.0 has this metric, while it brings an older network to version 10.
      - alert: OutcryUnsafeProtocol
        expr: outcry_ledger_protocol_known_faults > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} runs a version of the protocol with a known theft"
          description: >-
            One trader can take another's money. Have all validators install the newest release,
            and warn the traders: see docs/operations/upgrading.md.
      - alert: OutcryPaused
        expr: outcry_exchange_pauses > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}: a part of the exchange is paused"
          description: >-
            The rest of the exchange goes on. Run outcry status to see what is paused, and report
            block_failed if the node's log has it. docs/operations/recovery.md says how a pause ends.
      - alert: OutcryWithdrawalsHeld
        expr: outcry_exchange_held_withdrawals > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}: withdrawals exceed a token's daily limit"
          description: >-
            A large owner is leaving, or somebody exploits a defect. More is released at midnight
            UTC, so find out which before then: see docs/operations/recovery.md.
      - alert: OutcryMissesVotes
        expr: >-
          quantile by (job, validator) (0.5,
          rate(outcry_validator_missed_votes_total[5m])
          / on (job, instance) group_left ()
          rate(outcry_consensus_rounds_certified_total[5m])) > 0.1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.validator }} misses {{ $value | humanizePercentage }} of the votes"
          description: >-
            At least half of the scraped validators do not receive its votes within ten rounds.
            Check whether it runs, signs and is linked, and then whether its journal is slow. Missed
            votes lower its score.
      - alert: OutcryPassedOver
        expr: max by (job, validator) (outcry_validator_passed_over) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.validator }} has been passed over as leader for ten minutes"
          description: >-
            Its last rounds ended without a certificate. If it votes nevertheless, its proposals
            come too late: look at its journal, its processor and its queues to the others. It leads
            again by itself after at most 4,096 rounds in which it takes part.

  - name: outcry-journal
    rules:
      - alert: OutcryJournalSlow
        expr: >-
          rate(outcry_driver_flush_seconds_total[5m])
          / rate(outcry_driver_flushes_total[5m]) > 0.05
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The journal of {{ $labels.instance }} takes {{ $value | humanizeDuration }} for each flush"
          description: >-
            Every vote waits for a flush. Look for other programs that use the disk. Give the data
            directory a disk of its own, with power loss protection. Never turn flushing off.
      - alert: OutcryJournalLarge
        expr: outcry_journal_bytes > 1073741824
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The journal of {{ $labels.instance }} has {{ $value | humanize1024 }}B"
          description: >-
            At 2 GiB the validator stops. The journal stays small while blocks are executed, so
            check whether execution is behind.
      - alert: OutcryDiskNearlyFull
        expr: outcry_disk_free_bytes / outcry_disk_size_bytes < 0.1 unless outcry_pruning_reserve_bytes > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} is free"
          description: >-
            A validator that cannot write its journal stops. Delete nothing in the data directory.
            Free space elsewhere, lower keep and pinned_gb (docs/operations/storage.md), or stop the node and
            move its whole folder to a larger disk.
      - alert: OutcryPruningInsufficient
        expr: outcry_pruning_missing_bytes > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} lacks {{ $value | humanize }}B of its reserve"
          description: >-
            Pruning cannot free enough, and the node stops when the disk is full. The log event
            disk_space_low has the reason. Delete files of other programs, enlarge the disk, or
            repair the history (docs/operations/storage.md).
      - alert: OutcryIndexerBehind
        expr: outcry_indexer_behind > 1000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The history of {{ $labels.instance }} is {{ $value }} blocks behind"
          description: >-
            Trading goes on, but queries of the history are refused, and blocks are not pruned
            until they are indexed. Look for indexer_failed in the log. Without that event, the
            disk or the history's database is too slow (docs/operations/storage.md).
      - alert: OutcryIndexerFails
        expr: increase(outcry_indexer_failures_total[2m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot write its history"
          description: >-
            Trading goes on, but pruning waits, so the disk may fill up. The log event
            indexer_failed has the reason and the next step (docs/operations/storage.md).
      - alert: OutcryPartFails
        expr: increase(outcry_supervisor_failures_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "a part of {{ $labels.instance }} has failed"
          description: >-
            Blocks go on without it. The log event part_failed names the part and the cause.
            Restart the node if this repeats, and report the defect (docs/operations/node.md).

  - name: outcry-network
    rules:
      - alert: OutcryPeerLags
        expr: quantile by (job, validator) (0.5, outcry_validator_rounds_behind) > 50
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.validator }} is {{ $value }} rounds behind"
          description: >-
            So old is its newest vote on at least half of the scraped validators. Check whether it
            runs and signs, whether the others are linked to it, and whether their queues to it get
            shorter.
      - alert: OutcryPeerNotLinked
        expr: outcry_peer_linked == 0 or outcry_peer_reachable == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no link to {{ $labels.validator }}"
          description: >-
            If many instances have none to {{ $labels.validator }}, it is down or cannot be reached:
            tell its operator. If {{ $labels.instance }} has none to many validators, check its
            firewall. outcry status says why each one cannot be reached.
      - alert: OutcryPeerQueueGrows
        expr: outcry_peer_queue_messages > 4096 or outcry_peer_queue_bytes > 8388608
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot send to {{ $labels.validator }} fast enough"
          description: >-
            At 16,384 messages or 32 MiB the link is dropped and opened again. Compare the bandwidth
            between the two with the panel Traffic with each validator, and check whether {{
            $labels.validator }} is overloaded.

  - name: outcry-execution
    rules:
      - alert: OutcryExecutionBehind
        expr: outcry_consensus_height - outcry_ledger_height > 50
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} executes {{ $value }} blocks behind agreement"
          description: >-
            At this distance the node accepts no orders (E494), and at 512 blocks it stops voting
            too. Check processor and disk. If outcry_sync_failures_total rises, the node may lack
            envelopes that no peer sends: look at its peers.
      - alert: OutcryPricesNotReported
        expr: outcry_oracle_sources == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports no price of {{ $labels.market }}"
          description: >-
            Too few of its sources have a new price, so it misses the duty oracle. Ask this node
            with outcry oracle status, which names the trouble of each source. Check its firewall
            and its clock, and source under [oracle] in node.toml.
      - alert: OutcryPriceNotGood
        expr: outcry_perpetual_price_good == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.market }} has no good price"
          description: >-
            Nobody can open a position there, and liquidations wait. Validators with more than two
            thirds of the power have to report prices that agree. Find those that do not with outcry
            oracle status, and tell their operators.
      - alert: OutcryChainHeadOld
        expr: outcry_observer_head_age_seconds > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sees no recent block of the EVM chain"
          description: >-
            The endpoint answers, but it is frozen or still syncing, or the chain has halted. This
            node sees no new deposits. Compare the endpoint with a block explorer, and add another
            provider's endpoint to [evm] in node.toml.
      - alert: OutcrySettlementFails
        expr: outcry_settlement_failing > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} sees an overdue or refused rollup block"
          description: >-
            Withdrawals wait, and trades since the last rollup block are undone if the vault is
            stopped. A restart does not help. Run outcry status for the cause and the next step.
      - alert: OutcryTokenUnpayable
        expr: outcry_settlement_unpayable_tokens > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The vault cannot pay {{ $value }} of its tokens"
          description: >-
            A token is frozen in the vault, or the vault holds less of it than it owes. Run outcry
            status for its name, ask its issuer, and vote to pause its markets.
      - alert: OutcryRollupForged
        expr: outcry_anchor_forged > 0
        labels:
          severity: critical
        annotations:
          summary: "The vault has accepted a forged rollup block, number {{ $value }}"
          description: >-
            If nodes with other endpoints report it too, the validators' keys were stolen. Alert all
            operators, and leave the validators running, so that they can dispute it. Then follow
            docs/operations/keys.md, Forged blocks.
      - alert: OutcryRollupUnknown
        expr: outcry_anchor_unknown > 0
        labels:
          severity: critical
        annotations:
          summary: "The vault has rollup block {{ $value }}, which {{ $labels.instance }} has not cut"
          description: >-
            Run outcry status on other nodes. If they do not report it, this node is cut off from
            the network. If all do, the block is forged: follow docs/operations/keys.md, Forged
            rollup blocks.
      - alert: OutcryAlarm
        expr: outcry_watchdog_undecided > 0
        labels:
          severity: critical
        annotations:
          summary: "Rollup block {{ $value }} is in doubt, and needs your decision"
          description: >-
            Unless operators confirm before its deadline, the vault pays by it. Run outcry
            settlement alarms on the node's machine, and follow docs/operations/alarms.md.
      - alert: OutcryDeadlineAnnounced
        expr: outcry_watchdog_announced == 1
        labels:
          severity: critical
        annotations:
          summary: "A missed deadline was announced, and the vault can soon be stopped"
          description: >-
            The exchange ends unless the vault gets the overdue rollup block within the grace
            period. Run outcry doctor for the time and the cause.
      - alert: OutcryWatchdogFailing
        expr: outcry_watchdog_failing == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot check the vault, or cannot send its alarm"
          description: >-
            Its stake does not defend the vault meanwhile. Look for watchdog_failed in the log, and
            check gas and endpoints with outcry doctor.
      - alert: OutcryChainUnreachable
        expr: outcry_observer_reachable == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot reach the EVM chain"
          description: >-
            Trading continues. Deposits are credited and withdrawals are committed only while
            validators with more than two thirds of the power see the chain. Check the endpoints in
            [evm] of node.toml with outcry doctor.
      - alert: OutcryRollupsNotCommitted
        expr: >-
          outcry_rollups_pending > 0
          and outcry_anchor_committed - outcry_anchor_committed offset 1h == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} rollup blocks wait, and the vault has received none for an hour"
          description: >-
            After the vault's silence_s, anyone can end the exchange for ever. If
            outcry_rollups_complete is 0, signatures are missing: ask the operators of all present
            and former validators to start their nodes. Otherwise no validator can send: look for
            rollup_not_sent in the logs, and check the endpoints in [evm] and the gas of the
            validators' EVM accounts.

  - name: outcry-pool
    rules:
      - alert: OutcryProofsWrong
        expr: delta(outcry_pool_wrong_proofs[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "Blocks had wrong proofs of private payments"
          description: >-
            Each was refused, and cost its relayer a bond. Nodes check a proof before they relay
            it, so somebody tries something, or proves with other keys. Wrong proofs count against
            the pool's rate: if payments are refused with E130, tell the other operators.
      - alert: OutcryPoolDrains
        expr: outcry_pool_hidden_units / max_over_time(outcry_pool_hidden_units[1h]) < 0.9
        labels:
          severity: warning
        annotations:
          summary: "A tenth of the pool's {{ $labels.token }} has left within an hour"
          description: >-
            In a small pool one owner can do that. In a large one somebody may forge proofs, and
            takes all that may leave each day. Compare the withdrawals in /v1/pool/entries with
            the shieldings. If you doubt them, tell the other operators and the owners of notes.
      - alert: OutcryPositionsLate
        expr: outcry_watch_late > 0
        labels:
          severity: warning
        annotations:
          summary: "Private positions have been weak for a minute, and nobody liquidates them"
          description: >-
            Lenders lose money, and after ten minutes the positions are published. Look for
            not_liquidating and proposal_failed in the log: the node needs the proving keys under
            [pool], and a free bond in its account.
      - alert: OutcryWatchKeyMissing
        expr: outcry_watch_lacks_key == 1 and outcry_consensus_signing == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot read private positions"
          description: >-
            Look for watch_report_refused in the log: the account of the node's EVM key needs a
            deposit. If all validators lack the key, too few of them take part: see docs/trading/loans.md.

  - name: outcry-proven
    rules:
      - alert: OutcryProvenBacklog
        expr: max(outcry_proven_backlog_share) > 0.8 or max(outcry_proven_backlog_seconds) > 2100
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Proven markets will soon wait for proofs"
          description: >-
            outcry proven status shows the blocks. If they are not committed, check the validators'
            bonds and gas. If they are not proved, add provers.
      - alert: OutcryProvenDeadline
        expr: min(outcry_proven_deadline_seconds) < 1800
        labels:
          severity: critical
        annotations:
          summary: "A committed block has less than half an hour left for its proof"
          description: >-
            Then its trades are undone, and its committer loses the bond. Look for prover_failed in
            the log, and start provers on any validator.
      - alert: OutcryProvenBondMissing
        expr: outcry_proven_has_bond == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no bond for proven markets"
          description: >-
            It commits no blocks, and never posts a bond by itself. If it has lost one, repair its
            provers first. Then run: outcry proven bond --config node.toml --post
      - alert: OutcryProvenRevert
        expr: max(delta(outcry_proven_reverts[1h])) > 0
        labels:
          severity: critical
        annotations:
          summary: "Blocks of proven markets were reverted"
          description: >-
            Their trades are void, and a bond is lost. Find out with the other operators why nobody
            has proved the first of them.
      - alert: OutcryProvenForeignBlock
        expr: max(outcry_proven_foreign_block) == 1
        labels:
          severity: critical
        annotations:
          summary: "The proven state has a block that the exchange has not made"
          description: >-
            Somebody may have the anchor keys of a quorum, which also control the vault. Tell the
            other operators at once. Proven markets wait until the block is reverted.
      - alert: OutcryProvenDutiesFail
        expr: outcry_proven_troubles > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} fails in its duties for proven markets"
          description: >-
            Look for proven_duty_failed in the log. It has the reason and the next step.

  - name: outcry-funds
    rules:
      - alert: OutcryTicketsExpire
        expr: max by (fund) (outcry_funds_expired_tickets) > 0
        labels:
          severity: warning
        annotations:
          summary: "Tickets of fund {{ $labels.fund }} expire without a batch"
          description: >-
            No money is lost. outcry fund monitor shows the queue. An allocation of the treasury
            may attract more owners to it.
      - alert: OutcryFundSizeRare
        expr: max by (fund) (outcry_funds_rare_sizes) > 0
        labels:
          severity: warning
        annotations:
          summary: "A size of fund {{ $labels.fund }} has fewer than 10 purchases"
          description: >-
            Its redemptions are easy to link to its purchases. outcry fund monitor shows the size;
            one batch of its queue ends this alert.
      - alert: OutcryFundDrains
        expr: max by (fund) (outcry_funds_outflow_percent) >= 10
        labels:
          severity: warning
        annotations:
          summary: "A tenth of fund {{ $labels.fund }} was redeemed within an hour"
          description: >-
            In a small fund one owner can do that. In a large one somebody may forge proofs:
            compare the redemptions in /v1/pool/entries with the purchases, and tell the other
            operators.
      - alert: OutcryFundLimitReached
        expr: max by (fund) (outcry_funds_limit_percent) >= 90
        labels:
          severity: critical
        annotations:
          summary: "Redemptions have nearly used up the daily limit of fund {{ $labels.fund }}"
          description: >-
            If you suspect forged proofs, vote to pause the feature notes before midnight UTC: see
            docs/operations/recovery.md.
      - alert: OutcryTreasuryEmpty
        expr: max(outcry_funds_treasury_empty) == 1
        labels:
          severity: warning
        annotations:
          summary: "The treasury has run out of a token"
          description: >-
            Queues go on, but tickets pay their own fee or get no interest. Look at
            outcry fund treasury show, and ask its signers to deposit or to rebalance.
