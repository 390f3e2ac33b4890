"""True slots hold. Each guard is the only one that stops some lie, and no secret is free."""

from functools import cache

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.features.states.lib.statements import EXIT, ExitClaim, piece_statement
from outcry.features.states.types.blocks import (
    LARGE_PIECE,
    SMALL_PIECE,
    AuthorizedSlot,
    build_block,
)
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.slots import WORD, Slot, Source, StateOrder, Target, account_key
from outcry.primitives.bn254 import babyjubjub
from outcry.primitives.bn254.babyjubjub import BASE, IDENTITY, JubjubKey, JubjubSignature
from outcry.primitives.bn254.field import ORDER, unpack_scalars
from outcry.privacy.circuit.witness import solve

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("state-statements")]

DOMAIN, NOW, FUNDS = 7, 1_800_000_000, 10**12
TRADER, BROKERED, WEAK = 0xABCDEF, 4, 6
ORDER_OF_100 = StateOrder(TRADER, 0, 201, 100, 50, number=1_031, until=NOW, since=NOW, fence=2)
PIECE = piece_statement(1)


@cache
def key(account):
    return JubjubKey(account.to_bytes(32))


def signed(sold=60, got=30, signer=None, domain=DOMAIN, **changes):
    order = ORDER_OF_100._replace(**changes)
    signature = key(signer or order.account).sign(order.hash(domain))
    slot = order.slot(Source.KEY, sold, got)
    return AuthorizedSlot(slot, 0, order.terms, signature, order.account != BROKERED)


def registered(**changes):
    slot = ORDER_OF_100.slot(Source.REGISTERED, 60, 30)
    return AuthorizedSlot(slot, ORDER_OF_100.hash(DOMAIN), ORDER_OF_100._replace(**changes).terms)


def entry(target, extra=0, account=TRADER, **fields):
    return AuthorizedSlot(Slot(Source.INBOX, target, account, number=NOW, **fields), extra)


def funded():
    """Three accounts with keys and money. The trader's order has sold 40 of its 100."""
    ledger = StateLedger()
    for account, public in (
        (TRADER, key(TRADER).public),
        (BROKERED, key(BROKERED).public),
        (WEAK, IDENTITY),
    ):
        stored = account_key(public, may_move=account != BROKERED)
        ledger.apply(entry(Target.REKEY, account=account).slot, stored)
        ledger.apply(entry(Target.OWN, account=account, got=FUNDS).slot)
    ledger.apply(ORDER_OF_100.slot(Source.KEY, 40, 20))
    return ledger


def witness(slot, ledger=None):
    block, (piece,) = build_block(ledger or funded(), DOMAIN, NOW, [slot], 1)
    (claim,) = block.claims()
    return claim, PIECE.choose(claim, piece)


def broken(claim, secrets):
    return [name.removeprefix("slot 0: ") for name in solve(PIECE.compile(), claim, secrets).broken]


@cache
def _binding_terms():
    rows = PIECE.compile()
    starts = [guard.start for guard in rows.guards[-2:]]
    terms = [term for term in rows.terms(rows.a) if term[0] in starts]
    return [[term[1:] for term in terms if term[0] == start] for start in starts]


def lie(slot, **changes):
    """The guards against a liar who changes secrets, and publishes whatever follows from them."""
    claim, secrets = witness(slot)
    for name, change in changes.items():
        secrets[f"slot 0: {name.replace('_', ' ')}"] += change
    wires = unpack_scalars(solve(PIECE.compile(), claim, secrets).wires)
    found = (sum(wires[wire] * factor for wire, factor in one) % ORDER for one in _binding_terms())
    return broken([claim.point, *found], secrets)


def forged(public, account=TRADER):
    """A signature that holds if the key counts for nothing."""
    return signed(account=account)._replace(signature=JubjubSignature(public, BASE, 1))


