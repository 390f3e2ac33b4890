"""An exchange and its validator sets, driven by blocks that nobody has to agree on or sign."""

from collections import Counter
from collections.abc import Mapping, Sequence
from itertools import count

from outcry.consensus.participation import (
    Measurement,
    Pace,
    PaceRecord,
    Rules,
    Standing,
    Tally,
    genesis_powers,
)
from outcry.devnet.lab.participation.operators import XOM
from outcry.exchange import Admitted, BlockInput, EpochInput, Exchange, Observation
from outcry.exchange.envelope import NOBODY, Authorization, Envelope, Scope
from outcry.exchange.money.inbox import deposited
from outcry.exchange.money.system_accounts import reserve_address
from outcry.exchange.types.actions import Action
from outcry.exchange.types.block import ENTRIES_PER_OBSERVATION_ITEMS_MAX
from outcry.exchange.types.genesis import (
    DEVELOPMENT_CHAINS,
    FEE_SHARE_DEFAULT_PPM,
    INFLATION_DEFAULT_PPM,
    NO_VAULT,
    VALIDATOR_DAY_MS_MAX,
    ExchangeGenesis,
    Market,
    OperatorGenesis,
    StakingGenesis,
    Token,
)
from outcry.exchange.types.network import FIRST_EPOCH, ValidatorGenesis
from outcry.exchange.types.registration import ValidatorKeys
from outcry.features.staking.types.events import Rewarded
from outcry.node.validators.epoch_inputs import candidates_of, epoch_input
from outcry.primitives import codec
from outcry.primitives.validator_set import Member, ValidatorSet

STAKE = 1_000 * XOM
BLOCK_MS = 100
UNBONDING_EPOCHS = 4
_NETWORK = _TRADING_KEY = _NO_HASH = bytes(32)


