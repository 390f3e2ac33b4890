"""The validators of one epoch: their keys, their power, what a quorum is, who leads."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar, TypeVar

from outcry.consensus.faults import BadVoteSignature, UnknownValidator
from outcry.consensus.leaders import Leaders, Standing, prolonged
from outcry.primitives import ed25519
from outcry.primitives.hashing import digest
from outcry.primitives.signer import Signer as Signer
from outcry.primitives.validator_set import BALLOTS_MARK, RESPONSIVE_MARK, ValidatorSet
from outcry.primitives.validator_set import VALIDATORS_ITEMS_MAX as VALIDATORS_ITEMS_MAX

if TYPE_CHECKING:
    from outcry.consensus.block import Block

POWERS_ITEMS_MAX = 4_096  # sums of power kept; more: computed again
VERIFIED_ITEMS_MAX = 2_048  # good signatures remembered; more: verified again


Verify = Callable[[bytes, bytes, bytes], bool]
"""(public key, message, signature): whether the signature is good."""
Schedule = Callable[[int], int]
"""round -> index of its leader."""
_Value = TypeVar("_Value")


@dataclass(frozen=True)
class Validator:
    """A member of the committee; `public` is its Ed25519 consensus key."""

    public: bytes
    power: int


VACANT = Validator(bytes(32), 0)
"""Stands at a place that no validator holds."""


class Committee:
    """Validators by place, with integer power (docs/internals/consensus.md, The setting).

    A place may be vacant: then its power is 0, and nobody signs for it. `set` is what the
    committee was made from where the set can change.

    Which blocks are valid depends on the mark in the set's seed (`validator_set.marked_seed`). An
    old set keeps its mark for as long as it stays. Without a set, `mark` is that of the genesis.

    `verify` is the signature scheme and `schedule` the order of leaders; only simulations choose
    others than Ed25519 and the rules of `consensus.leaders`.
    """

    CACHES: ClassVar = frozenset({"_powers_of", "_verified"})

    def __init__(
        self,
        network: bytes,
        epoch: int,
        validators: Sequence[Validator],
        *,
        verify: Verify = ed25519.verify,
        schedule: Schedule | None = None,
        set_: ValidatorSet | None = None,
        mark: bytes = BALLOTS_MARK,
    ) -> None:
        if not 1 <= len(validators) <= VALIDATORS_ITEMS_MAX:
            raise ValueError(f"a committee has 1 to {VALIDATORS_ITEMS_MAX} validators")
        if any(item.power <= 0 for item in validators if item != VACANT):
            raise ValueError("every validator has positive power")
        if all(item == VACANT for item in validators):
            raise ValueError("at least one validator must have power")
        self.network = network
        self.epoch = epoch
        self.validators = tuple(validators)
        self.set = set_
        self.verify = verify
        self._schedule = schedule
        self._mark = mark if set_ is None else set_.seed
        self._awaits_absent = self._mark.startswith(RESPONSIVE_MARK)
        self.is_by_ballots = self._mark.startswith(BALLOTS_MARK)
        """Whether it has room for 64 voters, whose powers may be far apart."""
        self.weights = [validator.power for validator in validators]
        self._powers_of: dict[int, int] = {}
        self._verified: set[tuple[int, bytes, bytes]] = set()
        seed = b"" if set_ is None else set_.seed
        self.leaders = Leaders(network, epoch, [item.power for item in self.validators], seed)
        self.total = sum(validator.power for validator in validators)
        self.fairness_bound = (self.total - 1) // 4
        """F: the largest integer below a quarter of the power."""
        self.quorum = 2 * self.total // 3 + 1
        """The least power that is more than two thirds."""

    @classmethod
    def of(
        cls,
        network: bytes,
        set_: ValidatorSet,
        *,
        verify: Verify = ed25519.verify,
        schedule: Schedule | None = None,
    ) -> "Committee":
        """The committee of the epoch in which `set_` comes in force."""
        places = [VACANT] * (set_.members[-1].place + 1)
        for item in set_.members:
            places[item.place] = Validator(item.consensus, item.power)
        return cls(network, set_.epoch, places, verify=verify, schedule=schedule, set_=set_)

    def __len__(self) -> int:
        """How many places there are, vacant ones included."""
        return len(self.validators)

    @property
    def members(self) -> tuple[int, ...]:
        """The places that are held."""
        return tuple(place for place, weight in enumerate(self.weights) if weight)

    @property
    def keys(self) -> tuple[bytes, ...]:
        """The consensus keys by place."""
        return tuple(item.public for item in self.validators)

    @property
    def holders(self) -> tuple[bytes, ...]:
        """The operator of each place, or its key if the set never changes."""
        if self.set is None:
            return self.keys
        operators = {item.place: item.operator for item in self.set.members}
        return tuple(operators.get(place, b"") for place in range(len(self)))

    def place_of(self, public: bytes) -> int | None:
        """The place of the validator with this consensus key."""
        for place, item in enumerate(self.validators):
            if item.public == public and item.power:
                return place
        return None

    def power(self, index: int) -> int:
        """The power of validator `index`. Errors: `UnknownValidator`."""
        if not (0 <= index < len(self.validators) and self.weights[index]):
            raise UnknownValidator(f"there is no validator {index} among {len(self.validators)}")
        return self.weights[index]

    def influence(self, index: int) -> int:
        """A validator's power, or 1 in a committee that was not elected by ballots."""
        return self.weights[index] if self.is_by_ballots else 1

    def power_of(self, members: int) -> int:
        """The power of the validators whose bits are set in `members`."""
        power = self._powers_of.get(members)
        if power is None:
            if len(self._powers_of) >= POWERS_ITEMS_MAX:
                self._powers_of.clear()
            power = sum(v.power for i, v in enumerate(self.validators) if members >> i & 1)
            self._powers_of[members] = power
        return power

    def is_quorum(self, power: int) -> bool:
        """Whether `power` is more than two thirds of the total."""
        return 3 * power > 2 * self.total

    def has_honest(self, power: int) -> bool:
        """Whether `power` must contain an honest validator: more than a third of the total."""
        return 3 * power > self.total

    def leader(self, round_: int, standing: Standing) -> int:
        """The leader of a round on top of blocks that give `standing`."""
        if self._schedule is not None:
            return self._schedule(round_)
        return self.leaders.leader(round_, standing)

    def forfeited(self, round_: int, standing: Standing) -> int | None:
        """Whose turn a round would be that is passed over in it (see `consensus.leaders`)."""
        return None if self._schedule is not None else self.leaders.forfeited(round_, standing)

    def standing_after(
        self, standing: Standing, settled: Standing, parent_round: int, block: "Block"
    ) -> Standing:
        """The leaders' standing after a block (see `consensus.leaders`)."""
        if self._schedule is not None:
            return standing
        if self._awaits_absent and any(item.until > block.round for item in standing):
            standing = prolonged(standing, parent_round, block.round, block.participants)
        return self.leaders.after(standing, settled, parent_round, block.round, block.author)

    def epoch_ms(self, genesis_ms: int) -> int:
        """How long its epoch lasts; see `ValidatorSet.epoch_ms`."""
        return genesis_ms if self.set is None else self.set.epoch_ms(genesis_ms)

    def next(self, set_: ValidatorSet | None = None) -> "Committee":
        """The committee of the next epoch: that of `set_`, or the same validators."""
        if set_ is None:
            return self.staying(self.epoch + 1)
        return Committee.of(self.network, set_, verify=self.verify, schedule=self._schedule)

    def staying(self, epoch: int) -> "Committee":
        """The same validators in `epoch`, which is theirs or a later one."""
        if epoch == self.epoch:
            return self
        if self.set is not None:
            return self.next(self.set.succeeded(epoch))
        return Committee(
            self.network,
            epoch,
            self.validators,
            verify=self.verify,
            schedule=self._schedule,
            mark=self._mark,
        )

    def check(self, index: int, domain: str, body: bytes, signature: bytes) -> None:
        """Check a validator's signature over `body` under `domain`.

        Most come again, in a certificate or in what repeats it; they are verified once.
        Errors: `UnknownValidator`, `BadVoteSignature`.
        """
        self.power(index)
        message = digest(domain, self.network, body)
        cache_key = index, message, signature
        if cache_key in self._verified:
            return
        if not self.verify(self.validators[index].public, message, signature):
            raise BadVoteSignature(f"validator {index} did not sign this {domain}")
        if len(self._verified) >= VERIFIED_ITEMS_MAX:
            self._verified.clear()
        self._verified.add(cache_key)

    def weighted_median(self, values: Iterable[tuple[int, int]]) -> int:
        """The `lower_median` by power of (value, validator index) pairs, at least one."""
        weights = self.weights
        return lower_median([(value, weights[index]) for value, index in values])


def lower_median(weighted: Iterable[tuple[_Value, int]]) -> _Value:
    """The smallest of (value, weight) such that those up to it hold at least half of the weight."""
    ordered = sorted(weighted)
    total, seen = sum(weight for _, weight in ordered), 0
    for value, weight in ordered:
        seen += weight
        if 2 * seen >= total:
            return value
    raise ValueError("the median of nothing")
