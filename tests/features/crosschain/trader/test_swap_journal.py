import time

import pytest

from outcry.client import Wallet
from outcry.features.crosschain.client.faults import SwapJournalInUse, SwapJournalUnwritable
from outcry.features.crosschain.client.journal import SwapJournal
from outcry.features.crosschain.lib.policy import Paying
from tests.features.crosschain.trader.scene import some_terms

NETWORK, TERMS = bytes(32), some_terms()
PAID = {"paying": Paying.SIGNED, "signed": (b"transaction",)}


@pytest.fixture(params=["file", "memory"])
def both(request, tmp_path):
    wallet = Wallet.create()
    if request.param == "file":
        wallet.save(tmp_path / "wallet", "passphrase", light=True)
    return SwapJournal.of(wallet, NETWORK), SwapJournal.of(wallet, NETWORK)


def test_only_the_first_of_two_programs_decides(both):
    first, second = both
    entry = first.begin(TERMS)
    paid = second.change(entry, **PAID)
    with pytest.raises(SwapJournalInUse):
        first.change(entry, paying=Paying.DECLINED)
    assert first.begin(TERMS) == paid


def test_one_call_at_a_time_holds_a_swap(both):
    first, second = both
    with first.holding(TERMS), pytest.raises(SwapJournalInUse), second.holding(TERMS):
        pass
    with second.holding(TERMS):
        assert first.begin(TERMS).paying is Paying.UNSIGNED


@pytest.mark.parametrize(
    "damage",
    [("}", ""), (':"signed"', ':"unsigned"'), ("swap/1", "swap/2"), ("solana:a", "solana:b")],
)
def test_a_damaged_entry_may_have_paid(tmp_path, damage):
    journal = SwapJournal(NETWORK, tmp_path)
    journal.change(journal.begin(TERMS), **PAID)
    [path] = tmp_path.glob("*.json")
    path.write_text(path.read_text().replace(*damage))
    assert journal.begin(TERMS).paying is Paying.UNKNOWN


def test_no_swap_begins_without_its_file(tmp_path):
    (tmp_path / "swaps").write_text("a file in place of the folder")
    with pytest.raises(SwapJournalUnwritable):
        SwapJournal(NETWORK, tmp_path / "swaps").begin(TERMS)


def test_only_swaps_that_ended_long_ago_are_forgotten(tmp_path):
    journal, times = SwapJournal(NETWORK, tmp_path), [0, 1, time.time()]
    for ended_s in times:
        journal.change(journal.begin(some_terms()), ended_s=ended_s)
    journal.prune()
    assert sorted(entry.ended_s for entry in journal.entries()) == times[::2]