class Chain:
    """The `exchange`, the set `in_force`, and the units of `pay` by operator in this epoch."""

    def __init__(self, founders: Sequence[bytes], seats: int, epoch_ms: int) -> None:
        powers = genesis_powers(dict.fromkeys(founders, STAKE))
        validators = [_founder(keys_of(one), power) for one, power in powers.items()]
        self.exchange = Exchange(_genesis(powers, seats, epoch_ms), _NETWORK, validators)
        members = [
            Member(operator, place, one.consensus, one.power, 0, codec.encode(one.node_record()))
            for place, (operator, one) in enumerate(zip(powers, validators, strict=True))
        ]
        self.in_force = ValidatorSet(FIRST_EPOCH, members)
        self.pay = Counter[bytes]()
        self._next_set = ValidatorSet(FIRST_EPOCH + 1, members)
        self._standings: Mapping[bytes, Standing] = {}
        self._released: Sequence[bytes] = ()
        self._rules, self._pace = Rules(STAKE), Pace(PaceRecord(VALIDATOR_DAY_MS_MAX, 0))
        self._epoch_ms = epoch_ms
        self._pending: list[Admitted] = []
        self._nonces, self._ids = Counter[bytes](), count()

    def fund(self, units: Mapping[bytes, int]) -> None:
        """Deposit all the money that there will be, as much for the reserve, and authorise keys."""
        deposits = {**units, reserve_address(_NETWORK): sum(units.values())}
        entries = deposited([(account, 0, amount) for account, amount in deposits.items()])
        for first in range(0, len(entries), ENTRIES_PER_OBSERVATION_ITEMS_MAX):
            part = entries[first : first + ENTRIES_PER_OBSERVATION_ITEMS_MAX]
            inbox = first + len(part), part[-1].accumulator, part
            self.run_block(seen=Observation(1 + first, _NO_HASH, *inbox, rollup=codec.AMOUNT_MAX))
        permit = _TRADING_KEY, NOBODY, Scope.TRADE | Scope.STAKE, codec.AMOUNT_MAX
        for account in units:
            self._queue(Authorization(_NETWORK, account, 0, *permit, 1, bytes(65)))
        self.run_block()

    def send(self, account: bytes, action: Action) -> None:
        """Put an action into the next block."""
        self._nonces[account] += 1
        fields = self._nonces[account], self.exchange.height + 1, codec.encode([action])
        self._queue(Envelope(_NETWORK, account, _TRADING_KEY, *fields, bytes(64)), action)

    def _queue(self, transaction: Envelope | Authorization, *actions: Action) -> None:
        self._pending.append(Admitted(next(self._ids).to_bytes(32), transaction, actions))

    def run_block(
        self, time_ms: int = 0, *, epoch: EpochInput | None = None, seen: Observation | None = None
    ) -> None:
        """Execute the next block, not before `time_ms`. All voters report what was `seen`."""
        height, time_ms = self.exchange.height + 1, max(time_ms, self.exchange.time_ms + BLOCK_MS)
        places = [member.place for member in self.in_force.members]
        observations = () if seen is None else tuple((place, seen) for place in places)
        batch, self._pending = tuple(self._pending), []
        block = BlockInput(height, time_ms, batch, observations, epoch)
        for event in self.exchange.apply(block).events:
            if isinstance(event, Rewarded):
                self.pay[event.operator] += event.units
        self._pace.see(time_ms, ((place, time_ms) for place in places))

    def begin_epoch(self, votes: Mapping[bytes, Tally]) -> None:
        """End the epoch with these `votes`, elect a set, and run the next count and payouts."""
        ended, rules, pace = self.in_force, self._rules, self._pace
        self.run_block(ended.epoch * self._epoch_ms - BLOCK_MS)
        self.in_force, self.pay = self._next_set, Counter()
        measured = Measurement(ended.epoch, {one: {"vote": votes[one]} for one in votes}, ())
        judged = pace.close_epoch(rules, measured, ended, self._standings, self.in_force)
        begun = epoch_input(self.in_force, ended, judged, self._released, _NO_HASH, self._epoch_ms)
        self.run_block(epoch=begun)
        candidates = candidates_of(self.exchange.roster(), self.in_force)
        election = pace.elect(rules, self.in_force, judged.standings, candidates, self._epoch_ms)
        self._next_set, self._standings = election.set, election.standings
        self._released = election.released
        while (self.exchange.due_ms() or 0) <= self.exchange.time_ms:
            self.run_block()


def keys_of(operator: bytes) -> ValidatorKeys:
    """Distinct keys without proofs, which only a node's admission would check."""
    name, key = f"v{int.from_bytes(operator)}", operator.rjust(32, b"\0")
    anchor, proofs = (operator.rjust(48, b"\0"), bytes(96)), (bytes(64), bytes(64))
    return ValidatorKeys(name, key, name, "", key, *anchor, operator, *proofs)


def _founder(keys: ValidatorKeys, power: int) -> ValidatorGenesis:
    public = keys.consensus, keys.peer_id, keys.sealing, keys.anchor, keys.anchor_proof, keys.evm
    return ValidatorGenesis(keys.name, *public, power)


def _genesis(powers: Mapping[bytes, int], seats: int, epoch_ms: int) -> ExchangeGenesis:
    return ExchangeGenesis(
        chain_id=max(DEVELOPMENT_CHAINS),
        tokens=[Token("XOM", 8), Token("EUR", 6)],
        markets=[Market("XOM-EUR", 0, 1, 10**6, 1, 1_000, 2_000)],
        fee_account=b"\xfe" * 20,
        powers=list(powers.values()),
        rollup_interval_ms=epoch_ms,
        vault_version=NO_VAULT,
        staking=StakingGenesis(
            token=0,
            stake_min=STAKE,
            operators=[OperatorGenesis(operator, STAKE) for operator in powers],
            inflation_ppm=INFLATION_DEFAULT_PPM,
            fee_share_ppm=FEE_SHARE_DEFAULT_PPM,
            unbonding_epochs=UNBONDING_EPOCHS,
            day_ms=VALIDATOR_DAY_MS_MAX,
            seats=seats,
        ),
    )
