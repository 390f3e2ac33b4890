"""The modules and types of the SDK that have moved, under their released paths."""

import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import CodeType, ModuleType
from typing import Final

MOVED: Final = {
    "answers.loans": "features.loans.types.responses",
    "answers.margin_events": "features.perpetuals.types.event_views",
    "answers.perpetuals": "features.perpetuals.types.responses",
    "answers.pool": "features.notes.types.responses",
    "answers.pool_events": "features.notes.types.event_views",
    "answers.resolutions": "features.staking.types.resolution_responses",
    "answers.stake_events": "features.staking.types.event_views",
    "answers.validators": "features.staking.types.responses",
    "cli._all": "cli.whole_balance",
    "cli._connect": "cli.connect",
    "cli._elsewhere": "cli.other_balances",
    "cli._option_groups": "cli.option_groups",
    "cli._options": "cli.options",
    "cli._output": "cli.output",
    "cli._run": "cli.running",
    "cli._shares": "cli.scores",
    "cli._who": "cli.account_names",
    "cli.operating.ceremony": "features.states.cli.ceremony",
    "cli.state": "features.states.cli",
    "client.book": "client.markets.book",
    "client.chain": "client.evm.chain",
    "client.known_markets": "client.markets.known_markets",
    "client.meanings": "client.envelopes.meanings",
    "client.moves": "client.evm.moves",
    "client.nonces": "client.envelopes.nonces",
    "client.notes": "features.notes.client",
    "client.notes.borrower": "features.loans.client.borrower",
    "client.notes.finder": "features.loans.client.liquidator",
    "client.notes.lender": "features.loans.client.lender",
    "client.notes.purse": "features.notes.client.shielded_wallet",
    "client.private": "client.private_chat",
    "client.rates": "client.markets.rates",
    "client.tape": "client.queries.tape",
    "client.words": "client.markets.words",
    "devnet.crash": "devnet.lab.crash",
    "devnet.ordering": "node.audit.ordering",
    "devnet.payments": "devnet.lab.payments",
    "devnet.replay": "node.audit.replay",
    "exchange.states": "features.states.rules",
    "exchange.states.faults": "features.states.types.errors",
    "exchange.states.markets": "features.states.types.markets",
    "exchange.types.events.leases": "features.leases.types",
    "exchange.types.events.names": "features.names.types",
    "exchange.types.events.notes": "features.notes.types.events",
    "exchange.types.events.perpetuals": "features.perpetuals.types.events",
    "exchange.types.events.rooms": "features.rooms.types",
    "exchange.types.events.staking": "features.staking.types.events",
    "exchange.types.events.told": "exchange.types.events.account_event",
    "exchange.types.faults.leases": "features.leases.types",
    "exchange.types.faults.loans": "features.loans.types.errors",
    "exchange.types.faults.names": "features.names.types",
    "exchange.types.faults.notes": "features.notes.types.errors",
    "exchange.types.faults.perpetuals": "features.perpetuals.types.errors",
    "exchange.types.faults.rooms": "features.rooms.types",
    "exchange.types.faults.staking": "features.staking.types.errors",
    "exchange.types.listings": "features.listings.types",
    "exchange.types.loans": "features.loans.types.actions",
    "exchange.types.notes": "features.notes.types.actions",
    "exchange.types.perpetuals": "features.perpetuals.types.actions",
    "features.proven.rules.tally": "features.proven.rules.pending_reports",
    "features.staking.rules.resolutions": "exchange.governance.resolutions",
    "features.staking.rules.staked_feature": "exchange.staked_feature",
    "features.staking.types.resolutions": "exchange.types.resolutions",
    "node.founding": "node.genesis",
    "node.founding.genesis": "node.genesis.document",
    "primitives.anchors": "primitives.evm.anchors",
    "primitives.annex": "primitives.evm.pool_commitment",
    "primitives.balances": "primitives.evm.balances",
    "primitives.buffers": "primitives.runtime.buffers",
    "primitives.calldata": "primitives.evm.calldata",
    "primitives.cid": "primitives.ipfs.cid",
    "primitives.closing": "primitives.runtime.closing",
    "primitives.collector": "primitives.runtime.collector",
    "primitives.dagcbor": "primitives.ipfs.dagcbor",
    "primitives.dagpb": "primitives.ipfs.dagpb",
    "primitives.document": "primitives.text.document",
    "primitives.durable": "primitives.runtime.durable",
    "primitives.eip712": "primitives.evm.eip712",
    "primitives.endpoints": "primitives.evm.endpoints",
    "primitives.evm.log_search": "evm.log_search",
    "primitives.evm.log_spans": "evm.log_spans",
    "primitives.evm.refusals": "evm.refusals",
    "primitives.evm.sending": "evm.account",
    "primitives.evm_refusals": "evm.refusals",
    "primitives.human_text": "primitives.text.human_text",
    "primitives.keccak_tree": "primitives.evm.keccak_tree",
    "primitives.locking": "primitives.runtime.locking",
    "primitives.log_search": "evm.log_search",
    "primitives.log_spans": "evm.log_spans",
    "primitives.mismatch": "primitives.text.mismatch",
    "primitives.notes.deeds": "primitives.notes.operations",
    "primitives.peer_id": "primitives.ipfs.peer_id",
    "primitives.pieces": "primitives.ipfs.pieces",
    "primitives.protobuf": "primitives.ipfs.protobuf",
    "primitives.states": "features.states.types",
    "primitives.tables": "primitives.text.tables",
    "primitives.text_files": "primitives.text.text_files",
    "primitives.times": "primitives.text.times",
    "primitives.unixfs": "primitives.ipfs.unixfs",
    "primitives.varint": "primitives.ipfs.varint",
    "primitives.worker": "primitives.runtime.worker",
    "privacy.ceremony.states": "features.states.lib.ceremony",
    "privacy.clues": "features.notes.lib.clues",
    "privacy.habits": "features.notes.lib.habits",
    "privacy.loans": "features.loans.lib",
    "privacy.states": "features.states.lib",
    "privacy.wallet": "features.notes.lib",
    "routing.records": "client.store",
    "settlement.states": "features.states.settlement",
    "states": "features.states",
    # For `from outcry.client.notes import purse`, which asks that package by its present name:
    "features.notes.client.borrower": "features.loans.client.borrower",
    "features.notes.client.finder": "features.loans.client.liquidator",
    "features.notes.client.lender": "features.loans.client.lender",
    "features.notes.client.purse": "features.notes.client.shielded_wallet",
    "features.states.rules.faults": "features.states.types.errors",
    "features.states.rules.markets": "features.states.types.markets",
}
MOVED_NAMES: Final = {
    "answers.files": {
        "features.leases.types": "LeaseView LeasesOfAccount LeasesOfFile",
    },
    "client.views": {
        "client": """AuctionView BookView CandleView ClaimView LeasesView OfferView ParentOrderView
            PrivateTradeView StatisticsView TradeView ValidatorView ValidatorsView
            WaitingOrderView""",
    },
    "exchange.types.actions": {
        "exchange.types.registration": "ValidatorKeys",
        "features.leases.types": "EndLease LEASE_BYTES_MAX Lease",
        "features.names.types": "PersonName TakeName",
        "features.rooms.types": """ABOUT_CHARS_MAX About CloseRoom KEEP_HOURS_MAX
            MODERATORS_ITEMS_MAX RoomName SLOW_MS_MAX SetRoom""",
        "features.staking.types.actions": "Join Leave RotateKeys TopUp Unjail",
    },
    "exchange.types.events": {
        "exchange.types.events.account_event": "Told",
        "features.leases.types": "LeaseEnded Leased",
        "features.names.types": "Named",
        "features.notes.types.events": "Carried Shielded Unshielded",
        "features.perpetuals.types.events": """BackstopPlaced CollateralSold DebtCancelled Funded
            FundingSettled InsurancePaid Isolated LeverageSet Liquidating LossShared MarginMoved
            PositionChanged PriceStateChanged""",
        "features.rooms.types": "RoomClosed RoomSet",
        "features.staking.types.events": """EpochClosed Jailed Joined KeysRotated LeaveAnnounced
            Released Rewarded Slashed StakeChanged Unjailed""",
    },
    "exchange.types.faults": {
        "features.leases.types": "LeaseDiffers LeasesFull UnknownLease",
        "features.loans.types.errors": """BidRefused DeedMalformed LendersShort LendersWait NoLoans
            NoWatcher NotWatched PricesMoved RoundMalformed""",
        "features.names.types": "NameTaken NamesResting NotMainAccount",
        "features.notes.types.errors": """CarrierBondMissing DayLimitReached NotAScalar NoteSpent
            PoolBusy PoolClosed PoolFeeWrong PoolShort ProofWrong RootUnknown SpendExpired
            TermsRefused TreeFull""",
        "features.perpetuals.types.errors": """BeingLiquidated CollateralRefused IsolationRefused
            LeverageTooHigh MarginBound MarginShort NoPosition NotPerpetual PositionTooLarge
            PriceUncertain""",
        "features.rooms.types": "NotYourRoom RoomsFull",
        "features.staking.types.errors": """AlreadyRegistered KeyTaken NoStaking NotJailed
            NotRegistered RegistrationLeaving RegistryFull RotatedAlready StakeTooSmall""",
    },
    "features.loans.types.actions": {
        "features.loans.types.events": "BidSet FinderRewarded PledgesBought RoundHeld",
    },
}
"""The names that have left a released module, by the module that has them now."""

