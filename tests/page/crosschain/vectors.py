"""A swap's keys, proofs and moves as Python has them, for web/protocol/test/crosschain."""

from itertools import product

from eth_account import Account
from msgspec.structs import replace

from outcry.features.crosschain.client.chains.evm_endpoints import EvmTransfer
from outcry.features.crosschain.lib.policy import Paying, Payment, SwapEvidence, next_move
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.types.actions import OpenLock, PublishQuotes, SetSolverBond
from outcry.features.crosschain.types.locks import COUNTER, LockGap, SwapLock
from outcry.features.crosschain.types.messages import RelayedRefusal, RelayedRequest, refusal_digest
from outcry.features.crosschain.types.quotes import QuoteSheet, SolverQuote
from outcry.features.crosschain.types.terms import LockTerms
from outcry.primitives import codec
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.merkle import MerkleTree
from outcry.primitives.secp256k1 import EvmKey, checksum_address
from tests.page.loan_vectors import signed_state
from tests.page.vectors import HASH, LARGE, OWNER, OWNER_SECRET, SECRET, geneses, shown

GENESIS, SOLVER = geneses()[1], EvmKey(SECRET)
NETWORK, TOKEN = GENESIS.network_id(), GENESIS.exchange.tokens[1]
ASSET, ADDRESS = checksum_address(b"\xab" * 20), checksum_address(OWNER.address)
ELSEWHERE = "eip155:8453", ASSET, str(10**30), "7", ADDRESS
TERMS = LockTerms(
    "withdrawal", OWNER.address, SOLVER.address, 1, 10**18, *ELSEWHERE, 1_000, 2**41, HASH
)
OWN, THEIRS = KeyShare(NETWORK, OWNER, TERMS), KeyShare(NETWORK, SOLVER, TERMS)
LOCK = SwapLock(OWN.lock_id, TERMS, OWN.point, THEIRS.point, 5, LARGE)
TAKEN = replace(LOCK, status="taken", share=THEIRS.take().share)
GAP = LockGap(b"", b"\xff" * 33)
REQUEST = OWN.request(Domain(31_337, NETWORK), TOKEN)
DEPOSIT = SolverQuote("deposit", 1, TERMS.chain, ASSET, 100, LARGE, str(3 * LARGE + 9), 11, "0")
QUOTES = [DEPOSIT, replace(DEPOSIT, direction="withdrawal", gas="7")]
UNSIGNED = QuoteSheet(SOLVER.address, QUOTES, 9, bytes(65))
SHEET = replace(UNSIGNED, signature=SOLVER.sign(UNSIGNED.digest(NETWORK)))
ACTIONS = [
    SetSolverBond(LARGE),
    PublishQuotes(SHEET),
    OpenLock(REQUEST, THEIRS.proven(), LARGE),
    OWN.step(LOCK, "confirm"),
    OWN.take(),
]


def wire(record):
    return shown(codec.encode(record))


def moves():
    """The first letters of each lock's moves, by time, side, payment, paying, backing out."""
    quarters = [250, 500, 750, 1_000, 1_750, 3_500, 5_250, 6_250, 7_000, 7_750, 8_000, 8_750]
    ends = [*quarters, 9_000, 13_250, 15_000]
    times = [(5 + end - early, 0, age) for end in ends for early, age in ((1, 0), (0, 0))]
    times += [(5, 0, end) for end in (250, 3_500)]
    times += [
        (5, TERMS.expires_ms + late - 1, age) for late in (120_000, 240_000) for age in (0, 1)
    ]
    locks = [TAKEN, replace(TAKEN, status="taken_back"), replace(LOCK, status="returned")] + [
        replace(LOCK, terms=replace(TERMS, direction=direction), decision=decision)
        for direction in ("deposit", "withdrawal")
        for decision in ("undecided", "confirmed", "cancelled")
    ]
    cases = [
        (side, SwapEvidence(clock_ms, time_ms, payment, paying, age_ms, backs_out))
        for clock_ms, time_ms, age_ms in times
        for side, payment, paying in product(("owner", "payer"), Payment, Paying)
        for backs_out in (False, True)
    ]
    found = {wire(lock): "".join(next_move(lock, *case)[:2] for case in cases) for lock in locks}
    return {"times": times, "locks": found}


def proof(record, late_ms=0):
    """A lock or a gap in a state that was signed `late_ms` after the terms expired."""
    tree = MerkleTree()
    tree.update({3: HASH, 18: record.leaf(NETWORK)})
    path = [[*map(shown, row)] for row in tree.proof(18)]
    locks, gaps = (HASH, tree.root) if isinstance(record, LockGap) else (tree.root, HASH)
    state = signed_state([COUNTER, locks, 77, TERMS.expires_ms + late_ms, gaps])
    return {"state": state, "record": wire(record), "index": 18, "path": path}


def sweep(asset):
    fields = {"chainId": 8453, "nonce": 1, "gas": 60_000, "gasPrice": 10**9}
    fields |= EvmTransfer(asset, ADDRESS, 10**30).fields()
    return shown(bytes(Account.sign_transaction(fields, OWN.joint_key(TAKEN)).raw_transaction))


def vectors():
    refusal = SOLVER.sign(refusal_digest(NETWORK, LOCK.id, "stock"))
    sent = 1, 99, 100, 333, 334, 10**9, LARGE, LARGE + 1, 4 * LARGE
    return {
        "keys": {"network": shown(NETWORK), "wallet": shown(OWNER_SECRET)},
        "token": {"symbol": TOKEN.symbol, "decimals": TOKEN.decimals},
        "request": wire(RelayedRequest(REQUEST, b"")),
        "refusal": wire(RelayedRefusal(LOCK.id, "stock", refusal)),
        "sheet": wire(SHEET),
        "received": {n: [str(DEPOSIT.units_for(n)), str(DEPOSIT.payment_for(n))] for n in sent},
        "proof": proof(TAKEN),
        "older": proof(LOCK, -1_000),
        "gaps": {
            "expired": proof(GAP, 1),
            "early": proof(GAP, -1),
            "below": proof(replace(GAP, high=LOCK.id), 1),
            "above": proof(replace(GAP, low=LOCK.id), 1),
        },
        "sweeps": {asset: sweep(asset) for asset in ("", ASSET)},
        "moves": moves(),
        "actions": {type(action).__name__: wire(action) for action in ACTIONS},
    }
