"""The networks and loads that are measured, and the project's aims for them."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from outcry.devnet.aged.size import AgedSize
from outcry.devnet.funding import Account, load_accounts
from outcry.exchange.types.network import NetworkGenesis

BASELINE = "311628b"  # release 0.4.0
ETCD = "etcd"
SECONDS = 30
EPOCH_S_MIN = 25  # leaves the nodes time to start, and the load time to end within the next epoch
IDLE_SECONDS = 20  # from one block of a resting network to the next
HOUR_S = 3_600


@dataclass(frozen=True)
class Scenario:
    """A network, and the orders that it is offered.

    rate        orders a second; 0 leaves the network idle
    batch       orders that a trader places at once
    joins       whether envelopes hold as many batches as the SDK would join, instead of one
    by_sdk      whether the SDK joins, seals and sends the orders during the run
    is_mirror   whether only the first validator is real
    aged        what the network holds before the load; None for a new one
    is_hourly   whether epochs last an hour, as an operator's do, so that none ends in the load
    attesters   follow real validators; processor time and memory are then theirs
    delay_ms    from one real validator to another, each way
    window      envelopes under way, beyond which the load withholds those that are due
    tick_ms     mean time between two requests; each goes to the next validator
    settings    lines for the nodes' configuration, such as "node.api_workers=1"
    aims        by field of `Result`; None shows a figure that has no aim
    ratios      by reference and field of `Result`, the aim for this tree's figure divided by theirs
    saturates   whether it has to offer more than the network takes
    """

    name: str
    rate: int
    batch: int = 1
    is_sealed: bool = True
    joins: bool = False
    by_sdk: bool = False
    is_mirror: bool = True
    aged: AgedSize | None = None
    is_hourly: bool = False
    validators: int = 5
    attesters: int = 0
    delay_ms: int = 0
    accounts: int = 100
    window: int = 3_000
    tick_ms: int = 20
    seconds: int = SECONDS
    settings: tuple[str, ...] = ()
    aims: Mapping[str, float | None] = field(default_factory=dict)
    ratios: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    saturates: bool = False

    @property
    def epoch_s(self) -> int:
        """The length of an epoch. A short one ends in each load of `SECONDS` or more."""
        return HOUR_S if self.is_hourly else max(EPOCH_S_MIN, self.seconds * 5 // 6)

    @property
    def real_validators(self) -> int:
        """How many of the first validators run a node."""
        return 1 if self.is_mirror else self.validators

    def senders(self, genesis: NetworkGenesis) -> list[Account]:
        """The accounts of the load. They are new also in an aged network."""
        return load_accounts(genesis, self.accounts, first=self.aged.accounts if self.aged else 0)


_MAKERS = {"executed": 10_000, "mean_ms": 100}
_IDLE = {"core_percent": 2, "disk_mb_day": 20}
_FIVE_MOST = Scenario(
    "five-most",
    2_000,
    is_mirror=False,
    window=1_000,
    aims={"executed": None},
    ratios={BASELINE: {"executed": 2}, ETCD: {"executed": 2}},
    saturates=True,
)
_ALL = (
    Scenario(
        "mirror-100",
        100,
        aims={"mean_ms": 50, "block_ms": None},
        ratios={BASELINE: {"mean_ms": 0.9, "block_ms": 0.65}},
    ),
    Scenario("mirror-1000", 1_000, aims={"mean_ms": 70}, ratios={BASELINE: {"mean_ms": 0.75}}),
    Scenario(
        "mirror-most",
        12_000,
        aims={"executed": 10_000, "memory_mb": 500},
        ratios={BASELINE: {"executed": 2}},
        saturates=True,
    ),
    Scenario("makers", 10_000, joins=True, aims=_MAKERS, ratios={BASELINE: {"mean_ms": 0.4}}),
    Scenario("makers-sdk", 10_000, by_sdk=True, aims=_MAKERS),
    Scenario("sixteen", 100, validators=16, aims={"mean_ms": 95}),
    Scenario(
        "fifty-two", 100, validators=52, aims={"mean_ms": None}, ratios={BASELINE: {"mean_ms": 0.7}}
    ),
    Scenario(
        "five-100", 100, is_mirror=False, aims={"mean_ms": 120}, ratios={BASELINE: {"mean_ms": 0.4}}
    ),
    _FIVE_MOST,
    # In short epochs, the seals would expire while so many accounts authorize their keys.
    replace(_FIVE_MOST, name="five-many", accounts=2_000, is_hourly=True, ratios={}),
    Scenario("five-far", 100, is_mirror=False, delay_ms=25, aims={"mean_ms": 290}),
    Scenario(
        "attester",
        100,
        is_mirror=False,
        is_hourly=True,
        validators=4,
        attesters=1,
        aims={"core_percent": 20, "memory_mb": 500},
    ),
    Scenario(
        "idle", 0, is_mirror=False, is_hourly=True, accounts=1, seconds=IDLE_SECONDS, aims=_IDLE
    ),
)
SCENARIOS = {scenario.name: scenario for scenario in _ALL}