RENAMED: Final = {
    "client.pending.LockedNotes": "LockedTransactions",
    "client.pending.Note": "PendingTransaction",
    "client.pending.Notes": "PendingTransactions",
    "client.store.Records": "RecordStore",
}
"""The released names of classes, each with its present name in the same module."""

RENAMED_HOOKS: Final = {
    "hear_beacon": "on_beacon",
    "hear_prices": "on_prices",
    "hear_report": "on_report",
    "hear_transactions": "on_transactions",
    "in_care": "custodied_units",
    "look_back": "after_block",
}
"""The released names of `Feature` hooks, which a subclass can still override and call."""

_PREFIX: Final = "outcry."


def _present_name(released: str) -> str:
    """The name of a module that has moved, by itself or with its package; empty for any other."""
    package = path = released.removeprefix(_PREFIX)
    while package and package not in MOVED:
        package = package.rpartition(".")[0]
    return package and _PREFIX + MOVED[package] + path.removeprefix(package)


class MovedModules:
    """Finds and loads a moved module by its released name (see `sys.meta_path`)."""

    def find_spec(
        self, name: str, _path: Sequence[str] | None, _target: ModuleType | None = None, /
    ) -> ModuleSpec | None:
        """None for all other modules."""
        if name.startswith(_PREFIX) and _present_name(name):
            # Not a subclass of `Loader`, because importlib.abc loads slowly.
            return ModuleSpec(name, self, origin=__file__)  # type: ignore[arg-type]
        return None

    def create_module(self, _spec: ModuleSpec) -> None:
        """Let Python make a placeholder."""

    def exec_module(self, placeholder: ModuleType) -> None:
        """Replace the placeholder by the module itself, so that its classes exist only once."""
        name = placeholder.__name__
        sys.modules[name] = import_module(_present_name(name))

    def get_code(self, name: str) -> CodeType:
        """Return the code that `python -m` runs for a moved module."""
        call = f"run_module({_present_name(name)!r}, run_name='__main__', alter_sys=True)"
        return compile(f"from runpy import run_module; {call}", name, "exec")


