"""An exchange with stakes: four operators of the genesis, and others who may join."""

from functools import cache
from typing import Any

import msgspec

from outcry import exchange
from outcry.exchange.envelope import Scope
from outcry.exchange.money.system_accounts import reserve_address
from outcry.exchange.types.actions import Action
from outcry.exchange.types.block import EpochInput, VoterInput
from outcry.exchange.types.genesis import FeeRules, OperatorGenesis, StakingGenesis
from outcry.exchange.types.network import NodeRecord, ValidatorGenesis
from outcry.exchange.types.registration import RegistrationView, ValidatorKeys, prove_keys
from outcry.primitives.bls import AnchorKey
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.election.scores import SCORE_ONE
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.peer_id import peer_id_of
from tests.exchange.world import BASE, FEES, NETWORK, QUOTE, Trader, World, make_genesis

STAKER = Scope.TRADE | Scope.WITHDRAW | Scope.STAKE
STAKE_MIN = 1_000
FUNDS = 1_000_000
NO_RULES = FeeRules()
VAULT = b"v" * 20
EPOCH_MS = 3_600_000
YEAR_MS = 365 * 24 * 3_600_000
OPERATORS = tuple(Trader(number).address for number in range(101, 105))


@cache
def anchor(seed: int) -> tuple[bytes, bytes]:
    key = AnchorKey(seed.to_bytes(32, "big"))
    return key.public, key.prove_possession()


def node_record(seed: int, **changes: Any) -> NodeRecord:
    mark = seed.to_bytes(4, "big")
    given = NodeRecord(
        f"node-{seed}",
        peer_id_of(peer_key(seed).public),
        "",
        mark * 8,
        anchor(seed)[0],
        b"\xee" * 16 + mark,
    )
    return msgspec.structs.replace(given, **changes)


def consensus_key(seed: int) -> SigningKey:
    return SigningKey(seed.to_bytes(32, "big"))


def peer_key(seed: int) -> SigningKey:
    return SigningKey(digest("outcry/test-peer/1", bytes(32), seed.to_bytes(4, "big")))


def make_keys(seed: int, trader: Trader, **changes: Any) -> ValidatorKeys:
    """Keys that `seed` gives, for the account of `trader`."""
    return proved(seed, trader, node_record(seed, **changes))


def proved(
    seed: int, trader: Trader, record: NodeRecord, *, peer: int = 0, anchored: int = 0
) -> ValidatorKeys:
    """`record` with the consensus key that `seed` gives; the other proofs are made with its keys,
    or with those of `peer` and `anchored`."""
    return prove_keys(
        consensus_key(seed),
        peer_key(peer or seed),
        NETWORK,
        trader.address,
        record,
        anchor(anchored or seed)[1],
    )


def unproved(seed: int) -> ValidatorKeys:
    """Keys whose proofs were never made, for blocks that skip admission."""
    mark = seed.to_bytes(4, "big")
    fields = (f"bulk-{seed}", mark * 8, f"bulk{seed}", "", b"s" + mark + b"s" * 27, mark * 12)
    return ValidatorKeys(*fields, mark * 24, mark * 5, mark * 16, mark * 16)


def genesis_validators() -> list[ValidatorGenesis]:
    found = []
    for seed in range(1, 5):
        record, (public, proof) = node_record(seed), anchor(seed)
        found.append(
            ValidatorGenesis(
                record.name,
                consensus_key(seed).public,
                record.peer_id,
                record.sealing,
                public,
                proof,
                record.evm,
                1,
            )
        )
    return found


VALIDATORS = genesis_validators()


def make_staking(**changes: Any) -> StakingGenesis:
    given: dict[str, Any] = {
        "token": BASE,
        "stake_min": STAKE_MIN,
        "operators": [OperatorGenesis(item, 10_000) for item in OPERATORS],
        "inflation_ppm": 20_000,
        "fee_share_ppm": 700_000,
        "unbonding_epochs": 2,
    }
    return StakingGenesis(**(given | changes))


class StakingWorld(World):
    """Operators and outsiders own `FUNDS` of each token; stakes and the reserve are backed."""

    def __init__(
        self,
        *,
        funded: bool = True,
        reserve: int = 50_000,
        fee_account: bytes = FEES,
        rules: FeeRules = NO_RULES,
        **changes: Any,
    ) -> None:
        self.changes = {
            "staking": make_staking(**changes),
            "fee_account": fee_account,
            "fees": rules,
        }
        super().__init__(funded=False, **self.changes)
        self.traders = [Trader(number) for number in (*range(101, 105), *range(111, 115))]
        self.operators, self.outsiders = self.traders[:4], self.traders[4:]
        self.epoch = 1
        if funded:
            for trader in self.traders:
                self.chain.add(trader.address, BASE, FUNDS)
                self.chain.add(trader.address, QUOTE, FUNDS)
            if reserve:
                self.chain.add(reserve_address(NETWORK), BASE, reserve)
            self.run(
                *(trader.authorize(STAKER) for trader in self.traders), report=self.chain.entries
            )

    def make_exchange(self, **changes: Any) -> exchange.Exchange:
        return exchange.Exchange(make_genesis(**changes), NETWORK, VALIDATORS, VAULT)

    def ask(self, trader: Trader, *actions: Action) -> exchange.BlockResult:
        return self.run(trader.envelope(*actions, last_valid=self.exchange.height + 100))

    def begin(
        self,
        *,
        slashes: dict[bytes, int] | None = None,
        jailed: tuple[bytes, ...] = (),
        released: tuple[bytes, ...] = (),
        qualities: dict[bytes, int] | None = None,
        holders: list[bytes] | None = None,
        powers: list[int] | None = None,
        after_ms: int = 10,
        transactions: tuple[exchange.Admitted, ...] = (),
    ) -> exchange.BlockResult:
        """The first block of the next epoch. Only voters that have `qualities` are paid."""
        if holders is None:
            holders = [trader.address for trader in self.operators]
        blamed = sorted({*(slashes or {}), *jailed})
        voters = [
            VoterInput(item, 1, (qualities or {}).get(item, 0), SCORE_ONE)
            for item in self.exchange.inbox.holders
            if item
        ]
        self.epoch += 1
        block = exchange.BlockInput(
            self.exchange.height + 1,
            self.exchange.time_ms + after_ms,
            transactions,
            (),
            EpochInput(
                self.epoch,
                [
                    exchange.VerdictInput(item, (slashes or {}).get(item, 0), item in jailed)
                    for item in blamed
                ],
                list(released),
                [],
                holders,
                powers or [int(bool(holder)) for holder in holders],
                b"b" * 32,
                voters,
                list(jailed),
                EPOCH_MS,
            ),
        )
        return self.carry_out(block)

    def registration(self, trader: Trader) -> RegistrationView | None:
        staking = self.exchange.staking
        assert staking is not None
        return staking.registration(trader.address)

    def stake(self, trader: Trader) -> tuple[int, int, int]:
        """(free, bonded, unbonding)"""
        view = self.exchange.account(trader.address)
        assert view is not None
        return view.balances[BASE][0], view.bonded, view.unbonding
