"""The constraints of one slot: its account has consented, and changes as the word says.

Sums over tokens, the inbox and registrations are the contract's to check.
"""

from typing import Final, NamedTuple

from outcry.features.states.lib.signature import check_signature, signature_secrets
from outcry.features.states.types.blocks import AuthorizedSlot
from outcry.features.states.types.ledger import FILLED_BITS, HISTORY_DEPTH, SlotPaths
from outcry.features.states.types.slots import HEAD, TERMS, WORD, Layout, pack
from outcry.primitives.bn254.poseidon import poseidon
from outcry.privacy.circuit import gadgets
from outcry.privacy.circuit.builder import Circuit, Value

_BALANCE_BITS: Final = 80  # within a block, credits can take a balance beyond an amount's 63
_HISTORY: Final[Layout] = {"filled": FILLED_BITS, "rank": HEAD["fence"] + HEAD["number"]}


class _Packed:
    """A secret `value` with the `bits` of each of its fields. Indexing gives a field's value."""

    def __init__(self, circuit: Circuit, name: str, layout: Layout) -> None:
        self.value = circuit.secret(name)
        bits = iter(circuit.fits(f"the {name} has these fields", self.value, sum(layout.values())))
        self.bits = {field: [next(bits) for _ in range(width)] for field, width in layout.items()}

    def __getitem__(self, field: str) -> Value:
        return self.joined(field)

    def joined(self, *fields: str) -> Value:
        """Some fields as one number, the lowest first."""
        bits = [bit for field in fields for bit in self.bits[field]]
        return self.value.circuit.weighted([1 << place for place in range(len(bits))], bits)


class SlotResult(NamedTuple):
    """The state's root after a slot, and the slot's two words."""

    root: Value
    word: Value
    extra: Value


def describe_slot(domain: Value, time_s: Value, root: Value) -> SlotResult:
    """Add one slot to the circuit."""
    circuit = root.circuit
    word, terms = _Packed(circuit, "word", WORD), _Packed(circuit, "order", TERMS)
    extra, key, fence, may_move = map(circuit.secret, ("extra", "key", "fence", "may move"))
    _, is_signed, is_registered, is_inbox = gadgets.cases(*word.bits["source"])
    is_own, _, is_wallet, is_rekey = gadgets.cases(*word.bits["target"])
    is_order, is_forced = is_signed + is_registered, is_inbox * is_wallet
    circuit.either_zero("only the inbox changes a key", is_rekey, 1 - is_inbox)
    sells_nothing = 1 - is_order - is_forced
    circuit.either_zero("only orders and forced withdrawals sell", sells_nothing, word["sold"])

    message = gadgets.poseidon(domain, word.joined(*HEAD), terms.value)
    signer = gadgets.poseidon(*check_signature(is_signed, message), may_move)
    circuit.either_zero("the key is the account's", is_signed, signer - key)
    circuit.either_zero("a broker moves no money", is_signed * (1 - is_own), 1 - may_move)
    circuit.either_zero("the order is the registered one", is_registered, extra - message)
    _check_terms(is_order, word, terms, time_s)
    raised = is_order * (word["fence"] - fence)
    circuit.fits("the order is not behind the fence", raised, HEAD["fence"])

    history = _history_roots(is_order, word, terms["most"])
    balances = _balance_roots(is_own, is_forced, word)
    new_key = circuit.product(is_rekey, extra - key, plus=key)
    old = gadgets.poseidon(key, fence, balances[0], history[0])
    new = gadgets.poseidon(new_key, fence + raised, balances[1], history[1])
    old_root, new_root = gadgets.roots("account", word.bits["account"], [old, new])
    circuit.equal("the account is in the state", old_root, root)
    return SlotResult(new_root, word.value, extra)


def _check_terms(is_order: Value, word: _Packed, terms: _Packed, time_s: Value) -> None:
    fits, got, least = is_order.circuit.fits, word["got"], terms["least"]
    fits("the order has begun", is_order * (time_s - terms["since"]), TERMS["since"])
    fits("the order has not expired", is_order * (terms["until"] - time_s), TERMS["until"])
    surplus = got * terms["most"] - word["sold"] * least
    fits("the price is within the limit", is_order * surplus, WORD["got"] + TERMS["most"])
    fits("all or none is all", terms["whole"] * (got - least), WORD["got"])


def _history_roots(is_order: Value, word: _Packed, most: Value) -> list[Value]:
    """The roots of the account's history before and after the slot."""
    circuit, rank = is_order.circuit, word.joined("number", "fence")
    last, is_new = _Packed(circuit, "history", _HISTORY), circuit.secret("is new")
    ahead = rank - last["rank"]
    circuit.either_zero("an order is new or not", is_new, 1 - is_new)
    circuit.either_zero("only the same order goes on", 1 - is_new, ahead)
    circuit.fits("no newer order has its place", is_order * (ahead - is_new), _HISTORY["rank"])
    filled = circuit.product(1 - is_new, last["filled"], plus=word["sold"])
    circuit.fits("the order is not overfilled", is_order * (most - filled), FILLED_BITS)
    leaf = circuit.product(is_order, rank * 2**FILLED_BITS + filled - last.value, plus=last.value)
    return gadgets.roots("history", word.bits["number"][: 2 * HISTORY_DEPTH], [last.value, leaf])


def _balance_roots(is_own: Value, is_forced: Value, word: _Packed) -> list[Value]:
    """The roots of the account's balances before and after the slot."""
    circuit = is_own.circuit
    sells, buys = circuit.secret("sells"), circuit.secret("buys")
    left, more = sells - word["sold"], circuit.product(is_own, word["got"], plus=buys)
    circuit.fits("the balance suffices", left, _BALANCE_BITS)
    circuit.either_zero("a forced withdrawal takes all", is_forced, left)
    before, after_sale = gadgets.roots("sells", word.bits["sells"], [sells, left])
    before_credit, after = gadgets.roots("buys", word.bits["buys"], [buys, more])
    circuit.equal("both balances are in one tree", after_sale, before_credit)
    return [before, after]


def slot_secrets(domain: int, given: AuthorizedSlot, paths: SlotPaths) -> dict[str, int]:
    """The values of what `describe_slot` asks for."""
    slot = given.slot
    secrets = {"word": slot.word, "order": given.terms, "extra": given.extra}
    secrets |= {"key": paths.key, "fence": paths.fence, "may move": int(given.may_move)}
    secrets["is new"] = int(paths.history.leaf >> FILLED_BITS != slot.rank)
    secrets |= signature_secrets(poseidon(domain, pack(slot, HEAD), given.terms), given.signature)
    for name, place, (leaf, path) in (
        ("history", slot.number, paths.history),
        ("sells", slot.sells, paths.sells),
        ("buys", slot.buys, paths.buys),
    ):
        secrets |= {name: leaf, **gadgets.sibling_secrets(name, place, path)}
    return secrets | gadgets.sibling_secrets("account", slot.account, paths.account)