def keep_released_hooks(feature: type) -> None:
    """Give each hook that a class defines both its released and its present name."""
    for released, present in RENAMED_HOOKS.items():
        if hook := vars(feature).get(released) or vars(feature).get(present):
            setattr(feature, released, hook)
            setattr(feature, present, hook)


def keep_released_names(module: str) -> None:
    """Give `module` the names and submodules that have left it. Each is imported at its first use.

    Call it last: it extends the module's own `__getattr__`, if there is one.
    """
    members, path = vars(sys.modules[module]), module.removeprefix(_PREFIX)
    own_getattr = members.get("__getattr__")
    moved = MOVED_NAMES.get(path, {})
    origins = {name: origin for origin, names in moved.items() for name in names.split()}

    def find(name: str) -> object:
        if name in origins:
            return getattr(import_module(_PREFIX + origins[name]), name)
        member = f"{module}.{name}".removeprefix(_PREFIX)
        if member in RENAMED:
            return members[RENAMED[member]]
        if member in MOVED:
            return import_module(f"{module}.{name}")
        if own_getattr is not None:
            return own_getattr(name)
        if name == "__all__":  # for `from module import *`
            return [item for item in (*members, *origins) if not item.startswith("_")]
        raise AttributeError(f"module {module!r} has no attribute {name!r}")

    members["__getattr__"] = find
