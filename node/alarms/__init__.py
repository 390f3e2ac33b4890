"""Watches the third vault, and raises the alarm; see docs/operations/alarms.md.

Validators send in turns, an eighth of the stake at a time, and nobody sends once the window is
extended. Behind another alarm, a differing rollup block gets its own at once, and a missing one
half a window before it would be final. These events are logged:

rollup_suspect      the rollup block `number` has the `verdict` "differs" or "missing"
alarm_ready         an alarm is signed; any wallet can send `data` to the address `to`
alarm_sent          the chain has counted it
alarm_impossible    the vault's tree of validators has no key of this node
window_extended     a tenth of the stake has raised the alarm against `number`
deadline_announced  the vault can soon be stopped, unless it gets the overdue rollup block
watchdog_failed     the node could not check the vault or send its alarm, and tries again
node_halted         the node has stopped, and only watches the vault
"""
