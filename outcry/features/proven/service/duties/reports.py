"""Decides what a validator reports: what the chain has, and the exchange lacks."""

from collections.abc import Iterator, Sequence
from itertools import islice
from typing import Final

from outcry.exchange.types.reports import ValidatorReport
from outcry.exchange.types.scopes import NOBODY
from outcry.features.proven.rules.feature import CONDITION, NEXT_STATES, Proven
from outcry.features.proven.rules.head import ProvenHead
from outcry.features.proven.service.duties.views import (
    BuiltHeader,
    ConfirmedView,
    HeadView,
    LedgerPosition,
)
from outcry.features.proven.types.reports import (
    REPORTED_ENTRIES_MAX,
    ProvenBlockReport,
    ProvenConditionReport,
    ProvenHeadReport,
    ProvenInboxReport,
    ProvenTurnReport,
)
from outcry.features.proven.types.terms import ProvenCondition

REPORTS_ITEMS_MAX: Final = 8  # of each kind in one step; the others follow


def reports_due(proven: Proven, operator: bytes, chain: ConfirmedView) -> list[ValidatorReport]:
    """The reports that the exchange has not got from this operator yet."""
    kinds = _of_condition, _of_blocks, _of_inbox
    return [
        report
        for kind in kinds
        for report in islice(kind(proven, operator, chain), REPORTS_ITEMS_MAX)
    ]


def head_reports_due(
    rules: ProvenHead,
    operator: bytes,
    head: HeadView,
    built: Sequence[BuiltHeader],
    turns: Sequence[ProvenTurnReport],
) -> list[ValidatorReport]:
    """The reports about the chain's head that the exchange has not got from this operator yet."""
    final = head.outline.final, head.outline.roots[0]
    proved = next((block.serial for block in built if (block.number, block.root) == final), 0)
    facts: list[ProvenHeadReport | ProvenTurnReport] = [ProvenHeadReport(proved), *turns]
    return [*islice((one for one in facts if rules.lacks(operator, one)), REPORTS_ITEMS_MAX)]


def _condition(chain: ConfirmedView) -> ProvenCondition:
    if chain.outline.is_closed:
        return "closed"
    return "foreign_block" if len(chain.commits) > chain.standing else "running"


def _of_condition(
    proven: Proven, operator: bytes, chain: ConfirmedView
) -> Iterator[ValidatorReport]:
    ledger, found = proven.operated(), _condition(chain)
    if found == "foreign_block" and LedgerPosition.of(ledger).serials != chain.position.serials:
        return  # the exchange may have cut that very block since
    known = proven.conditions.of(CONDITION, operator) or ledger.condition
    if ledger.condition != "closed" and found != known:
        yield ProvenConditionReport(ledger.terms.location, found)


def _of_blocks(proven: Proven, operator: bytes, chain: ConfirmedView) -> Iterator[ValidatorReport]:
    ledger = proven.operated()
    wanted = {block.serial: NEXT_STATES[block.state] for block in ledger.backlog.cut}
    for report in _block_facts(chain, ledger.condition):
        is_new = proven.blocks.of(report.block, operator) != report
        if is_new and report.state in wanted.get(report.block, ()):
            yield report


def _block_facts(chain: ConfirmedView, condition: ProvenCondition) -> Iterator[ProvenBlockReport]:
    """All that is true of the cut blocks. A reverted one is always too old for another commit."""
    standing = chain.standing
    for own, found in zip(chain.built[:standing], chain.commits, strict=False):
        yield ProvenBlockReport(own.serial, "committed", found.committer)
        if found.prover:
            yield ProvenBlockReport(own.serial, "proved", found.prover)
    for own in chain.built[standing : standing + 1]:
        # Until the exchange knows of a closing, it would consume the block's entries again.
        if condition == "closed" if chain.outline.is_closed else own.is_too_old(chain.time_s):
            yield ProvenBlockReport(own.serial, "void", NOBODY)


def _of_inbox(proven: Proven, operator: bytes, chain: ConfirmedView) -> Iterator[ValidatorReport]:
    ledger = proven.operated()
    covered = ledger.entries
    for at, entry in enumerate([] if chain.outline.is_closed else chain.entries):
        index = chain.position.entries + at
        if index >= covered and proven.entries.of(index, operator) != entry:
            entries = chain.entries[at : at + REPORTED_ENTRIES_MAX]
            covered = index + len(entries)
            yield ProvenInboxReport(ledger.terms.location, index, entries)