def mirrored(x, y):
    """A signature by the scalar 5, whose nonce is right in one coordinate only."""
    signature = JubjubSignature(
        babyjubjub.multiply(BASE, 5), (BASE[0] * x % ORDER, BASE[1] * y % ORDER), 0
    )
    s = (1 + 40 * signature.challenge(ORDER_OF_100.hash(DOMAIN))) % babyjubjub.SUBGROUP
    ledger = funded()
    ledger.apply(entry(Target.REKEY).slot, account_key(signature.key))
    return broken(*witness(signed()._replace(signature=signature._replace(s=s)), ledger))


def with_claim(**changes):
    claim, secrets = witness(signed())
    return broken(claim._replace(**changes), secrets)


def with_other_top():
    """Shifts the challenge's bits by one. Padding checks no signature that would notice."""
    return lie(PADDING, top_of_the_challenge=pow(2**253, -1, ORDER))


def with_long_challenge():
    """Leaves out the top bit of a challenge that has it."""
    slots = (PADDING._replace(terms=terms) for terms in range(100))
    slot = next(one for one in slots if witness(one)[1]["slot 0: top of the challenge"])
    return lie(slot, top_of_the_challenge=-1)


def with_long_history():
    """Without this guard the prover would choose the rank and the filled amount."""
    ledger = funded()
    ledger.accounts[TRADER].history[0] = 1 << 119
    return broken(*witness(AuthorizedSlot(Slot(account=TRADER)), ledger))


PADDING = AuthorizedSlot(Slot())
TRUTHS = {
    "padding": lambda: PADDING,
    "the rest of an order": signed,
    "a registered order": registered,
    "a transfer": lambda: signed(target=Target.PAYEE, other=BROKERED, buys=0),
    "a withdrawal": lambda: signed(target=Target.WALLET),
    "one token on both sides": lambda: signed(buys=0),
    "all or none": lambda: signed(100, 50, whole=1, number=9),
    "a cancellation": lambda: signed(0, 0, number=2_055, most=0),
    "a fence": lambda: signed(0, 0, fence=2**24 - 1, number=0, most=0),
    "a broker's order": lambda: signed(account=BROKERED),
    "the largest amounts": lambda: signed(1, 2**63 - 1, most=2**63 - 1, least=0, until=2**32 - 1),
    "a deposit to a new account": lambda: entry(Target.OWN, account=2**24 - 1, buys=255, got=1),
    "a forced withdrawal": lambda: entry(Target.WALLET, sold=FUNDS - 40, got=FUNDS - 40),
    "a forced withdrawal of nothing": lambda: entry(Target.WALLET, sells=99, buys=99),
    "a senseless key": lambda: entry(Target.REKEY, ORDER - 1),
}
LIES = {
    "the word has these fields": lambda: lie(signed(), word=1 << 250),
    "the order has these fields": lambda: lie(PADDING._replace(terms=1 << 191)),
    "the history has these fields": with_long_history,
    "only the inbox changes a key": lambda: lie(signed(target=Target.REKEY)),
    "only orders and forced withdrawals sell": lambda: lie(entry(Target.OWN, sold=1)),
    "the key is on the curve": lambda: lie(
        PADDING._replace(signature=JubjubSignature((1, 2), BASE, 0))
    ),
    "the key is not of small order": lambda: lie(forged(IDENTITY, WEAK)),
    "the challenge's top is a bit": with_other_top,
    "the challenge has these bits": with_long_challenge,
    "s has these bits": lambda: lie(signed(), s=1 << 252),
    "the signature holds in x": lambda: mirrored(-1, 1),
    "the signature holds in y": lambda: mirrored(1, -1),
    "the key is the account's": lambda: lie(signed(signer=BROKERED)),
    "a broker moves no money": lambda: lie(signed(account=BROKERED, target=Target.PAYEE)),
    "the order is the registered one": lambda: lie(registered(least=1)),
    "the order has begun": lambda: lie(signed(since=NOW + 1)),
    "the order has not expired": lambda: lie(signed(until=NOW - 1)),
    "the price is within the limit": lambda: lie(signed(got=29)),
    "all or none is all": lambda: lie(signed(whole=1)),
    "the order is not behind the fence": lambda: lie(signed(fence=1, number=8)),
    "an order is new or not": lambda: lie(signed(10, 5), is_new=-1),
    "only the same order goes on": lambda: lie(signed(number=2_055), is_new=-1),
    "no newer order has its place": lambda: lie(signed(100, 50), is_new=1),
    "the order is not overfilled": lambda: lie(signed(61, 31)),
    "the balance suffices": lambda: lie(signed(sells=2)),
    "a forced withdrawal takes all": lambda: lie(entry(Target.WALLET, sold=1, got=1)),
    "both balances are in one tree": lambda: lie(signed(), buys=FUNDS),
    "the account is in the state": lambda: lie(signed(100, 50), history=-40),
    "the digest is that of the words": lambda: with_claim(digest=1),
    "the words are the published ones": lambda: with_claim(value=1),
}


@pytest.mark.parametrize("name", TRUTHS)
def test_a_true_slot_holds_and_leads_to_the_ledgers_root(name):
    assert broken(*witness(TRUTHS[name]())) == []


@pytest.mark.parametrize("guard", LIES)
def test_without_this_guard_a_lie_passes(guard):
    assert LIES[guard]() == [guard]


def test_every_guard_has_its_lie():
    assert {one.name.removeprefix("slot 0: ") for one in PIECE.compile().guards} == set(LIES)


def test_a_signature_holds_for_no_other_order_or_state():
    true = signed()
    others = [true._replace(terms=true.terms + 1), signed(domain=8), forged(key(TRADER).public)]
    others += [
        true._replace(slot=true.slot._replace(**{name: 2})) for name in ("buys", "other", "target")
    ]
    for slot in others:
        assert lie(slot) == ["the signature holds in x", "the signature holds in y"]


def test_every_secret_of_a_slot_changed_alone_is_refused():
    claim, secrets = witness(signed())
    assert [
        name for name, one in secrets.items() if not broken(claim, secrets | {name: one + 1})
    ] == []


def test_a_trade_has_at_most_44000_rows_and_both_sizes_fit_their_domains():
    one, two = PIECE.compile().rows, piece_statement(2).compile().rows
    assert two <= 44_000
    assert SMALL_PIECE * one <= 2**18
    assert LARGE_PIECE * one <= 2**20


def test_pieces_follow_each_other_and_the_words_alone_give_the_root():
    slots = [
        entry(Target.OWN, got=1),
        entry(Target.REKEY, 5, BROKERED),
        signed(2, 1, number=3),
        registered(),
    ]
    block, pieces = build_block(funded(), DOMAIN, NOW, [*slots, signed(2, 1, number=3)], 2)
    statement, reader = piece_statement(2), funded()
    for claim, piece in zip(block.claims(), pieces, strict=True):
        statement.witness(statement.compile(), claim, piece)
    for slot, extra in block.slots():
        reader.apply(slot, extra)
    assert (len(pieces), reader.root) == (3, block.root)


def test_an_exit_proves_one_balance_and_needs_each_guard_and_secret():
    ledger, rows = funded(), EXIT.compile()
    claim = ExitClaim.of(ledger, TRADER, 201)
    secrets, wrong = EXIT.choose(claim, ledger), ["the balance is in the state"]
    assert (claim.units, solve(rows, claim, secrets).broken) == (20, [])
    for name, value in claim._asdict().items():
        assert solve(rows, claim._replace(**{name: value + 1}), secrets).broken == wrong
    for name, value in secrets.items():
        assert solve(rows, claim, secrets | {name: value + 1}).broken == wrong
    again = claim._replace(place=claim.place + 2**32)
    assert solve(rows, again, secrets).broken == ["the place has these bits"]


@given(st.integers(0, 2 ** sum(WORD.values()) - 1))
def test_a_word_is_exactly_its_fields(word):
    assert Slot.of(word).word == word
